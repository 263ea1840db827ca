package temporal

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// inParts divides the argument of an Update into parts whose JSON fits into safeArgument. It returns at
// least one part. noun names an element for errors.
func inParts[T any](op, noun string, all []T) (parts [][]T, err error) {
	const brackets = len("[]")
	first, partSize := 0, brackets
	for i, one := range all {
		size := jsonSize(one) + len(",")
		if brackets+size > safeArgument {
			return nil, &endpoint.Error{
				Op: op, Err: endpoint.ErrInvalidArgument, Remedy: "shorten its values",
				Found: fmt.Sprintf("the %s at index %d needs %s as JSON, but the limit is %s", noun, i, megabytes(size), megabytes(safeArgument)),
			}
		}
		if partSize+size > safeArgument {
			parts, first, partSize = append(parts, all[first:i]), i, brackets
		}
		partSize += size
	}
	return append(parts, all[first:]), nil
}

// specsInParts is inParts for Set. The workflow sees one part at a time, so specsInParts rejects a large call
// that no fleet could accept as a whole.
func specsInParts(specs []endpoint.Spec) ([][]endpoint.Spec, error) {
	parts, err := inParts(opSet, "spec", specs)
	if len(parts) > 1 {
		err = cmp.Or(checkCount(len(specs)), new(endpoint.Fleet).Check(specs...))
	}
	return parts, err
}

// sendParts sends the parts in order, and stops at the first error.
func sendParts[T any](noun string, parts [][]T, send func([]T) error) error {
	accepted := 0
	for _, part := range parts {
		err := send(part)
		switch {
		case err == nil:
			accepted += len(part)
		case accepted == 0:
			return err
		default:
			return fmt.Errorf("the first %d %ss were accepted, and then: %w", accepted, noun, err)
		}
	}
	return nil
}

// jsonSize returns the length of a value's JSON. A value without JSON fails when it is sent.
func jsonSize(value any) int {
	data, _ := json.Marshal(value)
	return len(data)
}

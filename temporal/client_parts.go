package temporal

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// inParts divides the argument of an Update into parts whose JSON fits into safeArgument. Each element must fit
// by itself. It returns at least one part.
func inParts[T any](all []T) (parts [][]T) {
	const brackets = len("[]")
	first, partSize := 0, brackets
	for i, one := range all {
		size := jsonSize(one) + len(",")
		if i > first && partSize+size > safeArgument {
			parts, first, partSize = append(parts, all[first:i]), i, brackets
		}
		partSize += size
	}
	return append(parts, all[first:])
}

// specsInParts is inParts for Set. The workflow sees one part at a time, so specsInParts rejects a large call
// that no fleet could accept as a whole.
func specsInParts(specs []endpoint.Spec) ([][]endpoint.Spec, error) {
	for i := range specs {
		if size := jsonSize(specs[i : i+1]); size > safeArgument {
			return nil, tooLong(opSet, "spec", i, size, safeArgument)
		}
	}
	parts := inParts(specs)
	if len(parts) == 1 {
		return parts, nil
	}
	return parts, cmp.Or(checkCount(len(specs)), new(endpoint.Fleet).Check(specs...))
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

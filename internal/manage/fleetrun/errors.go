package fleetrun

import (
	"errors"
	"fmt"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetdoc"
)

// Prevented reports whether an item is a deletion that other failures have prevented.
func Prevented(item Item) bool { return item.deletion && errors.Is(item.Err, endpoint.CodeNotReady) }

// Failures returns the number of items that have an error, and an error with one problem of each kind.
// A deletion that other failures have prevented does not determine the error's code.
func Failures(items []Item) (failed int, err error) {
	var problems fleetdoc.Problems
	var causes []error
	for _, item := range items {
		if item.Err == nil {
			continue
		}
		failed++
		if problems.Add(item.Location, item.Err) && !Prevented(item) {
			causes = append(causes, item.Err)
		}
	}
	if len(causes) == 0 {
		return failed, problems.Err()
	}
	return failed, codedList{problems.Err().(errorList), endpoint.CodeOf(errors.Join(causes...))}
}

// WithOutage adds the outage that keeps the run from pruning, if any, to err, the error of its items. No item
// has that error, and the deletions that it has prevented do not determine the code.
func (r *Run) WithOutage(err error) error {
	if r.deletions.Outage == nil {
		return err
	}
	list := errors.Join(fmt.Errorf("cannot prune: %w", r.deletions.Outage), err)
	if endpoint.CodeOf(err) != endpoint.CodeNotReady {
		return list
	}
	return codedList{list.(errorList), endpoint.CodeOf(r.deletions.Outage)}
}

// errorList is a result of [errors.Join].
type errorList interface {
	error
	Unwrap() []error
}

// codedList gives a list a code without adding an element, because callers may iterate over it.
type codedList struct {
	errorList
	code endpoint.Code
}

// As provides the code to [endpoint.CodeOf].
func (l codedList) As(target any) bool {
	code, ok := target.(*endpoint.Code)
	if ok {
		*code = l.code
	}
	return ok
}

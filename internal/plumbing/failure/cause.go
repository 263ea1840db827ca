package failure

import (
	"cmp"
	"errors"
	"slices"
)

// ErrUnconfirmed marks a timeout during a confirmation. A new call starts the confirmation again, so the same
// timeout may never be enough.
var ErrUnconfirmed = errors.New("not confirmed")

// ErrOverdue marks the interruption of a fleet member whose wait was overdue. Other calls do not add the mark,
// so that their errors unwrap to the context's error.
var ErrOverdue = errors.New("overdue")

// ErrUnexplained marks a response of Azure that has no known cause, so that a caller can suggest a likely one.
var ErrUnexplained = errors.New("no known cause")

// RetriedError marks an interruption with the last failure of the change that was being retried. It does not
// unwrap, so that the interruption matches none of that failure's codes and sentinels.
type RetriedError struct{ Last error }

func (e *RetriedError) Error() string { return e.Last.Error() }

// AlsoMatching returns an error with the text and the code of err that also matches other.
func AlsoMatching(err, other error) error {
	marks := errors.Join(CodeOf(err), other)
	typed, ok := err.(*Error)
	if !ok {
		return Mark(marks, err)
	}
	extended := *typed
	extended.Err = Mark(marks, typed.Err)
	return &extended
}

// Ended returns err for a call whose context has ended with the error ended. The result has the text and the
// code of err, and also matches [ErrInterrupted] and ended. If either argument is nil, Ended returns err.
func Ended(err, ended error) error {
	if marked := errors.Is(err, ErrInterrupted) && errors.Is(err, ended); marked || err == nil || ended == nil {
		return err
	}
	typed, ok := err.(*Error)
	if !ok {
		return &interruption{err, ended}
	}
	extended := *typed
	extended.Err = &interruption{cmp.Or(typed.Err, ended), ended}
	return &extended
}

// interruption unwraps only to its cause, so that a list of problems is still reported as a list.
type interruption struct{ cause, ended error }

func (i *interruption) Error() string { return i.cause.Error() }

func (i *interruption) Unwrap() error { return i.cause }

func (i *interruption) Is(target error) bool { return target == ErrInterrupted || target == i.ended }

// Interrupted returns the error of an operation whose context has ended with the error ended. It has the text
// and the code of the first read that met an outage or throttling, or else of the first interrupted read.
// If resource is "", it names the resource of that read.
func Interrupted(op, resource string, ended error, reads ...error) error {
	i := slices.IndexFunc(reads, func(err error) bool { return errors.Is(err, ErrTemporary) || errors.Is(err, ErrRateLimited) })
	if i < 0 {
		i = slices.IndexFunc(reads, func(err error) bool { return errors.Is(err, ended) })
	}
	var cause *Error
	if i < 0 || !errors.As(reads[i], &cause) {
		return &Error{Op: op, Resource: resource, Found: ended.Error(), Err: ended}
	}
	result := *cause
	result.Op = op
	result.Resource = cmp.Or(resource, cause.Resource)
	if !errors.Is(cause, ended) {
		result.Found = ended.Error() + " after this failure: " + cause.Found
	}
	return Ended(&result, ended)
}

// SentinelOf returns the sentinel that a code matches, or nil if there is none.
func SentinelOf(code Code) error { return code.sentinel() }

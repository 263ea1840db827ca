package failure

import (
	"errors"
	"slices"
)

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

// Interrupted returns the error of an operation whose context has ended with the error ended. It has the text
// and the code of the first read that met an outage or throttling, or else of the first interrupted read.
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
	result.Resource = resource
	if !errors.Is(cause, ended) {
		result.Found = ended.Error() + " after this failure: " + cause.Found
	}
	return AlsoMatching(&result, Mark(ErrInterrupted, ended))
}

// SentinelOf returns the sentinel that a code matches, or nil if there is none.
func SentinelOf(code Code) error { return code.sentinel() }

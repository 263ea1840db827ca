package problem

import (
	"errors"
	"fmt"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// UsageError is an error of whoever typed the command.
type UsageError struct{ Err error }

func (e *UsageError) Error() string { return e.Err.Error() }

func (e *UsageError) Unwrap() error { return e.Err }

// Is makes the error match [endpoint.ErrInvalidArgument] for Go programs.
func (e *UsageError) Is(target error) bool { return target == endpoint.ErrInvalidArgument }

// As lets Go programs get an [endpoint.Error] from every usage error, including a plain syntax error.
func (e *UsageError) As(target any) bool {
	shared, ok := target.(**endpoint.Error)
	if ok && !errors.As(e.Err, shared) {
		*shared = &endpoint.Error{Op: "check input", Found: e.Error(), Err: endpoint.CodeInvalidArgument}
	}
	return ok
}

// Invalid returns a usage error with advice, which each front end words for its users.
func Invalid(op, found string, advice failure.Advice) error {
	return &UsageError{failure.Advise(&endpoint.Error{Op: op, Found: found, Err: endpoint.CodeInvalidArgument}, advice)}
}

// Usagef returns a usage error with a formatted message.
func Usagef(format string, args ...any) error {
	return &UsageError{fmt.Errorf(format, args...)}
}

// PartialError is an error of some of many: the others were carried out.
type PartialError struct{ Err error }

func (e *PartialError) Error() string { return e.Err.Error() }

func (e *PartialError) Unwrap() error { return e.Err }

// The causes with which the context of a command ends.
var (
	ErrTimedOut    = errors.New("timed out")
	ErrInterrupted = errors.New("interrupted")
)

// ReportedError is about endpoints whose errors people have seen: it says no more than how many.
type ReportedError struct {
	Text string
	Err  error
}

func (e *ReportedError) Error() string { return e.Text }

func (e *ReportedError) Unwrap() error { return e.Err }

// InArgument says which argument an error is about; nil stays nil.
func InArgument(argument string, err error) error {
	if err == nil {
		return nil
	}
	return &UsageError{fmt.Errorf("%s: %w", argument, err)}
}

package live

import (
	"context"
	"errors"
	"fmt"
)

// An assumption is a statement about a cloud that no recording confirms.
type assumption struct {
	statement string
	// optional means that the client works even if the statement is false.
	optional bool
	// check returns nil if the statement holds, and otherwise what it observed. An error refutes the statement, so
	// the error of a step that only prepares, reads or cleans up must be an inconclusiveError.
	check func(context.Context, *stage) error
}

// A verdict is the result of an assumption in the report.
type verdict string

const (
	verdictHolds       verdict = "holds"
	verdictDiffers     verdict = "differs"
	verdictFails       verdict = "FAILS"
	verdictNotChecked  verdict = "not checked"
	verdictCannotCheck verdict = "cannot check"
)

// An outcome is a verdict with the observations that support it.
type outcome struct {
	verdict verdict
	details []string
}

// assume returns a step that checks an assumption. The run continues if the assumption is false.
func assume(a assumption) step {
	return step{name: "check: " + a.statement, assumption: &a, do: func(ctx context.Context, s *stage) error {
		s.observations = nil
		err := a.check(ctx, s)
		if cause := context.Cause(ctx); cause != nil && !errors.Is(cause, errStepTimeout) {
			return cause // the end of the run says nothing about the assumption
		}
		if err != nil {
			s.observe("%v", err)
		}
		s.outcomes[&a] = outcome{a.judge(err), s.observations}
		s.log("%s", s.outcomes[&a].format(a.statement)) // the process may be killed before it prints the report
		return nil
	}}
}

func (a *assumption) judge(err error) verdict {
	switch {
	case err == nil:
		return verdictHolds
	case isUndecided(err):
		return verdictNotChecked
	case a.optional, errors.As(err, new(toleratedError)):
		return verdictDiffers
	}
	return verdictFails
}

// observe adds a line to the report, below the assumption that is being checked.
func (s *stage) observe(format string, args ...any) {
	s.observations = append(s.observations, fmt.Sprintf(format, args...))
}

// observeResponse adds the result of a request to the report.
func (s *stage) observeResponse(err error) {
	if response := describeResponse(err); response != "" {
		s.observe("response: %s", response)
	}
}

// observeFailure reports the failure of a step that does not affect the verdict.
func (s *stage) observeFailure(step string, err error) {
	if err != nil {
		s.observe("could not %s: %v", step, err)
	}
}

// wantStatus returns nil if err is a response with the status, and otherwise what happened instead.
func wantStatus(err error, want int) error {
	if err == nil {
		return fmt.Errorf("the request succeeded instead of failing with %d", want)
	}
	if status, _ := statusOf(err); status != want {
		return err
	}
	return nil
}

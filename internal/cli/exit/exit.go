package exit

import (
	"errors"

	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// The exit codes; Codes says what they mean.
const (
	Done        = 0
	Failed      = 1
	Usage       = 2
	Pending     = 3
	TimedOut    = 4
	Interrupted = 130
)

// Code is an exit code and when the command ends with it.
type Code struct {
	Value   int
	Meaning string
}

// Codes returns all exit codes, as the help shows them.
func Codes() []Code {
	return []Code{
		{Done, "The command succeeded."},
		{Failed, "The command failed. The error message gives the cause and a remedy."},
		{Usage, "An argument, setting or file is invalid. Nothing was changed."},
		{Pending, "A check failed, the audit has findings, a plan has pending steps, a rehearsal needs an assumption, or you declined a deletion."},
		{TimedOut, "The command timed out. Run it again to resume."},
		{Interrupted, "The command was interrupted by a signal. Run it again to resume."},
	}
}

var (
	// ErrPending: the output holds findings, or actions that are left to do.
	ErrPending = errors.New("there are findings or pending changes")
	// ErrOutputClosed means that the reader of stdout has all that it wants, as head does. It does
	// not change the exit code.
	ErrOutputClosed = errors.New("stdout is closed")
)

// Of returns the exit code for what a command returned.
func Of(err error) int {
	var usage *problem.UsageError
	var part *problem.PartialError
	switch {
	case err == nil:
		return Done
	case errors.As(err, &usage):
		return Usage
	case errors.Is(err, ErrPending):
		return Pending
	case errors.Is(err, problem.ErrInterrupted):
		return Interrupted
	case errors.Is(err, problem.ErrTimedOut):
		return TimedOut
	case failure.Malformed(err) && !errors.As(err, &part):
		return Usage
	}
	return Failed
}

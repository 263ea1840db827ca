package main

import (
	"errors"
	"fmt"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// The exit codes; exits says what they mean.
const (
	exitDone        = 0
	exitFailed      = 1
	exitUsage       = 2
	exitPending     = 3
	exitTimedOut    = 4
	exitInterrupted = 130
)

// exit is an exit code and when the command ends with it.
type exit struct {
	code    int
	meaning string
}

// exits returns all exit codes, as the help shows them.
func exits() []exit {
	return []exit{
		{exitDone, "The command succeeded."},
		{exitFailed, "The command failed. The error message gives the cause and a remedy."},
		{exitUsage, "An argument, setting or file is invalid. Nothing was changed."},
		{exitPending, "A check failed, the audit has findings, a plan has pending steps, or you declined a deletion."},
		{exitTimedOut, "The command timed out. Run it again to resume."},
		{exitInterrupted, "The command was interrupted by a signal. Run it again to resume."},
	}
}

var (
	// errPending: the output holds findings, or actions that are left to do.
	errPending = errors.New("there are findings or pending changes")
	// errTimedOut and errInterrupted are the causes with which a context ends.
	errTimedOut    = errors.New("timed out")
	errInterrupted = errors.New("interrupted")
	// errOutputClosed means that the reader of stdout has all that it wants, as head does. It does
	// not change the exit code.
	errOutputClosed = errors.New("stdout is closed")
)

// usageError is an error of whoever typed the command.
type usageError struct{ err error }

func (e *usageError) Error() string { return e.err.Error() }
func (e *usageError) Unwrap() error { return e.err }

// misused returns a usage error with a text of its own.
func misused(format string, args ...any) error {
	return &usageError{fmt.Errorf(format, args...)}
}

// partError is an error of some of many: the others were carried out.
type partError struct{ err error }

func (e *partError) Error() string { return e.err.Error() }
func (e *partError) Unwrap() error { return e.err }

// exitOf returns the exit code for what a command returned.
func exitOf(err error) int {
	var usage *usageError
	var part *partError
	switch {
	case err == nil:
		return exitDone
	case errors.As(err, &usage):
		return exitUsage
	case errors.Is(err, errPending):
		return exitPending
	case errors.Is(err, errInterrupted):
		return exitInterrupted
	case errors.Is(err, errTimedOut):
		return exitTimedOut
	case malformed(err) && !errors.As(err, &part):
		return exitUsage
	}
	return exitFailed
}

// malformed reports whether the library refused an argument before any request.
func malformed(err error) bool {
	var reply *azcore.ResponseError
	return errors.Is(err, endpoint.ErrInvalidArgument) && !errors.As(err, &reply)
}

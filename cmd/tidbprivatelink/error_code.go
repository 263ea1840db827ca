package main

import (
	"errors"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// errorCode returns the library's code for an error, which the CLI's own errors share. It returns
// "" for nil.
func errorCode(err error) endpoint.Code {
	var usage *usageError
	switch {
	case errors.Is(err, errTimedOut):
		return endpoint.CodeTimeout
	case errors.Is(err, errInterrupted):
		return endpoint.CodeCanceled
	case errors.As(err, &usage):
		return endpoint.CodeInvalidArgument
	}
	return endpoint.CodeOf(err)
}

package failure

import (
	"context"
	"errors"
)

// Code identifies the cause of an error. Like syscall.Errno, it is itself an error, so setting
// [Error].Err to a code, or passing a code to [Mark], assigns both the code and its sentinel.
type Code string

// Package endpoint documents the codes. Their values are stored and must never change.
const (
	CodeInvalidArgument       Code = "InvalidArgument"
	CodeNotFound              Code = "NotFound"
	CodeAuthenticationFailed  Code = "AuthenticationFailed"
	CodePermissionDenied      Code = "PermissionDenied"
	CodePolicyDenied          Code = "PolicyDenied"
	CodeDenyAssignment        Code = "DenyAssignment"
	CodeRegionNotAllowed      Code = "RegionNotAllowed"
	CodeMismatch              Code = "Mismatch"
	CodeUnusable              Code = "Unusable"
	CodeNotVerified           Code = "NotVerified"
	CodeUnavailable           Code = "Unavailable"
	CodeOperationInProgress   Code = "OperationInProgress"
	CodeRateLimited           Code = "RateLimited"
	CodeConflict              Code = "Conflict"
	CodeOperationFailed       Code = "OperationFailed"
	CodeNotReady              Code = "NotReady"
	CodeClusterPaused         Code = "ClusterPaused"
	CodeServiceFailed         Code = "ServiceFailed"
	CodeServiceDeleting       Code = "ServiceDeleting"
	CodeChangeNotApplied      Code = "ChangeNotApplied"
	CodeSubscriptionDisabled  Code = "SubscriptionDisabled"
	CodeProviderNotRegistered Code = "ProviderNotRegistered"
	CodeLocked                Code = "Locked"
	CodeAddressInUse          Code = "AddressInUse"
	CodeAlreadyExists         Code = "AlreadyExists"
	CodeSubnetFull            Code = "SubnetFull"
	CodeQuotaExceeded         Code = "QuotaExceeded"
	CodeAPIVersionUnsupported Code = "APIVersionUnsupported"
	CodeRequestRejected       Code = "RequestRejected"
	CodeTimeout               Code = "Timeout"
	CodeCanceled              Code = "Canceled"
	CodeAzureSkipped          Code = "AzureSkipped"
	CodeUnexpected            Code = "Unexpected"
)

// Error returns the code as a string.
func (c Code) Error() string { return string(c) }

// Is reports whether target is a sentinel that every error with this code matches.
func (c Code) Is(target error) bool {
	if c == CodeRateLimited && target == ErrTemporary {
		return true
	}
	return target != nil && target == c.sentinel()
}

// sentinel returns nil for a code that this release does not know.
func (c Code) sentinel() error {
	switch c {
	case CodeInvalidArgument, CodeAzureSkipped:
		return ErrInvalidArgument
	case CodeNotFound:
		return ErrNotFound
	case CodeAuthenticationFailed:
		return ErrAuthentication
	case CodePermissionDenied, CodePolicyDenied, CodeDenyAssignment, CodeRegionNotAllowed:
		return ErrPermission
	case CodeMismatch:
		return ErrMismatch
	case CodeUnusable:
		return ErrUnusable
	case CodeNotVerified:
		return ErrNotVerified
	case CodeUnavailable, CodeOperationInProgress:
		return ErrTemporary
	case CodeRateLimited:
		return ErrRateLimited
	case CodeConflict:
		return ErrConflict
	case CodeOperationFailed:
		return ErrFailed
	case CodeNotReady, CodeClusterPaused, CodeServiceFailed, CodeServiceDeleting, CodeChangeNotApplied, CodeSubscriptionDisabled, CodeProviderNotRegistered:
		return ErrInvalidState
	case CodeLocked:
		return ErrLocked
	case CodeAddressInUse, CodeAlreadyExists:
		return ErrInUse
	case CodeSubnetFull, CodeQuotaExceeded:
		return ErrExhausted
	case CodeAPIVersionUnsupported, CodeRequestRejected:
		return ErrRejected
	case CodeTimeout, CodeCanceled:
		return ErrInterrupted
	case CodeUnexpected:
		return ErrUnexpected
	}
	return nil
}

// CodeOf returns the first code in err's chain. If there is none, it returns the general code for
// the sentinel that err matches. It returns "" only for nil.
func CodeOf(err error) Code {
	var code Code
	if err == nil || errors.As(err, &code) {
		return code
	}
	for _, general := range []Code{
		CodeAuthenticationFailed, CodePermissionDenied, CodeInvalidArgument, CodeMismatch, CodeUnusable, CodeNotVerified,
		CodeRateLimited, CodeConflict, CodeOperationFailed, CodeNotFound, CodeUnavailable,
	} {
		if errors.Is(err, general.sentinel()) {
			return general
		}
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return CodeTimeout
	case errors.Is(err, context.Canceled):
		return CodeCanceled
	case errors.Is(err, ErrLocked):
		return CodeLocked
	case errors.Is(err, ErrRejected):
		return CodeRequestRejected
	}
	return CodeUnexpected
}

// Code returns the error's code, which is never empty.
func (e *Error) Code() Code { return CodeOf(e) }

// Is reports whether target is the error's code, or the sentinel of an error whose cause matches no
// sentinel.
func (e *Error) Is(target error) bool {
	if code, ok := target.(Code); ok {
		return e.Code() == code
	}
	return (target == ErrInterrupted || target == ErrUnexpected) && e.Code().Is(target)
}

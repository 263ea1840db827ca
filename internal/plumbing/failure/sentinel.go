package failure

import (
	"errors"
	"net/http"
)

// Sentinels that errors of the client packages match with errors.Is.
var (
	// ErrInvalidArgument: the input was refused as malformed, by a package before it
	// sent any request or by TiDB Cloud.
	ErrInvalidArgument = errors.New("invalid argument")
	// ErrNotFound: a cloud does not have what was named, or does not show it to the
	// credential.
	ErrNotFound = errors.New("not found")
	// ErrPermission: the credential may not do this.
	ErrPermission = errors.New("permission denied")
	// ErrAuthentication: the credential was not accepted.
	ErrAuthentication = errors.New("authentication failed")
	// ErrRateLimited: too many requests.
	ErrRateLimited = errors.New("rate limited")
	// ErrConflict: the resource was changed after it was read.
	ErrConflict = errors.New("resource was modified concurrently")
	// ErrFailed: the operation was accepted and then failed.
	ErrFailed = errors.New("operation failed")
	// ErrTemporary: the cause may pass by itself, so the same call may succeed later.
	ErrTemporary = errors.New("transient error")

	// Package endpoint documents the remaining sentinels.

	ErrMismatch     = errors.New("mismatch")
	ErrUnusable     = errors.New("unusable")
	ErrNotVerified  = errors.New("not verified")
	ErrInvalidState = errors.New("invalid state")
	ErrLocked       = errors.New("locked")
	ErrInUse        = errors.New("already in use")
	ErrExhausted    = errors.New("resource exhausted")
	ErrRejected     = errors.New("request rejected")
	ErrInterrupted  = errors.New("interrupted")
	ErrUnexpected   = errors.New("unexpected error")
)

// ErrNotShown: a reply is about something else than what was asked for, so it shows neither
// that nor that it is missing. No package exports it: such an error matches [ErrTemporary].
var ErrNotShown = errors.New("response is for a different resource")

// ErrNoToken means that a request to Azure was not sent, or not repeated after a 401 response, because the
// credential returned no token. No package exports it.
var ErrNoToken = errors.New("no access token")

// TiDB Cloud also uses the statuses of an outage or a gateway for ordinary results. These internal
// marks tell package endpoint what the response body showed. They do not affect an error's code.
var (
	// ErrValidationResult means that TiDB Cloud processed a validation and rejected the endpoint.
	ErrValidationResult = errors.New("the validation rejected the endpoint")
	// ErrReportedMissing means that the response claims that the resource is missing. Unlike
	// [ErrNotFound], it is no proof, so it may justify a wait but never a deletion.
	ErrReportedMissing = errors.New("reported as missing")
)

// TemporaryStatus reports whether an HTTP status says that the same request may succeed
// later: 408, 429 and every 5xx but 501, which says that the server cannot do it at all.
func TemporaryStatus(status int) bool {
	switch status {
	case http.StatusRequestTimeout, http.StatusTooManyRequests:
		return true
	case http.StatusNotImplemented:
		return false
	}
	return status >= http.StatusInternalServerError
}

// Mark returns an error with the text of err that matches sentinel as well. A nil
// sentinel leaves err as it is, and a nil err leaves the sentinel.
func Mark(sentinel, err error) error {
	switch {
	case sentinel == nil:
		return err
	case err == nil:
		return sentinel
	}
	return &marked{sentinel: sentinel, err: err}
}

type marked struct{ sentinel, err error }

func (m *marked) Error() string { return m.err.Error() }

// Unwrap returns the sentinel and the error.
func (m *marked) Unwrap() []error { return []error{m.sentinel, m.err} }

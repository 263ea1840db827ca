package endpoint

import (
	"cmp"
	"errors"
	"slices"
)

// savedError is an error as it is encoded: its text, and the sentinels that it matches.
type savedError struct {
	Op       string   `json:",omitempty"`
	Origin   Origin   `json:",omitempty"`
	Resource string   `json:",omitempty"`
	Found    string   `json:",omitempty"`
	Remedy   string   `json:",omitempty"`
	Advice   Advice   `json:",omitempty"`
	Is       []string `json:",omitempty"`
	Code     Code     `json:",omitempty"` // omitted if the sentinels imply it
	cause    error    // not encoded
}

// sentinels are those of the package, by the name that they are encoded with. ErrUnexpected
// is not encoded, because it follows from the absence of the others.
func sentinels() map[string]error {
	return map[string]error{
		"Authentication": ErrAuthentication, "InvalidArgument": ErrInvalidArgument, "Mismatch": ErrMismatch, "NotFound": ErrNotFound, "NotVerified": ErrNotVerified,
		"Permission": ErrPermission, "Temporary": ErrTemporary, "Unusable": ErrUnusable,
		"Conflict": ErrConflict, "Exhausted": ErrExhausted, "Failed": ErrFailed, "InUse": ErrInUse, "Interrupted": ErrInterrupted,
		"InvalidState": ErrInvalidState, "Locked": ErrLocked, "RateLimited": ErrRateLimited, "Rejected": ErrRejected,
	}
}

func saveError(err error) *savedError {
	if err == nil {
		return nil
	}
	saved := &savedError{Op: opConnect, Found: err.Error()}
	var typed *Error
	if errors.As(err, &typed) {
		saved = &savedError{Op: typed.Op, Origin: typed.Origin, Resource: typed.Resource, Found: typed.Found, Remedy: typed.Remedy, Advice: typed.Advice, cause: typed.Err}
	}
	for name, sentinel := range sentinels() {
		if errors.Is(err, sentinel) {
			saved.Is = append(saved.Is, name)
		}
	}
	slices.Sort(saved.Is)
	if code := CodeOf(err); code != (&Error{Err: saved.decodedCause()}).Code() {
		saved.Code = code
	}
	return saved
}

// load returns the error. Once it is decoded, its sentinels stand in for its cause.
func (s *savedError) load() error {
	if s == nil {
		return nil
	}
	return &Error{Op: s.Op, Origin: s.Origin, Resource: s.Resource, Found: s.Found, Remedy: s.Remedy, Advice: s.Advice, Err: cmp.Or(s.cause, s.decodedCause())}
}

// decodedCause returns an error that matches the saved code and sentinels, or nil if there are none.
func (s *savedError) decodedCause() error {
	var matched []error
	if s.Code != "" {
		matched = append(matched, s.Code)
	}
	for _, name := range s.Is {
		matched = append(matched, sentinels()[name])
	}
	return errors.Join(matched...)
}

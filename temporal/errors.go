package temporal

import (
	"errors"
	"slices"

	"go.temporal.io/sdk/temporal"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// Temporal keeps only the text of an error. The code and the names of the sentinels are sent with
// it, and the receiver builds an error that matches them.

// sentinels returns the sentinels of package endpoint by the names that payloads use.
func sentinels() map[string]error {
	return map[string]error{
		"Authentication": endpoint.ErrAuthentication, "Conflict": endpoint.ErrConflict, "Exhausted": endpoint.ErrExhausted,
		"Failed": endpoint.ErrFailed, "InUse": endpoint.ErrInUse, "Interrupted": endpoint.ErrInterrupted,
		"InvalidArgument": endpoint.ErrInvalidArgument, "InvalidState": endpoint.ErrInvalidState, "Locked": endpoint.ErrLocked,
		"Mismatch": endpoint.ErrMismatch, "NotFound": endpoint.ErrNotFound, "NotVerified": endpoint.ErrNotVerified,
		"Permission": endpoint.ErrPermission, "RateLimited": endpoint.ErrRateLimited, "Rejected": endpoint.ErrRejected,
		"Temporary": endpoint.ErrTemporary, "Unexpected": endpoint.ErrUnexpected, "Unusable": endpoint.ErrUnusable,
	}
}

// sentinelNames returns the sorted names of the sentinels that err matches.
func sentinelNames(err error) (names []string) {
	for name, sentinel := range sentinels() {
		if errors.Is(err, sentinel) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// receivedError is an error from Temporal with the codes and sentinels that were lost on the way.
type receivedError struct {
	text    string
	matches []error
}

func (e *receivedError) Error() string { return e.text }

func (e *receivedError) Unwrap() []error { return e.matches }

// received returns an error that matches the code and the named sentinels. It ignores names that a
// later release has added.
func received(text string, code endpoint.Code, names []string) *receivedError {
	err, known := &receivedError{text, []error{code}}, sentinels()
	for _, name := range names {
		if sentinel, ok := known[name]; ok {
			err.matches = append(err.matches, sentinel)
		}
	}
	return err
}

// Err returns the member's error, or nil if it has none. The error has the text of Error, and works
// with [endpoint.CodeOf] and with errors.Is for the codes and sentinels of package endpoint.
func (m Member) Err() error {
	switch {
	case m.Error == "":
		return nil
	case m.Code != "":
		return received(m.Error, m.Code, m.Sentinels)
	case m.Unusable: // from a worker of a release without codes
		return received(m.Error, endpoint.CodeUnusable, nil)
	}
	return received(m.Error, endpoint.CodeUnexpected, nil)
}

// setError fills in the fields that describe an error.
func (m *Member) setError(err error) {
	m.Error, m.Unusable = err.Error(), errors.Is(err, endpoint.ErrUnusable)
	m.Code, m.Sentinels = endpoint.CodeOf(err), sentinelNames(err)
}

// rejection converts the error of an Update's validator to an application error whose type is the
// error code. It returns nil for nil.
func rejection(err error) error {
	if err == nil {
		return nil
	}
	return temporal.NewApplicationError(err.Error(), string(endpoint.CodeOf(err)), sentinelNames(err))
}

// fromRejection reverses [rejection], and returns other errors unchanged. The result still unwraps
// to Temporal's error.
func fromRejection(err error) error {
	var rejected *temporal.ApplicationError
	if !errors.As(err, &rejected) || !slices.Contains(endpoint.PossibleCodeValues(), endpoint.Code(rejected.Type())) {
		return err
	}
	var names []string
	_ = rejected.Details(&names) // without them, the code still matches its own sentinel
	rebuilt := received(rejected.Message(), endpoint.Code(rejected.Type()), names)
	rebuilt.matches = append(rebuilt.matches, err)
	return rebuilt
}

package errs

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// Encoded is an error in the JSON of a fleet member. It decodes as a [Saved].
type Encoded struct {
	failure.Error
	Is   []string     `json:",omitempty"`
	Code failure.Code `json:",omitempty"`
}

// Encode returns the JSON form of an error, or nil for nil. It omits the cause, which may contain a request
// and its headers.
func Encode(err error) *Encoded {
	s := Save(err)
	if s == nil {
		return nil
	}
	fields := failure.Error{Op: s.Op, Origin: s.Origin, Resource: s.Resource, Found: s.Found, Remedy: s.Remedy, Advice: s.Advice}
	return &Encoded{fields, s.Is, failure.CodeOf(err)}
}

// Comparable returns an equivalent of err that go-cmp can compare without options, and whose JSON has its code.
// It returns nil and its own results unchanged.
func Comparable(err error) error {
	if err == nil {
		return nil
	}
	cause := err
	if typed, ok := err.(*failure.Error); ok {
		if _, done := typed.Err.(*opaque); done {
			return err
		}
		cause = cmp.Or[error](typed.Err, failure.CodeUnexpected)
	}
	result := Encode(err).Error
	result.Err = &opaque{cause}
	return &result
}

// opaque hides the fields of a cause from go-cmp and from JSON.
type opaque struct{ error }

func (o *opaque) Unwrap() error { return o.error }

// MarshalJSON encodes the code and the sentinels. The results that contain errors must not have this method,
// because a struct that embeds one would inherit it and lose its other fields.
func (o *opaque) MarshalJSON() ([]byte, error) {
	encoded := Encode(&failure.Error{Err: o})
	return json.Marshal(Saved{Is: encoded.Is, Code: encoded.Code})
}

// Equal reports whether two errors have the same code and sentinels, which is what survives encoding.
func (o *opaque) Equal(other *opaque) bool {
	a, b := Encode(&failure.Error{Err: o}), Encode(&failure.Error{Err: other})
	return a.Code == b.Code && slices.Equal(a.Is, b.Is)
}

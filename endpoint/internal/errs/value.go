package errs

import (
	"slices"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

// Encoded is an error in the JSON of a public result. It decodes as a [Saved].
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

// Comparable returns an equivalent of err that go-cmp can compare without options. It returns nil and its own
// results unchanged.
func Comparable(err error) error {
	switch typed := err.(type) {
	case nil, *opaque:
		return err
	case *failure.Error:
		if _, done := typed.Err.(*opaque); done || typed.Err == nil {
			return err
		}
		result := *typed
		result.Err = &opaque{typed.Err}
		return &result
	}
	return &opaque{err}
}

// opaque hides the unexported fields of an error from go-cmp.
type opaque struct{ error }

func (o *opaque) Unwrap() error { return o.error }

// Equal reports whether two errors have the same code and sentinels, which is what survives encoding.
func (o *opaque) Equal(other *opaque) bool {
	a, b := Encode(&failure.Error{Err: o}), Encode(&failure.Error{Err: other})
	return a.Code == b.Code && slices.Equal(a.Is, b.Is)
}

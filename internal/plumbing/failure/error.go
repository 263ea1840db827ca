// Package failure holds the one error type of the client packages and the
// sentinels that they share. Each package publishes them under names of its own,
// so an error that passes from one to another needs no translation.
package failure

import (
	"errors"
	"fmt"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/common/secret"
)

// Origin is the cloud that an error comes from.
type Origin string

const (
	// OriginAzure is Azure Resource Manager or the way to it.
	OriginAzure Origin = "azure"
	// OriginTiDBCloud is the API of TiDB Cloud or the way to it.
	OriginTiDBCloud Origin = "tidbcloud"
)

// Error is the type of every error that a client package returns. The reply
// behind it, if there is one, is reached with errors.As and *azcore.ResponseError.
// No field holds a secret.
type Error struct {
	// Op is what was being done: a phrase such as "accept endpoint", or the name of
	// the method for a request to TiDB Cloud.
	Op string
	// Origin is the cloud in which it went wrong; "" if neither was involved, as
	// when an argument is malformed. Op cannot say this: one operation of package
	// endpoint sends requests to both clouds.
	Origin Origin
	// Resource is the ID or path of what it was done to, or the quoted bad value;
	// "" if there is none.
	Resource string
	// Found is what was wrong; for a reply its status, code and message.
	Found string
	// Remedy is what to do about it, with names in Go; "" if nothing general can be said.
	Remedy string
	// Err is the cause; nil if there is none.
	Err error
	// Advice is the template of Remedy, for [Error.RemedyIn]; "" if Remedy has no names.
	Advice Advice
}

// Error returns one line of printable characters with all fields, and with Err only if Found
// is empty. Do not depend on its wording.
func (e *Error) Error() string {
	if e.Remedy == "" {
		return e.Problem()
	}
	return JoinClauses(e.Problem(), Plain(e.Remedy))
}

// Problem returns what Error does, without the remedy.
func (e *Error) Problem() string {
	var b strings.Builder
	if e.Origin != "" {
		b.WriteString(string(e.Origin) + ": ")
	}
	b.WriteString(e.Op)
	repeatsOp := strings.EqualFold(e.Op, "List"+e.Resource) // as in "ListProjects projects"
	if e.Resource != "" && e.Resource != `""` && !repeatsOp {
		b.WriteString(" " + e.Resource)
	}
	if e.Op != "" || e.Resource != "" {
		b.WriteString(": ")
	}
	if e.Found == "" && e.Err != nil { // as in a test's hand-made error
		b.WriteString(e.Err.Error())
	}
	b.WriteString(e.Found)
	return Plain(secret.Redact(b.String()))
}

// RemedyIn returns Remedy with other names than those in Go, see [Advice.In].
func (e *Error) RemedyIn(names map[Term]string) string {
	return AdviceOf(e.Remedy, e.Advice).In(names)
}

// Plainly returns the text of an error for anybody, whatever program they use: what went wrong,
// and in plain words what to do.
func Plainly(err error) string {
	var typed *Error
	if !errors.As(err, &typed) {
		return err.Error()
	}
	plain := *typed
	plain.Remedy = typed.RemedyIn(nil)
	return plain.Error()
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// maxValue bounds the bad value that an error repeats, in bytes.
const maxValue = 200

// InvalidArgument returns the error for an argument that is refused before any
// request. It matches [ErrInvalidArgument].
func InvalidArgument(field, value, found, remedy string) error {
	return &Error{Op: "check " + field, Resource: fmt.Sprintf("%q", Clip(value, maxValue)), Found: found, Remedy: remedy, Err: ErrInvalidArgument}
}

// Clip returns s, shortened if it has more than limit bytes.
func Clip(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	return strings.ToValidUTF8(s[:limit], "") + "..."
}

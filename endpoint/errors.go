package endpoint

import (
	"errors"
	"fmt"
	"path"
	"runtime"
	"slices"
	"strings"
	"unicode"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

// Sentinels that errors of this package match with errors.Is. Those that packages
// privatelink and tidbcloud have too are the same variables.
var (
	// ErrInvalidArgument: the input was refused as malformed, before any request or
	// by TiDB Cloud.
	ErrInvalidArgument = failure.ErrInvalidArgument
	// ErrNotFound: a cloud says that it does not have what was named. A 404 of something
	// else, such as a proxy, is another error.
	ErrNotFound = failure.ErrNotFound
	// ErrAuthentication: a cloud does not accept the credential, or Azure demands more than it
	// can show by itself, such as a second factor. Then the remedy is the command that signs in.
	ErrAuthentication = failure.ErrAuthentication
	// ErrPermission: a cloud does not let the credential do it. In TiDB Cloud only
	// Organization Owner and Project Owner may (documented). A proxy's page with status 403 is
	// another error.
	ErrPermission = failure.ErrPermission
	// ErrTemporary: the cause may pass by itself, so the same call may succeed later: too many
	// requests, a cloud that fails or is busy with another operation, no reply, or one that
	// something else has sent or that is about something else. See [privatelink.ErrTemporary]
	// and [tidbcloud.ErrTemporary] for the exact rules. An error may match another sentinel as
	// well. One that tells several problems matches only if each of them may pass.
	ErrTemporary = failure.ErrTemporary
	// ErrMismatch: what exists is not what was asked for: another region, service
	// or cloud.
	ErrMismatch = failure.ErrMismatch
	// ErrUnusable: only deleting and creating again helps.
	ErrUnusable = failure.ErrUnusable
	// ErrNotVerified: a check of a [Report] failed.
	ErrNotVerified = failure.ErrNotVerified
	// ErrRateLimited means that a cloud is throttling requests.
	ErrRateLimited = failure.ErrRateLimited
	// ErrConflict means that another client changed the resource after it was read.
	ErrConflict = failure.ErrConflict
	// ErrFailed means that a cloud accepted an operation, which then failed.
	ErrFailed = failure.ErrFailed
	// ErrInvalidState means that the state of a resource does not allow the operation. For example,
	// the cluster is paused or the subscription is disabled.
	ErrInvalidState = failure.ErrInvalidState
	// ErrLocked means that an Azure management lock forbids the operation.
	ErrLocked = failure.ErrLocked
	// ErrInUse means that the requested IP address, name or ID is taken.
	ErrInUse = failure.ErrInUse
	// ErrExhausted means that the subnet is full or a quota has been reached.
	ErrExhausted = failure.ErrExhausted
	// ErrRejected means that a cloud rejected the request for a reason that has no other sentinel.
	ErrRejected = failure.ErrRejected
	// ErrInterrupted means that the context ended before the operation did. Nothing was rolled back.
	ErrInterrupted = failure.ErrInterrupted
	// ErrUnexpected matches the errors that match no other sentinel, such as a panic in a callback.
	ErrUnexpected = failure.ErrUnexpected
)

// Origin is the cloud that an error comes from: the string "azure" or "tidbcloud".
type Origin = failure.Origin

// The clouds. An error of neither, such as one about a malformed argument, has no
// origin.
const (
	OriginAzure     Origin = failure.OriginAzure
	OriginTiDBCloud Origin = failure.OriginTiDBCloud
)

// PossibleOriginValues returns the known values of Origin.
func PossibleOriginValues() []Origin { return []Origin{OriginAzure, OriginTiDBCloud} }

// Error is the type of every error of this package, and of packages privatelink and
// tidbcloud. Its fields are:
//
//   - Op string: what was being done, such as "accept endpoint".
//   - Origin [Origin]: the cloud in which it went wrong; "" if neither was involved.
//   - Resource string: the ID of what it was done to.
//   - Found string: what was wrong.
//   - Remedy string: what to do about it, with names in Go; "" if nothing general can be said.
//   - Err error: the cause.
//   - Advice [Advice]: what Remedy says, for RemedyIn; "" if Remedy has no names.
//
// Error returns one line with the first five, Problem the same without the remedy,
// and Unwrap returns Err. RemedyIn(names map[[Term]]string) string returns Remedy with other
// names than those in Go; what has none is left out, so nil gives plain words. Do not depend on
// the wording. No field holds a secret.
//
// The method Code returns the [Code] that identifies the cause, and is never empty. The method Is
// lets errors.Is match that code. Every error also matches at least one sentinel of this package.
//
// When a request failed, the cause is the error of the client that sent it, and the
// *azcore.ResponseError below is reached with errors.As.
type Error = failure.Error

// invalidArgument refuses a value before any request.
func invalidArgument(field, value, found, remedy string) error {
	return failure.InvalidArgument(field, value, found, remedy)
}

// advise sets what to do about an error, and returns the error.
func advise(e *Error, advice Advice) *Error { return failure.Advise(e, advice) }

// allOf joins what to do about several problems, each advice once.
func allOf(several []Advice) (all Advice) {
	told := map[Advice]bool{"": true}
	for _, one := range several {
		if !told[one] && all != "" {
			all += "; "
		}
		if !told[one] {
			all += one
		}
		told[one] = true
	}
	return all
}

// malformed reports whether err is about input that was refused before any request.
func malformed(err error) bool {
	var reply *azcore.ResponseError
	return errors.Is(err, ErrInvalidArgument) && !errors.As(err, &reply)
}

// wrap says what a client's request was sent for. It returns nil for nil.
func wrap(op, resource string, err error) error {
	var inner *Error
	if !errors.As(err, &inner) {
		return asError(op, resource, err)
	}
	found := inner.Found
	switch {
	case inner.Resource == resource, inner.Resource == `""` && strings.TrimSuffix(inner.Op, " ID") == op:
	case inner.Resource == `""`, inner.Origin == OriginTiDBCloud && impliesPath(op+" "+resource, inner.Resource):
		found = phrase(inner) + ": " + found
	default:
		found = strings.TrimSpace(phrase(inner)+" "+inner.Resource) + ": " + found
	}
	return &Error{Op: op, Origin: inner.Origin, Resource: resource, Found: found, Remedy: inner.Remedy, Advice: inner.Advice, Err: err}
}

// impliesPath reports whether text already contains the IDs in a TiDB Cloud resource path, so that a
// message does not have to repeat the path.
func impliesPath(text, resource string) bool {
	if strings.Count(resource, "/")%2 == 0 {
		resource = path.Dir(resource) // the last segment is a collection or a singleton, not an ID
	}
	return slices.ContainsFunc(strings.Fields(text), func(word string) bool { return strings.HasPrefix(word+"/", resource+"/") })
}

// phrase returns the operation of an error in plain words. Package tidbcloud names its operations
// after Go methods, such as BeginDeleteCluster.
func phrase(e *Error) string {
	if strings.Contains(e.Op, " ") {
		return e.Op
	}
	var words strings.Builder
	for i, r := range strings.TrimPrefix(e.Op, "Begin") {
		if i > 0 && unicode.IsUpper(r) {
			words.WriteByte(' ')
		}
		words.WriteRune(unicode.ToLower(r))
	}
	return words.String()
}

// fromClient reports whether err is about a request: wrap has put the client's
// error into one of this package.
func fromClient(err error) bool {
	var outer, inner *Error
	return errors.As(err, &outer) && errors.As(outer.Err, &inner)
}

// asError returns an error that has no [*Error] in it yet, such as a context's, as
// one, and any other as it is.
func asError(op, resource string, err error) error {
	var own *Error
	if err == nil || errors.As(err, &own) {
		return err
	}
	return &Error{Op: op, Resource: resource, Found: err.Error(), Err: err}
}

// joinProblems makes one error of several, which all are told, each with its
// remedy, and matched by errors.Is and errors.As. Problems that were joined before
// stand beside the others. It returns nil for none and a single one as it is.
func joinProblems(op, resource string, problems ...error) error {
	var all problemList
	for _, problem := range problems {
		var joined problemList
		if errors.As(problem, &joined) {
			all = append(all, joined...)
		} else if problem != nil {
			all = append(all, problem)
		}
	}
	switch len(all) {
	case 0:
		return nil
	case 1:
		return all[0]
	}
	return &Error{Op: op, Resource: resource, Found: all.Error(), Err: all}
}

// problemList is the cause of an error that joinProblems made.
type problemList []error

// Error returns all problems in one line.
func (l problemList) Error() string {
	texts := make([]string, len(l))
	for i, problem := range l {
		texts[i] = fmt.Sprintf("(%d) %s", i+1, failure.Plainly(problem))
	}
	return fmt.Sprintf("%d problems: %s", len(l), strings.Join(texts, "; "))
}

// Unwrap returns the problems. They are temporary only if all are.
func (l problemList) Unwrap() []error {
	temporary := func(problem error) bool { return errors.Is(problem, ErrTemporary) }
	if !slices.ContainsFunc(l, temporary) || !slices.ContainsFunc(l, func(problem error) bool { return !temporary(problem) }) {
		return l
	}
	all := slices.Clone(l)
	for i, problem := range all {
		all[i] = besideLasting{problem}
	}
	return all
}

// As sets a [Code] to the code of the first permanent problem, or of the first problem if all are
// transient.
func (l problemList) As(target any) bool {
	code, ok := target.(*Code)
	if ok {
		permanent := slices.IndexFunc(l, func(problem error) bool { return !errors.Is(problem, ErrTemporary) })
		*code = CodeOf(l[max(permanent, 0)])
	}
	return ok
}

// besideLasting is a problem that does not make its list temporary.
type besideLasting struct{ error }

func (p besideLasting) Is(target error) bool {
	return target != ErrTemporary && errors.Is(p.error, target)
}

func (p besideLasting) As(target any) bool { return errors.As(p.error, target) }

// problem returns the text of an error without the remedy.
func problem(err error) string {
	var e *Error
	if errors.As(err, &e) {
		return e.Problem()
	}
	return err.Error()
}

// found returns what an error of the package says was wrong.
func found(err error) string {
	var e *Error
	if errors.As(err, &e) {
		return e.Found
	}
	return err.Error()
}

// errPanic is the cause of an error that a panic was turned into.
var errPanic = errors.New("panic")

// guard calls a function of another goroutine than the caller's, whose panic would end the
// process. It returns a panic as an error with its stack.
func guard(op, resource string, call func() error) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = &Error{
				Op: op, Resource: resource, Found: fmt.Sprintf("panic: %v, in %s", value, stack()),
				Remedy: "report this panic as a bug in this package, unless the stack trace includes a function that you passed to the client", Err: errPanic,
			}
		}
	}()
	return call()
}

// maxFrames bounds a stack: an error is saved with its member.
const maxFrames = 12

// stack returns the calls that led to a panic, the innermost first, in one line. It has no
// addresses, so that the stacks of many members are the same text.
func stack() string {
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers)])
	var calls []string
	for more := true; more && len(calls) < maxFrames; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if frame.Function == "runtime.gopanic" {
			calls = nil // what came before is about the recovery
			continue
		}
		if frame.Function != "" {
			calls = append(calls, fmt.Sprintf("%s (%s:%d)", frame.Function, frame.File[strings.LastIndex(frame.File, "/")+1:], frame.Line))
		}
	}
	return strings.Join(calls, " < ")
}

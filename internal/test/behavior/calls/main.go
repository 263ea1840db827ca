// Command calls makes Go calls against the simulator in virtual time. It reads a group of cases as JSON
// from standard input, and prints the outcome of each case as JSON.
//
// .ci/behavior also builds this directory in the source tree of an earlier release, so it may use only
// the API of that release.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// defaultTimeout has a fraction of a second, so that it cannot expire at the same moment as a poll.
const defaultTimeout = 30*time.Minute + 500*time.Millisecond

// group is a libraryGroup of command behavior, which describes the fields.
type group struct {
	Condition     string
	WithoutAzure  bool
	Timeout       time.Duration
	Mock          string
	States, Calls []string
	// Mocked has the routes that the mock of each case knows.
	Mocked map[string][]string
}

// outcome is a callOutcome of command behavior, which describes the fields.
type outcome struct {
	Result    string
	Error     string
	Code      endpoint.Code
	Sentinels []string
	Time      time.Duration
	Requests  int
	Routes    []string
}

var sentinels = map[string]error{
	"context.Canceled":         context.Canceled,
	"context.DeadlineExceeded": context.DeadlineExceeded,
	"ErrAuthentication":        endpoint.ErrAuthentication,
	"ErrConflict":              endpoint.ErrConflict,
	"ErrExhausted":             endpoint.ErrExhausted,
	"ErrFailed":                endpoint.ErrFailed,
	"ErrInterrupted":           endpoint.ErrInterrupted,
	"ErrInUse":                 endpoint.ErrInUse,
	"ErrInvalidArgument":       endpoint.ErrInvalidArgument,
	"ErrInvalidState":          endpoint.ErrInvalidState,
	"ErrLocked":                endpoint.ErrLocked,
	"ErrMismatch":              endpoint.ErrMismatch,
	"ErrNotFound":              endpoint.ErrNotFound,
	"ErrNotVerified":           endpoint.ErrNotVerified,
	"ErrPermission":            endpoint.ErrPermission,
	"ErrRateLimited":           endpoint.ErrRateLimited,
	"ErrRejected":              endpoint.ErrRejected,
	"ErrTemporary":             endpoint.ErrTemporary,
	"ErrUnexpected":            endpoint.ErrUnexpected,
	"ErrUnusable":              endpoint.ErrUnusable,
}

func main() {
	// Virtual time is only available inside a test.
	testing.Main(nil, []testing.InternalTest{{Name: "Calls", F: runGroup}}, nil, nil)
}

func runGroup(t *testing.T) {
	var g group
	check(t, json.NewDecoder(os.Stdin).Decode(&g))
	outcomes := map[string]outcome{}
	for _, state := range g.States {
		for _, call := range g.Calls {
			name := fmt.Sprintf("%s (%s)", call, state)
			synctest.Test(t, func(t *testing.T) {
				t.Log(name) // printed only if the setup fails
				outcomes[name] = g.runCase(t, state, call, g.Mocked[name])
			})
		}
	}
	check(t, json.NewEncoder(os.Stdout).Encode(outcomes))
	os.Exit(0) // before package testing prints its summary
}

func (g group) runCase(t *testing.T, stateName, callName string, mocked []string) outcome {
	condition, state, call := lookUp(t, conditions, g.Condition), lookUp(t, states, stateName), lookUp(t, calls, callName)
	f := newFixture(t, condition.options)
	f.apply(state.before, condition.before)
	if err := f.getHandles(g.WithoutAzure, strings.HasPrefix(callName, "Endpoint.")); err != nil {
		return f.outcome("", fmt.Errorf("get the handles: %w", err))
	}
	f.apply(state.after, condition.after)
	if g.Mock != "" {
		f.transport.unknown, f.transport.mocked = lookUp(t, mocks, g.Mock), mocked
	}

	ctx, cancel := context.WithTimeout(t.Context(), cmp.Or(g.Timeout, defaultTimeout))
	defer cancel()
	start, sent := time.Now(), len(f.transport.sent())
	o := f.outcome(call(ctx, f))
	o.Time, o.Requests = time.Since(start), len(f.transport.sent())-sent
	return o
}

func (f *fixture) outcome(result string, err error) outcome {
	o := outcome{Result: result, Routes: f.transport.sent()}
	if err == nil {
		return o
	}
	o.Error, o.Code = err.Error(), endpoint.CodeOf(err)
	for name, sentinel := range sentinels {
		if errors.Is(err, sentinel) {
			o.Sentinels = append(o.Sentinels, name)
		}
	}
	if errors.As(err, new(*azcore.ResponseError)) {
		o.Sentinels = append(o.Sentinels, "azcore.ResponseError")
	}
	return o
}

func lookUp[T any](t *testing.T, all map[string]T, name string) T {
	t.Helper()
	value, ok := all[name]
	if !ok {
		t.Fatalf("%q is not defined in internal/test/behavior/calls", name)
	}
	return value
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

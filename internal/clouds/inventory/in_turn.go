package inventory

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// A project, cluster or resource group that fails or does not respond must not use up the time of the others. Every
// such part therefore gets a [pipeline.FirstTry] before any part gets the usual retries.

const (
	// outageAfter is the number of consecutive failing projects after which the others would probably fail too.
	// Trying them all would spend the rate limit on an outage.
	outageAfter = 3
	// sparedShare divides the time that is left before the retries. One share remains for the caller's next reads.
	sparedShare = 4
)

// InTurn reads independent parts one at a time, and returns the error of each. It calls read again for a part whose
// first try has failed. If the retries run out of time, the call has timed out; see [pipeline.Ended].
func InTurn(ctx context.Context, parts int, read func(ctx context.Context, i int) error) []error {
	return BeginTurns(ctx, parts, read).Finish(ctx)
}

// ProjectsInTurn is [InTurn] for the lists of projects. It stops at an outage that seems to affect every project.
// Those that it has not tried get the last error.
func ProjectsInTurn(ctx context.Context, projects []string, read func(ctx context.Context, project string) error) []error {
	t := &Turns{stopsAtOutage: true, read: func(ctx context.Context, i int) error { return read(ctx, projects[i]) }}
	t.begin(ctx, len(projects))
	return t.Finish(ctx)
}

// Turns is a call of [InTurn] whose retries wait until the caller has made other reads.
type Turns struct {
	read          func(ctx context.Context, i int) error
	stopsAtOutage bool
	results       []error
	retried       bool
}

// BeginTurns gives every part its first try. If no part was read, the retries delay nothing, so it makes them too.
func BeginTurns(ctx context.Context, parts int, read func(ctx context.Context, i int) error) *Turns {
	t := &Turns{read: read}
	t.begin(ctx, parts)
	return t
}

func (t *Turns) begin(ctx context.Context, parts int) {
	if parts == 1 {
		t.results, t.retried = []error{t.read(ctx, 0)}, true
		return
	}
	failures := 0
	for i := range parts {
		if t.stopsAtOutage && failures == outageAfter {
			t.results = append(t.results, t.results[i-1])
			continue
		}
		err := t.read(pipeline.FirstTry(ctx), i)
		t.results = append(t.results, err)
		if failures++; err == nil || errors.Is(err, failure.ErrPermission) {
			failures = 0
		}
		if t.stopsAtOutage && stillThrottled(err) { // the limit applies to the whole API key
			failures, t.retried = outageAfter, true
		}
	}
	if !t.retried && !slices.Contains(t.results, nil) {
		t.retry(ctx, ctx)
	}
}

// Finish retries the parts that have failed, and returns the error of each part.
func (t *Turns) Finish(ctx context.Context) []error {
	if !t.retried {
		retries, cancel := sparing(ctx)
		defer cancel()
		t.retry(ctx, retries)
	}
	return t.results
}

// retry reads the failed parts with the context retries, which may end before ctx.
func (t *Turns) retry(ctx, retries context.Context) {
	t.retried = true
	for i, err := range t.results {
		if !mayRecover(err) || retries.Err() != nil {
			continue
		}
		err = t.read(retries, i)
		if err != nil && errors.Is(cmp.Or(ctx.Err(), pipeline.Ended(retries)), context.DeadlineExceeded) {
			err = pipeline.TimeOut(ctx, err)
		}
		if t.results[i] = err; t.stopsAtOutage && errors.Is(err, failure.ErrTemporary) {
			return
		}
	}
}

// sparing returns a context that leaves the caller time to complete the parts that were read.
func sparing(ctx context.Context) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return ctx, func() {}
	}
	return context.WithDeadline(ctx, deadline.Add(-time.Until(deadline)/sparedShare))
}

// AcrossGroups reads private endpoints that may be in several resource groups. It calls read for all of them, and
// again for those whose first try has failed. The results of both functions are in the order of their IDs.
func AcrossGroups[T any](ctx context.Context, ids []privatelink.PrivateEndpointID,
	read func(context.Context, []privatelink.PrivateEndpointID) []T, errorOf func(T) error,
) []T {
	if !slices.ContainsFunc(ids, func(id privatelink.PrivateEndpointID) bool { return ScopeOf(id) != ScopeOf(ids[0]) }) {
		return read(ctx, ids)
	}
	results := read(pipeline.FirstTry(ctx), ids)
	var indexes []int
	var failed []privatelink.PrivateEndpointID
	for i, result := range results {
		if mayRecover(errorOf(result)) && ctx.Err() == nil {
			indexes, failed = append(indexes, i), append(failed, ids[i])
		}
	}
	for k, result := range read(ctx, failed) {
		results[indexes[k]] = result
	}
	return results
}

// mayRecover reports whether a read that has failed in a [pipeline.FirstTry] is worth repeating.
func mayRecover(err error) bool {
	return errors.Is(err, failure.ErrTemporary) && !errors.Is(err, pipeline.ErrCannotWait) && !stillThrottled(err)
}

// stillThrottled reports whether the client has waited for a rate limit and given up. With custom retries, a first
// try returns a 429 without that wait.
func stillThrottled(err error) bool {
	return errors.Is(err, failure.ErrRateLimited) && errors.As(err, new(*pipeline.RefusedError))
}

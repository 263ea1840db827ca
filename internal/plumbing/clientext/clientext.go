// Package clientext gives this module's packages the features of the clients that are not part of the
// public API. A client embeds an extension, such as [Extension], which has no exported field or method.
package clientext

import (
	"context"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// Client is implemented by *endpoint.Client, which this package cannot import.
type Client interface{ self() *Extension }

// Extension contains the internal features of one client.
type Extension struct {
	clock        pipeline.Clock
	stoppedBy    func(<-chan struct{}) Client
	watchPauses  func(context.Context) context.Context
	requireAzure func(op string) error
}

// New returns an extension. The functions implement [StoppedBy], [WatchPauses] and [RequireAzure].
func New(clock pipeline.Clock, stoppedBy func(<-chan struct{}) Client, watchPauses func(context.Context) context.Context,
	requireAzure func(op string) error,
) *Extension {
	return &Extension{clock: clock, stoppedBy: stoppedBy, watchPauses: watchPauses, requireAzure: requireAzure}
}

func (e *Extension) self() *Extension { return e }

// Clock returns the clock that the client's pauses follow.
func Clock(c Client) pipeline.Clock { return c.self().clock }

// StoppedBy returns a client whose removals fail once stop is closed, unless they have deleted something. Those
// continue, because their ownership tags may be gone. It shares the connections, rate limits and recent reads of c.
func StoppedBy[C Client](c C, stop <-chan struct{}) C { return c.self().stoppedBy(stop).(C) }

// WatchPauses returns the context for an operation that also uses the underlying clients of c directly. All
// of its requests share the pauses that the clouds ask for, and report them as progress of c.
func WatchPauses(ctx context.Context, c Client) context.Context { return c.self().watchPauses(ctx) }

// RequireAzure returns the error of an operation that needs Azure, if c has only a TiDB Cloud API key.
func RequireAzure(c Client, op string) error { return c.self().requireAzure(op) }

// Package clientext gives this module's packages the features of an endpoint.Client that are not part of
// the public API. The client embeds an [Extension], which has no exported field or method.
package clientext

import (
	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// Client is implemented by *endpoint.Client, which this package cannot import.
type Client interface{ self() *Extension }

// Extension contains the internal features of one client.
type Extension struct {
	clock    pipeline.Clock
	forFleet func(ownertag.Policy) Client
}

// New returns an extension. forFleet implements [ForFleet].
func New(clock pipeline.Clock, forFleet func(ownertag.Policy) Client) *Extension {
	return &Extension{clock: clock, forFleet: forFleet}
}

func (e *Extension) self() *Extension { return e }

// Clock returns the clock that the client's pauses follow.
func Clock(c Client) pipeline.Clock { return c.self().clock }

// ForFleet returns a client whose every call follows the policy of a named fleet. It shares the
// connections, rate limits and recent reads of c.
func ForFleet[C Client](c C, policy ownertag.Policy) C { return c.self().forFleet(policy).(C) }

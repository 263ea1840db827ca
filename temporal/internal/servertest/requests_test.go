package servertest

import (
	"context"

	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// cost is what a fleet has used: its requests to TiDB Cloud, and the attempts of its steps.
type cost struct{ requests, attempts int }

// checkCost fails the test if the fleet has exceeded the rate limit, or has sent too many requests since
// an earlier cost. It returns the cost so far.
//
// A busy machine misses heartbeats and takes more steps, so the shared reads are bounded per attempt: the
// service and the list of each cluster, a Digest challenge, and the lists of all clusters and registrations.
func (w *world) checkCost(ctx context.Context, since cost, perEndpoint float64) cost {
	w.t.Helper()
	endpoints, clusters := size(w.t)
	most, total, routes := w.count()
	now := cost{total, w.attempts(ctx)}
	w.t.Logf("%d endpoints on %d clusters after %d attempts: %d requests to TiDB Cloud, at most %d in a simulated minute: %v",
		endpoints, clusters, now.attempts, total, most, routes)
	requests, attempts := now.requests-since.requests, now.attempts-since.attempts
	if limit := int(perEndpoint*float64(endpoints)) + attempts*(2*clusters+4); requests > limit {
		w.t.Errorf("%d requests in %d attempts, want at most %d", requests, attempts, limit)
	}
	if most > 100 {
		w.t.Errorf("%d requests in a minute, want at most 100", most)
	}
	return now
}

// checkRequests checks what it cost to connect a fleet that is ready, and what it costs to poll that fleet.
func (w *world) checkRequests(ctx context.Context, connected temporal.Status) {
	w.t.Helper()
	// Each endpoint is registered. On a busy machine, it is also read again before that change.
	connecting := w.checkCost(ctx, cost{}, 2.25)

	// A drift check changes nothing, so a request for each endpoint can only be a separate poll.
	w.must(w.fleets.LookNow(ctx, key))
	w.until(ctx, func(s temporal.Status) bool { return ready(connected.Ready)(s) && s.Steps > connected.Steps })
	w.checkCost(ctx, connecting, 0.25)
}

// attempts counts the attempts of all finished steps, in the open run and the runs that it continues.
func (w *world) attempts(ctx context.Context) (n int) {
	w.t.Helper()
	for run, _, _ := w.length(ctx); run != ""; {
		for _, event := range w.events(ctx, key, run) {
			if started := event.GetWorkflowExecutionStartedEventAttributes(); started != nil {
				run = started.GetContinuedExecutionRunId()
			}
			n += int(event.GetActivityTaskStartedEventAttributes().GetAttempt())
		}
	}
	return n
}

package pipeline

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// FirstTry returns the context for a read that its caller repeats after other reads if it fails. A request is not
// retried, and gets less time for its response. The wait for a rate limit does not count.
func FirstTry(ctx context.Context) context.Context {
	return With(policy.WithRetryOptions(ctx, policy.RetryOptions{MaxRetries: -1}), Call{firstTry: true})
}

// Postponed reports whether err is a transient failure of a [FirstTry]. The caller will repeat that read, which
// costs less than a fallback.
func Postponed(ctx context.Context, err error) bool {
	return CallOf(ctx).firstTry && errors.Is(err, failure.ErrTemporary)
}

// A first try that is too short costs a repeated request. One that is too long costs the time of the other parts.
const (
	// shortestFirstTry covers a new connection and an ordinary response (assumed).
	shortestFirstTry = 5 * time.Second
	// longestFirstTry applies if the call has plenty of time.
	longestFirstTry = DefaultTryTimeout / 2
	// silentRequests is how many requests without a response fit into the time that a call has left.
	silentRequests = 20
	// slowLinkMargin is how many times slower than the recent responses a response may be. It overrides the rest.
	slowLinkMargin = 4
)

// firstTryTimer chooses the timeout of a [FirstTry] from a client's recent responses. It is safe for concurrent use.
type firstTryTimer struct {
	listRounds int // see [NewTryPolicy]

	mu        sync.Mutex
	responded bool
	slowest   time.Duration // of the recent responses
}

// observe records how long a response took. A slow response loses a quarter of its weight with each later one.
func (t *firstTryTimer) observe(took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.responded, t.slowest = true, max(took, t.slowest-t.slowest/4)
}

// timeout returns the time for the next request. Before the first response, it allows any link on which the call
// could finish.
func (t *firstTryTimer) timeout(ctx context.Context) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	share, requests := longestFirstTry, silentRequests
	if !t.responded {
		requests = t.listRounds
	}
	if deadline, ok := ctx.Deadline(); ok {
		share = min(share, time.Until(deadline)/time.Duration(requests))
	}
	return max(share, shortestFirstTry, slowLinkMargin*t.slowest)
}

package pipeline

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// TryPolicy limits one try of a request: it enforces [Call].SendBy, and does what azcore's Retry.TryTimeout
// does. azcore's timeout would include the wait for a rate limit, which may take a minute.
type TryPolicy struct {
	// Timeout is a result of [TryTimeout].
	Timeout time.Duration
	// Overdue is the error for a request that is too late to be sent.
	Overdue error

	firstTry *firstTryTimer
}

// NewTryPolicy returns the policy for a value of Retry.TryTimeout. listRounds is about the fewest consecutive requests
// that a list with several parts needs, from its first request to this cloud on.
func NewTryPolicy(tryTimeout time.Duration, listRounds int, overdue error) TryPolicy {
	return TryPolicy{Timeout: TryTimeout(tryTimeout), Overdue: overdue, firstTry: &firstTryTimer{listRounds: listRounds}}
}

// DefaultTryTimeout is the time after which an unanswered request is sent again if
// Retry.TryTimeout is 0, for which azcore waits for ever. The slowest replies recorded take
// seconds.
const DefaultTryTimeout = time.Minute

// errTryTimeout is the cause of a context that [TryPolicy] has ended, not the caller.
var errTryTimeout = errors.New("the request timed out")

// TryTimeout returns the timeout for a value of Retry.TryTimeout. Less than zero means no limit.
func TryTimeout(option time.Duration) time.Duration { return cmp.Or(option, DefaultTryTimeout) }

// Do implements policy.Policy.
func (p TryPolicy) Do(req *policy.Request) (*http.Response, error) {
	call, timeout := CallOf(req.Raw().Context()), p.Timeout
	if !call.SendBy.IsZero() && time.Now().After(call.SendBy) {
		return nil, p.Overdue
	}
	if call.firstTry {
		if brief := p.firstTry.timeout(req.Raw().Context()); timeout <= 0 || brief < timeout {
			timeout = brief
		}
	}
	if timeout > 0 {
		ctx, cancel := context.WithTimeoutCause(req.Raw().Context(), timeout, errTryTimeout)
		defer cancel() // the body has been read by now
		req = req.Clone(ctx)
	}
	start := time.Now()
	resp, err := req.Next()
	if err == nil && resp.StatusCode < http.StatusInternalServerError {
		p.firstTry.observe(time.Since(start))
	}
	return resp, err
}

package pipeline

import (
	"net/http"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// delegatedRetryDelay is the RetryDelay with which azcore leaves its pauses to [backoffPolicy]. It is not
// negative, because a caller can choose that value to turn all pauses off.
const delegatedRetryDelay = time.Nanosecond

// retryDelay returns the first pause of a backoff for a value of RetryOptions.RetryDelay.
func (c Clock) retryDelay(option time.Duration) time.Duration {
	if _, delegates := c.source.(*serverClock); option == 0 || delegates && option == delegatedRetryDelay {
		// The source rounds a short duration up, and the exponential backoff would multiply that error.
		return c.Real(time.Minute) / (time.Minute / defaultRetryDelay)
	}
	return option
}

// WithBackoff puts the pauses between azcore's tries before the per-retry policies, if c follows a [Server].
// azcore's own delay is fixed when a client is created, before the speed is known.
func (c Clock) WithBackoff(perRetry []policy.Policy) []policy.Policy {
	if _, follows := c.source.(*serverClock); !follows {
		return perRetry
	}
	return append([]policy.Policy{backoffPolicy{}}, perRetry...)
}

type backoffPolicy struct{}

// backoff is the progress of one call.
type backoff struct {
	throttle ThrottlePolicy // computes the pauses
	tries    int
	due      bool // azcore has not paused after the last try
}

// startBackoff enables [backoffPolicy] for a call, unless the caller has set a delay.
func startBackoff(req *policy.Request, clock Clock, retry policy.RetryOptions) {
	if retry.RetryDelay == delegatedRetryDelay {
		req.SetOperationValue(&backoff{throttle: ThrottlePolicy{Retry: retry, Clock: clock}})
	}
}

// Do implements policy.Policy.
func (backoffPolicy) Do(req *policy.Request) (*http.Response, error) {
	var b *backoff
	if !req.OperationValue(&b) {
		return req.Next()
	}
	if b.due {
		if err := Sleep(req.Raw().Context(), b.pause()); err != nil {
			return nil, err
		}
	}
	resp, err := req.Next()
	b.tries++
	b.due = RetryAfter(resp) == 0
	return resp, err
}

func (b *backoff) pause() time.Duration {
	const maxDoublings = 20 // beyond MaxPause, and far from an overflow
	return min(b.throttle.backoff(min(b.tries, maxDoublings)), b.throttle.maxDelay())
}

package pipeline

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// MaxRefusals is how often in a row a request may be refused with 429 before the caller gets
// the error.
const MaxRefusals = 10

// MaxWait is the longest pause that a blocking call waits for by default. Microsoft.Network counts requests
// over five minutes (documented).
const MaxWait = 10 * time.Minute

// routinePause is how long Resource Manager takes to refill a bucket, which any large job empties.
const routinePause = time.Second

// ErrCannotWait means that a requested pause is too long or ends after the deadline, so the call must end.
// If a later deadline would have covered the pause, the error is also a timeout. See [Ended].
var ErrCannotWait = errors.New("cannot wait")

// ThrottlePolicy handles a 429 response, which means that the request was not executed. It waits in place of
// azcore's retry policy, which gives up if a pause exceeds a minute.
//
// The [Call] decides who waits:
//
//   - An ordinary request waits here and is sent again, up to ten times. Without a Retry-After, its pauses grow
//     to a minute. The caller's MaxRetries and MaxRetryDelay apply.
//   - With YieldPauses, the 429 is returned at once, and the blocking call waits. Connect and Disconnect send each
//     PUT and DELETE to Azure this way, because the decision to send it may be out of date after a pause. The
//     run sleeps for the pause, at most [MaxWait], or for its own backoff if that is longer. It then reads both
//     clouds and decides again. It gives up once six attempts have failed and ConfirmAfter has passed.
//     ConnectAll yields every request, so that a throttled subscription does not occupy its workers.
//   - With Once alone, the 429 is returned at once. Reconcile and StepFleet pass the pause on to their caller.
//
// A blocking call fails at once with [ErrCannotWait] if the pause ends after its deadline, or if an ordinary
// request would have to wait longer than MaxWait.
//
// During a pause, [GatePolicy] responds to the other requests for that subscription with a copy of the 429 and
// the remaining time, so they come here too.
type ThrottlePolicy struct {
	// Retry holds the options of azcore's retry policy.
	Retry policy.RetryOptions
	// Clock converts the longest backoff.
	Clock Clock
	// NewError returns the error of a reply.
	NewError func(*http.Response) error
}

// Do implements policy.Policy.
func (p ThrottlePolicy) Do(req *policy.Request) (*http.Response, error) {
	ctx := req.Raw().Context()
	call, tally := CallOf(ctx), TallyOf(req)
	for tries := 0; ; {
		tally.Sending()
		resp, err := req.Next()
		call.history.delays.recordTry(req.Raw(), resp, err, p.NewError)
		if IsCertificateError(err) {
			tally.Held = err // the cause to report if the context ends before the next try
		}
		if err != nil {
			return resp, err
		}
		// Concurrent responses extend a pause by moments, which must not use up the tries.
		if !tally.Withheld || RequestedPause(resp) > routinePause {
			tally.Replied(resp)
			tries++
		}
		if resp.StatusCode != http.StatusTooManyRequests || p.leavesToAzcore(resp) {
			return resp, nil
		}
		yields := tally.throttled != "" && call.YieldPauses
		if call.Once && !yields {
			report(req, resp)
			return resp, nil
		}
		if err := p.checkPause(ctx, resp); err != nil {
			if p.allowsPause(resp) {
				err = TimeOut(ctx, err)
			}
			if call.optional {
				call.history.delays.skipPause(p.NewError(resp), RetryAfter(resp))
			}
			return resp, tally.Refused(p.NewError(resp), err)
		}
		report(req, resp)
		if yields || tries >= p.maxTries() || !p.retriesAfter(resp) {
			return resp, tally.Refused(p.NewError(resp), nil)
		}
		pause := RetryAfter(resp)
		if pause == 0 {
			pause = min(p.backoff(tries), p.Clock.Real(p.maxDelay()))
		}
		if err := Sleep(ctx, pause); err != nil {
			return resp, tally.Refused(p.NewError(resp), err)
		}
		if err := req.RewindBody(); err != nil {
			return resp, err
		}
	}
}

// report reports the pause of a 429 response, unless the response is about one busy Azure resource.
func report(req *policy.Request, resp *http.Response) {
	if subscription := SubscriptionOf(req.Raw()); subscription == TallyOf(req).throttled {
		reportPause(req.Raw().Context(), Pause{subscription, RequestedPause(resp)}, RetryAfter(resp))
	}
}

// RequestedPause is like [RetryAfter], but in the cloud's time. The two differ only for a simulator with an
// accelerated or manual clock, whose error responses have simulated seconds in Retry-After.
func RequestedPause(resp *http.Response) time.Duration {
	if resp != nil && resp.Header.Get(headerSimulated) != "" {
		if seconds, err := strconv.Atoi(resp.Header.Get("Retry-After")); err == nil {
			return time.Duration(seconds) * time.Second
		}
	}
	return RetryAfter(resp)
}

// leavesToAzcore reports whether the caller has configured azcore's retries for a 429 response.
func (p ThrottlePolicy) leavesToAzcore(resp *http.Response) bool {
	selectsResponses := p.Retry.StatusCodes != nil || p.Retry.ShouldRetry != nil
	return p.Retry.MaxRetries != 0 && (selectsResponses || RetryAfter(resp) == 0)
}

// checkPause returns an error that matches ErrCannotWait if the call must not wait as a response asks.
// Only the deadline limits a call that does its own waiting.
func (p ThrottlePolicy) checkPause(ctx context.Context, resp *http.Response) error {
	requested := RequestedPause(resp)
	if limit := p.maxWait(); requested > limit && !CallOf(ctx).YieldPauses {
		return fmt.Errorf("%w %v as Retry-After asks, because the limit is %v", ErrCannotWait, requested, limit)
	}
	return checkDeadline(ctx, requested, RetryAfter(resp))
}

// checkDeadline returns an error that matches ErrCannotWait if a pause ends after the deadline. wait is the
// requested pause in real time. A large job that runs out of time during a routine pause times out as usual.
func checkDeadline(ctx context.Context, requested, wait time.Duration) error {
	if deadline, ok := ctx.Deadline(); ok && requested > routinePause && wait >= time.Until(deadline) {
		return fmt.Errorf("%w %v as Retry-After asks, because the timeout ends sooner", ErrCannotWait, requested)
	}
	return nil
}

// retriesAfter reports whether the options allow a retry after the pause that a response asks for.
func (p ThrottlePolicy) retriesAfter(resp *http.Response) bool {
	return p.maxTries() > 1 && p.allowsPause(resp)
}

// allowsPause reports whether the pause that a response asks for is within the limits.
func (p ThrottlePolicy) allowsPause(resp *http.Response) bool {
	exceedsOption := p.Retry.MaxRetryDelay > 0 && RetryAfter(resp) > p.Retry.MaxRetryDelay
	return !exceedsOption && RequestedPause(resp) <= p.maxWait()
}

func (p ThrottlePolicy) maxTries() int {
	if p.Retry.MaxRetries == 0 {
		return MaxRefusals
	}
	return 1 + max(int(p.Retry.MaxRetries), 0)
}

func (p ThrottlePolicy) maxWait() time.Duration { return max(MaxWait, p.maxDelay()) }

func (p ThrottlePolicy) maxDelay() time.Duration {
	switch {
	case p.Retry.MaxRetryDelay == 0:
		return time.Minute
	case p.Retry.MaxRetryDelay < 0:
		return MaxPause
	}
	return min(p.Retry.MaxRetryDelay, MaxPause)
}

// backoff returns azcore's pause: (2^n - 1) times the delay, with jitter, so that clients that
// were refused together do not come back together.
func (p ThrottlePolicy) backoff(n int) time.Duration {
	delay := min(max(p.Clock.retryDelay(p.Retry.RetryDelay), 0), MaxPause) * time.Duration(1<<n-1)
	return time.Duration(float64(delay) * (0.8 + rand.Float64()/2))
}

// Sleep waits, and returns the context's error if the context ends first.
func Sleep(ctx context.Context, pause time.Duration) error {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

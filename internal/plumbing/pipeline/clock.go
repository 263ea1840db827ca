package pipeline

import (
	"net/http"
	"slices"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// defaultRetryDelay is azcore's default for policy.RetryOptions.RetryDelay.
const defaultRetryDelay = 800 * time.Millisecond

// Clock converts a duration in the clouds' time to real time. The two differ only for a simulator with
// an accelerated or manual clock. The zero Clock converts nothing.
//
// Convert every pause that the client chooses itself. Do not convert a duration from the caller or from
// a response, which is real time already, or a timeout, because requests do not get faster.
type Clock struct{ source ClockSource }

// ClockSource is implemented by the simulator, and for the clients of a [Server].
type ClockSource interface {
	Real(time.Duration) time.Duration
}

// Real returns the real time in which d passes in the clouds.
func (c Clock) Real(d time.Duration) time.Duration {
	if c.source == nil {
		return d
	}
	return c.source.Real(d)
}

// SimulatedTimeouts is the source for a front end whose users specify timeouts in the clouds' time.
type SimulatedTimeouts struct{ ClockSource }

// AsTimeout returns a real duration as the user would specify it in a timeout.
func (c Clock) AsTimeout(d time.Duration) time.Duration {
	if _, simulated := c.source.(SimulatedTimeouts); !simulated {
		return d
	}
	return time.Duration(float64(d) * float64(time.Hour) / float64(c.Real(time.Hour))).Round(time.Second)
}

// WithClock returns options for clients whose pauses follow the source.
func WithClock(options policy.ClientOptions, source ClockSource) policy.ClientOptions {
	if source.Real(time.Hour) == time.Hour {
		return options
	}
	options.Retry.RetryDelay = Clock{source}.retryDelay(options.Retry.RetryDelay)
	return Clock{source}.AddTo(options)
}

// AddTo returns options in which [ClockOf] finds c. The zero Clock changes nothing.
func (c Clock) AddTo(options policy.ClientOptions) policy.ClientOptions {
	if c.source != nil {
		options.PerCallPolicies = slices.Concat([]policy.Policy{clockPolicy(c)}, options.PerCallPolicies)
	}
	return options
}

// ClockOf returns the clock that [WithClock] has stored in the options, or the zero Clock.
func ClockOf(options policy.ClientOptions) Clock {
	for _, p := range options.PerCallPolicies {
		if clock, ok := p.(clockPolicy); ok {
			return Clock(clock)
		}
	}
	return Clock{}
}

// clockPolicy carries a Clock in azcore's options, which have no field for it. Unlike a transport, a
// policy stays in place when a test wraps the transport.
type clockPolicy Clock

// Do implements policy.Policy.
func (clockPolicy) Do(req *policy.Request) (*http.Response, error) { return req.Next() }

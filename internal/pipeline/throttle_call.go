package pipeline

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// StateThrottled is the state of the progress event for a [Pause].
const StateThrottled = "throttled"

// Pause is a wait that a cloud has requested with a 429 response.
type Pause struct {
	// Subscription is the ID of the throttled Azure subscription, or "" for TiDB Cloud.
	Subscription string
	// Length is in the cloud's time. See [RequestedPause].
	Length time.Duration
}

// String describes the pause for a progress message.
func (p Pause) String() string {
	if p.Subscription == "" {
		return fmt.Sprintf("TiDB Cloud is throttling requests and asks to wait %v", p.Length)
	}
	return fmt.Sprintf("Azure is throttling subscription %s and asks to wait %v", p.Subscription, p.Length)
}

// call is what the requests of one call share.
type call struct {
	report    func(Pause)
	requested *pauses
	reported  *pauses
	delays    *delays
}

type (
	callKey  struct{}
	yieldKey struct{}
)

// WatchPauses returns the context for a call that sends several requests. After Azure has throttled one of
// them, the others are withheld too, even if the call does not wait. Each pause is reported once.
//
// A nested call shares the pauses of the outer call, and reports them in its place.
func WatchPauses(ctx context.Context, report func(Pause)) context.Context {
	c := callOf(ctx)
	if c.report == nil {
		c = call{requested: new(pauses), reported: new(pauses), delays: new(delays)}
	}
	c.report = report
	return context.WithValue(ctx, callKey{}, c)
}

func callOf(ctx context.Context) call {
	c, _ := ctx.Value(callKey{}).(call)
	return c
}

// reportPause reports a pause that lasts for the given real time, unless it is routine or already reported.
func reportPause(ctx context.Context, p Pause, wait time.Duration) {
	c := callOf(ctx)
	if c.report == nil || p.Length <= routinePause {
		return
	}
	if began := c.reported.extend(p.Subscription, activePause{until: time.Now().Add(wait)}); began {
		c.report(p)
	}
}

// CheckPause returns an error that matches [ErrCannotWait] if Azure has throttled a request of the call to a
// subscription, and the pause ends after the deadline. It serves blocking calls that take non-blocking steps.
func CheckPause(ctx context.Context, subscription string) error {
	pause := callOf(ctx).requested.get(strings.ToLower(subscription))
	left := time.Until(pause.until)
	if left <= 0 {
		return nil
	}
	requested := pause.inCloudTime(left)
	err := checkDeadline(ctx, requested, left)
	if err != nil && requested <= MaxWait {
		return timeOut(ctx, err)
	}
	return err
}

// YieldPauses returns the context for a blocking call that does its own waiting for a throttled subscription.
// A request then returns the 429 at once, with [ErrCannotWait] if the pause ends after the deadline.
// YieldPauses has no effect on a context from [Once], whose call does not block.
func YieldPauses(ctx context.Context) context.Context {
	if IsOnce(ctx) {
		return ctx
	}
	return context.WithValue(ctx, yieldKey{}, true)
}

func yieldsPauses(ctx context.Context) bool { return ctx.Value(yieldKey{}) != nil }

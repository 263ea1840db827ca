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

// reportPause reports a pause that lasts for the given real time, unless it is routine or already reported.
func reportPause(ctx context.Context, p Pause, wait time.Duration) {
	c := CallOf(ctx)
	if c.OnPause == nil || p.Length <= routinePause {
		return
	}
	if began := c.history.reported.extend(p.Subscription, activePause{until: time.Now().Add(wait)}); began {
		c.OnPause(p)
	}
}

// CheckPause returns an error that matches [ErrCannotWait] if Azure has throttled a request of the call to a
// subscription, and the pause ends after the deadline. It serves blocking calls that take non-blocking steps.
func CheckPause(ctx context.Context, subscription string) error {
	pause := CallOf(ctx).history.requested.get(strings.ToLower(subscription))
	left := time.Until(pause.until)
	if left <= 0 {
		return nil
	}
	requested := pause.inCloudTime(left)
	err := checkDeadline(ctx, requested, left)
	if err != nil && requested <= MaxWait {
		return TimeOut(ctx, err)
	}
	return err
}

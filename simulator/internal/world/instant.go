package world

import (
	"fmt"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/backdoor"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// InstantArguments are the arguments of SetInstant.
type InstantArguments struct {
	Instant bool `json:"instant"`
}

// setInstant changes the durations of future work. It is a recorded command, because a replay must
// use the old durations up to this point and the new durations after it.
func (s *State) setInstant(now time.Time, a InstantArguments) error {
	current := &s.kernel.Durations
	next := kernel.NoDurations()
	next.TokenLifetime = current.TokenLifetime
	if (*current == next) == a.Instant {
		return backdoor.Conflict(fmt.Sprintf("instant is already %t", a.Instant), "")
	}
	if a.Instant {
		s.backDoor.skipTo = s.endOfWork(now)
		s.ExtendTokens(now, s.backDoor.skipTo.Sub(now))
	} else {
		next = kernel.DefaultDurations()
		next.TokenLifetime = current.TokenLifetime
	}
	*current = next
	return nil
}

// Instant reports whether operations take no time.
func (s *State) Instant() bool { return s.kernel.Durations.AllInstant() }

// endOfWork returns when the steps in progress are complete. It ignores timers, such as the end of
// a read lag or the automatic resumption of a cluster.
func (s *State) endOfWork(now time.Time) time.Time {
	end := now
	horizon := now.Add(s.kernel.Durations.Longest())
	for _, e := range s.kernel.Queue {
		isTimer := e.Quiet || e == s.backDoor.lagEnds || e == s.backDoor.roomEnds || e.At.After(horizon)
		if !isTimer && e.At.After(end) {
			end = e.At
		}
	}
	return end
}

// instantStep is how far the clock moves to complete work that NoDurations has scheduled. It
// covers long chains of operations that take a nanosecond each.
const instantStep = time.Microsecond

// InstantSkip returns how far the clock must move to complete work that should take no time. It
// returns 0 if there is no such work.
func (s *State) InstantSkip(now time.Time) time.Duration {
	if now.Before(s.backDoor.skipTo) {
		return s.backDoor.skipTo.Sub(now)
	}
	if s.DueBy(now.Add(instantStep)) && s.kernel.Durations.AnyInstant() {
		return instantStep
	}
	return 0
}

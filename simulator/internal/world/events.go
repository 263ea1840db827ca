package world

import (
	"fmt"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// InternalError is the resource of a change that reports a panic in an event.
const InternalError = "internal error"

// DueBy reports whether an event is due at or before t.
func (s *State) DueBy(t time.Time) bool {
	return len(s.kernel.Queue) > 0 && !s.kernel.Queue[0].At.After(t)
}

// runEvents runs the events that are due. An event that panics is logged and abandoned, because
// the request that happens to run it is not its cause. A replay abandons it at the same point.
func (s *State) runEvents(now time.Time) {
	for s.DueBy(now) {
		s.runEventsUntilPanic(now)
	}
}

func (s *State) runEventsUntilPanic(now time.Time) {
	defer func() {
		if p := recover(); p != nil {
			s.kernel.Changed(now, kernel.None, InternalError, "", fmt.Sprint(p))
		}
	}()
	s.kernel.Settle(now)
}

// DueChanges returns the changes by the events that ran at the start of the last Step.
func (s *State) DueChanges() []kernel.Change {
	return s.kernel.Changes[:min(s.due, len(s.kernel.Changes))]
}

package simulator

import (
	"context"
	"time"
)

// delay waits until the response to a request that met a FaultKindDelayReply is due.
func (s *Simulator) delay(ctx context.Context, a answered) error {
	err := s.clock.waitUntil(ctx, func() time.Time { return later(later(a.at, s.latency), a.met.delayOf(a.at)) })
	s.mu.Lock()
	defer s.mu.Unlock()
	if e := s.journal.find(a.number); e != nil {
		e.setTook(a.met.delayOf(a.at))
	}
	return err
}

// delayOf returns how long the fault delays a request that arrived at this time. Removing the fault ends
// the delay, which would otherwise never end on a stopped clock.
func (f *fault) delayOf(arrived time.Time) time.Duration {
	if removed := f.removed.Load(); removed != nil {
		return min(f.Delay, removed.Sub(arrived))
	}
	return f.Delay
}

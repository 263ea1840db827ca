package simulator

import "time"

// currentTime returns the time for the next request or command. A clock that stands still would
// never complete work that takes a nanosecond, so the clock is moved past such work. The caller
// holds the lock.
func (s *Simulator) currentTime() time.Time {
	now := s.clock.now()
	for now.Before(endOfTime) {
		skip := s.state.InstantSkip(now)
		if skip == 0 {
			break
		}
		s.clock.advance(skip)
		now = s.clock.now()
		s.settle(now)
	}
	return now
}

package cli

import (
	"math/rand/v2"
	"runtime"
	"sync/atomic"
)

// shuffledPlays is how often a case with overlapping requests is played if all cases run.
const shuffledPlays = 4

// shuffler lets concurrent requests overtake each other, as they do on a network. Without it, the simulator
// usually responds before the next goroutine starts, so repeating a case shows only one order.
type shuffler struct {
	enabled    bool
	inFlight   atomic.Int32
	overlapped atomic.Bool // two requests have been in flight at the same time
}

// begin holds a request back while other goroutines run. Call end when the request has its response.
func (s *shuffler) begin() (end func()) {
	if !s.enabled {
		return func() {}
	}
	if s.inFlight.Add(1) > 1 {
		s.overlapped.Store(true)
	}
	// A seed would not make the order repeatable, because the scheduler chooses which goroutine runs next.
	for range 1 << rand.IntN(6) {
		runtime.Gosched()
	}
	return func() { s.inFlight.Add(-1) }
}

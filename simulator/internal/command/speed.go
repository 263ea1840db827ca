package command

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// timing contains the settings that follow from -latency, or from the speed of a reset.
type timing struct {
	clock     simulator.Clock
	durations simulator.Durations
	rateLimit int // the default of -rate-limit
	paused    bool
}

// stopped returns realistic durations on t's clock, paused. A rate limit would never reset there.
func (t timing) stopped() timing { return timing{clock: t.clock, rateLimit: -1, paused: true} }

// applyTo gives the timing's durations to a simulator that was loaded or created with other durations.
func (t timing) applyTo(sim *simulator.Simulator) {
	// The command fails only if there is nothing to change.
	_, _ = sim.Apply("SetInstant", fmt.Appendf(nil, `{"instant":%t}`, t.durations == simulator.NoDurations()))
}

// restoreSpeed returns to -latency after the request that resumes a clock that a reset has stopped.
func (w *world) restoreSpeed(next http.Handler) http.Handler {
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(rw, r)
		if current := w.current.Load(); r.URL.Path == "/_sim/commands/Resume" && current.startedPaused && !current.sim.Clock().Paused {
			w.config.speed.applyTo(current.sim)
		}
	})
}

func parseSpeed(text string) (timing, error) {
	switch text = strings.ToLower(strings.TrimSpace(text)); text {
	case "instant":
		// The clock runs in real time, so the limit would stall a test suite for up to a minute.
		return timing{clock: simulator.Speed(1), durations: simulator.NoDurations(), rateLimit: -1}, nil
	case "realistic":
		return timing{}, nil
	}
	if factor, err := strconv.ParseFloat(text, 64); err == nil && factor > 0 && factor <= 1e6 {
		return timing{clock: simulator.Speed(factor)}, nil
	}
	return timing{}, errors.New("use instant, realistic, or a speed greater than 0 and at most 1000000")
}

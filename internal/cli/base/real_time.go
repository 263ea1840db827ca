package base

import "time"

// RealTime returns the real time of a duration that the user has specified. Only the built-in simulator
// counts such a duration in simulated time. For the command's own pauses, use Session.Real.
func (a *App) RealTime(d time.Duration) time.Duration {
	if a.simulator.on {
		return a.clock.Real(d)
	}
	return d
}

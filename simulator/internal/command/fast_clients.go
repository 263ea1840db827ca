package command

import (
	"net/http"
	"strconv"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const (
	// followVariable contains the server's URL. Its name is not that of a flag's variable, so the next server
	// in the same shell does not inherit -fast-clients.
	followVariable = "PRIVATELINKSIM_FOLLOW"
	// speedHeader contains the server's URL, a space and the speed at which clients wait.
	speedHeader = "Simulator-Speed"

	// defaultSpeed is the default of -latency.
	defaultSpeed = 60
	// A client retries a failure for two minutes on its clock. To leave time for several requests, two minutes
	// must last at least 200 ms, and at least four times -response-latency.
	maxClientSpeed  = 600
	maxResponseTime = 30 * time.Second
)

// running returns the timing that the server uses for t. With -fast-clients, instant runs the clock at the
// default speed. Clients could not shorten their waits otherwise, because read lag and outages would outlast them.
func (c config) running(t timing) timing {
	if c.fastClients && t.durations == simulator.NoDurations() {
		t.clock = simulator.Speed(defaultSpeed)
	}
	return t
}

// clientSpeed returns the speed at which clients wait. A paused clock keeps its speed, as it does for clients
// in the same process.
func (w *world) clientSpeed() float64 {
	speed := min(float64(time.Hour)/float64(w.current.Load().sim.Real(time.Hour)), maxClientSpeed)
	if latency := w.config.responseLatency; latency > 0 {
		speed = min(speed, max(float64(maxResponseTime)/float64(latency), 1))
	}
	return speed
}

// announceSpeed implements -fast-clients. Clients that have seen a response without the header wait in real
// time, so it must wrap every other handler.
func (w *world) announceSpeed(url string, next http.Handler) http.Handler {
	if !w.config.fastClients {
		return next
	}
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		rw.Header().Set(speedHeader, url+" "+strconv.FormatFloat(w.clientSpeed(), 'g', 6, 64))
		next.ServeHTTP(rw, r)
	})
}

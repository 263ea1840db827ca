package servertest

import (
	"context"
	"net/http"
	"testing"
	"time"

	"go.temporal.io/sdk/worker"

	"github.com/tidb-azure/tidbprivatelink/temporal"
)

func retrying(s temporal.Status) bool { return s.Retries > 0 }

// While a step waits for a retry, Set cancels its removal and Release cancels its spec.
func TestCallsCancelARetriedStep(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	stop := w.hereOn(queue, worker.DeploymentOptions{})
	specs := w.specs(1, 2)
	w.must(w.fleets.Set(ctx, key, specs[0]))
	w.until(ctx, ready(1))
	for _, calls := range [][2]func() error{
		{func() error { return w.fleets.Remove(ctx, key, specs[0].ID()) }, func() error { return w.fleets.Set(ctx, key, specs[0]) }},
		{func() error { return w.fleets.Set(ctx, key, specs[1]) }, func() error { return w.fleets.Release(ctx, key, specs[1].ID()) }},
	} {
		stop() // the worker has cached its client
		w.sealed.Store(true)
		stop = w.hereOn(queue, worker.DeploymentOptions{})
		w.must(calls[0]())
		w.until(ctx, retrying)
		w.must(calls[1]())
		w.sealed.Store(false)
		w.until(ctx, ready(1))
		w.check(1)
	}
	for _, request := range w.sim.Journal().Requests() {
		if request.Method == http.MethodDelete {
			t.Errorf("the fleet sent %+v", request)
		}
	}
}

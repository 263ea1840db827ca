package servertest

import (
	"context"
	"net/http"
	"testing"
	"time"

	"go.temporal.io/sdk/worker"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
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

// A workflow that is canceled during the last step of a run ends, and Set restarts it with its members.
func TestCancelDuringTheLastStepOfARun(t *testing.T) {
	t.Parallel()
	config := quick()
	config.HeartbeatTimeout = 5 * time.Minute // Resolve blocks the step
	w := newWorld(t, config, "--dynamic-config-value", "limit.historyCount.suggestContinueAsNew=25")
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	clouds, err := endpointtest.New(&endpointtest.Options{World: w.sim, EndpointOptions: endpoint.ClientOptions{PollFrequency: 30 * time.Second / speed}})
	w.must(err)
	running, begin := context.WithCancel(ctx)
	blocked, proceed := context.WithCancel(ctx)
	w.resolving(w.temporal, func(context.Context, string) (*endpoint.Client, error) {
		begin()
		<-blocked.Done()
		return clouds.Client, nil
	})
	specs := w.specs(1, 2)
	w.must(w.fleets.Set(ctx, key, specs[0]))
	<-running.Done()
	for range 4 { // each call adds five events
		w.must(w.fleets.Set(ctx, key, specs[1]))
	}
	w.must(w.temporal.CancelWorkflow(ctx, temporal.WorkflowID(key), ""))
	proceed()
	if status := w.until(ctx, func(s temporal.Status) bool { return s.Ended != "" || s.Steps > 1 }); status.Ended != "Canceled" {
		t.Fatalf("got the status %v, want a canceled workflow", status)
	}

	w.must(w.fleets.Set(ctx, key))
	w.until(ctx, ready(2))
	w.has(ctx, key, "tidb-0", "tidb-1")
	w.check(2)
}

package servertest

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.temporal.io/api/workflowservice/v1"
	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/worker"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// resolving starts a worker with a custom Resolve and returns a function that stops it.
func (w *world) resolving(connection client.Client, resolve temporal.Resolve) (stop func()) {
	w.t.Helper()
	work := newWorker(connection, queue, worker.Options{})
	temporal.Register(work, resolve)
	w.must(work.Start())
	stop = sync.OnceFunc(work.Stop)
	w.t.Cleanup(stop)
	return stop
}

// eventually polls until check returns nil.
func (w *world) eventually(ctx context.Context, check func() error) {
	w.t.Helper()
	for err := check(); err != nil; err = check() {
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			w.t.Fatal(err)
		}
	}
}

// alerts waits until the error of checkFleet contains want, or until it is nil if want is "".
func (w *world) alerts(ctx context.Context, key, want string) {
	w.t.Helper()
	w.eventually(ctx, func() error {
		err := checkFleet(ctx, w.fleets, key, 0)
		if want == "" {
			return err
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			return errors.Join(errors.New("checkFleet does not report "+want), err)
		}
		return nil
	})
}

// matches waits until a search returns n runs.
func (w *world) matches(ctx context.Context, query string, n int) {
	w.t.Helper()
	w.eventually(ctx, func() error {
		list, err := w.temporal.ListWorkflow(ctx, &workflowservice.ListWorkflowExecutionsRequest{Query: query})
		if err == nil && len(list.GetExecutions()) != n {
			err = errors.New(query + " returns " + list.String())
		}
		return err
	})
}

// Each alert fires and clears. TestThrottledFleet and TestRecoverStuckWorkflow cover throttling
// and stuck workflows.
func TestAlerts(t *testing.T) {
	t.Parallel()
	config := quick()
	config.SearchAttributes = true
	w := newWorld(t, config, "--search-attribute", "FleetReady=Int", "--search-attribute", "FleetWorking=Int", "--search-attribute", "FleetFailed=Int")
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	clouds, err := endpointtest.New(&endpointtest.Options{World: w.sim, EndpointOptions: endpoint.ClientOptions{PollFrequency: 30 * time.Second / speed}})
	w.must(err)
	var unsealed atomic.Bool
	stop := w.resolving(w.temporal, func(_ context.Context, key string) (*endpoint.Client, error) {
		if key == "slow" {
			<-ctx.Done()
		}
		if key == "slow" || !unsealed.Load() {
			return nil, errors.New("the vault is sealed")
		}
		return clouds.Client, nil
	})
	specs := w.specs(1, 3)

	// Steps fail, for one key because its Resolve hangs. That key does not block the other.
	w.must(w.fleets.Set(ctx, "slow", specs[2]))
	w.must(w.fleets.Set(ctx, key, specs[0]))
	w.alerts(ctx, key, "the vault is sealed")
	unsealed.Store(true)
	w.alerts(ctx, "slow", "Resolve has not returned")
	w.terminate(ctx, "slow")
	w.until(ctx, ready(1))
	w.alerts(ctx, key, "")

	// An endpoint fails. The closed run keeps its search attributes, but does not match.
	specs[1].NodeGroup.Cluster = "404"
	w.must(w.fleets.Set(ctx, key, specs[1]))
	w.alerts(ctx, key, "1 failed")
	w.matches(ctx, failedQuery, 1)
	w.terminate(ctx, key)
	w.must(w.fleets.Set(ctx, key))
	w.matches(ctx, "FleetFailed > 0", 2)
	w.must(w.fleets.Release(ctx, key, specs[1].EndpointID))
	w.matches(ctx, failedQuery, 0)
	w.matches(ctx, "FleetFailed > 0", 1)
	w.alerts(ctx, key, "")

	// No worker is running.
	cancel()
	stop()
	ctx, cancel = context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	w.explains(ctx, "worker", func(ctx context.Context) error { return checkFleet(ctx, w.fleets, key, 0) })
}

func TestManualShowsTheTestedQueries(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/fleets/temporal-operations.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, query := range []string{stuckQuery, failedQuery} {
		if !strings.Contains(string(page), query) {
			t.Errorf("the manual does not show %s", query)
		}
	}
}

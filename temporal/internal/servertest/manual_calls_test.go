package servertest

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/converter"
	"go.temporal.io/sdk/worker"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// startByHand starts the workflow of a key without the Client.
func (w *world) startByHand(ctx context.Context, connection client.Client, key string, input any) {
	w.t.Helper()
	_, err := connection.ExecuteWorkflow(ctx, client.StartWorkflowOptions{ID: temporal.WorkflowID(key), TaskQueue: queue}, temporal.WorkflowName, input)
	w.must(err)
}

// A run that was started by hand does not hide the fleet if the client has to ask a worker for the state.
func TestRestartAfterAManualStartWithACodec(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	connection := w.useCodec(converter.NewZlibCodec(converter.ZlibCodecOptions{AlwaysEncode: true}))
	w.must(w.fleets.Set(ctx, key, w.specs(1, 1)...))
	w.until(ctx, ready(1))
	w.terminate(ctx, key)

	w.startByHand(ctx, connection, key, temporal.Input{Config: temporal.Config{Key: key}})
	w.until(ctx, ready(0))
	w.terminate(ctx, key)
	w.matches(ctx, "ExecutionStatus = 'Terminated'", 2)
	w.must(w.restartAndResume(ctx, key))
	w.has(ctx, key, "tidb-0")
}

// A run that was started by hand does not hide the fleet, whichever characters its key has.
func TestRestartAfterAManualStartWithAnUnusualKey(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	w.sealed.Store(true) // the specs stay pending
	w.here()
	specs := w.specs(1, 1)
	for i, key := range []string{"production", "team's", `corp\production`} {
		w.must(w.fleets.Set(ctx, key, specs...))
		w.terminate(ctx, key)
		w.startByHand(ctx, w.temporal, key, temporal.Input{Config: temporal.Config{Key: key}})
		w.terminate(ctx, key)
		w.matches(ctx, "ExecutionStatus = 'Terminated'", 2*(i+1))
		w.must(w.restartAndResume(ctx, key))
		w.has(ctx, key, "tidb-0")
	}
}

// An operator ends a step that keeps failing by completing its activity with an empty result. The
// workflow keeps its fleet.
func TestStepThatIsCompletedByHandKeepsTheFleet(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	stop := w.hereOn(queue, worker.DeploymentOptions{})
	w.must(w.fleets.Set(ctx, key, w.specs(1, 1)...))
	w.until(ctx, ready(1))
	stop()
	w.sealed.Store(true)
	stop = w.hereOn(queue, worker.DeploymentOptions{})
	w.must(w.fleets.LookNow(ctx, key))
	w.until(ctx, retrying)

	run, err := w.temporal.DescribeWorkflow(ctx, temporal.WorkflowID(key), "")
	w.must(err)
	w.run(ctx, []string{
		"temporal", "activity", "complete", "--workflow-id", temporal.WorkflowID(key),
		"--activity-id", run.RawResponse.GetPendingActivities()[0].GetActivityId(), "--result", "{}",
	})
	w.sealed.Store(false)
	w.alerts(ctx, key, "")
	w.has(ctx, key, "tidb-0")

	stop()
	w.terminate(ctx, key)
	w.has(ctx, key, "tidb-0") // read from the history, without a worker
}

// A restart would carry out the pending removals that the rejected Set was meant to cancel.
func TestRejectedSetDoesNotRestartTheWorkflow(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	w.here()
	w.must(w.fleets.Set(ctx, key))
	w.terminate(ctx, key)
	if err := w.fleets.Set(ctx, key, endpoint.Spec{}); !errors.Is(err, endpoint.ErrInvalidArgument) {
		t.Errorf("got %v, want ErrInvalidArgument", err)
	}
	if status, err := w.fleets.Status(ctx, key); err != nil || status.Ended == "" {
		t.Errorf("got the status %v and %v, want a closed workflow", status, err)
	}
}

// An operator terminates a workflow to stop a mistaken removal, and restarts it with a Set that cancels
// the removal. No worker is running, so the Set times out, and then the server restarts. The new run
// must not delete the endpoint that the call which started it asked to keep.
func TestRestartThatTimesOutStillCancelsTheRemoval(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	stop := w.hereOn(queue, worker.DeploymentOptions{})
	spec := w.specs(1, 1)[0]
	w.must(w.fleets.Set(ctx, key, spec))
	w.until(ctx, ready(1))
	stop()
	w.sealed.Store(true) // the removal stays pending
	stop = w.hereOn(queue, worker.DeploymentOptions{})
	w.must(w.fleets.Remove(ctx, key, spec.ID()))
	steps := w.until(ctx, retrying).Steps
	w.terminate(ctx, key)
	stop()
	w.sealed.Store(false)

	w.leaveWaiting(ctx, "waiting for a worker", spec)
	w.server.stop()
	w.server = startServer(t, w.file, w.server.address)
	w.here()
	w.until(ctx, func(s temporal.Status) bool { return s.Steps > steps })
	for _, request := range w.sim.Journal().Requests() {
		if request.Method == http.MethodDelete {
			t.Errorf("the fleet sent %s to %s, with status %d", request.Route, request.Cloud, request.Status)
		}
	}
}

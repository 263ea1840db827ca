package servertest

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	enumspb "go.temporal.io/api/enums/v1"

	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// A portal creates a client for each request. The first of its calls starts the workflow.
func TestConcurrentSets(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	w.sealed.Store(true) // the test does not have to connect the endpoints
	w.here()
	specs := w.specs(1, 100)
	problems := make([]error, len(specs))
	var calls sync.WaitGroup
	for i, spec := range specs {
		calls.Go(func() { problems[i] = temporal.NewClient(w.temporal, queue, nil).Set(ctx, key, spec) })
	}
	calls.Wait()
	w.must(errors.Join(problems...))
	w.counts(ctx, len(specs))
}

// Large calls that have timed out reach a worker together. The workflow survives them, and Members returns all
// endpoints whether it is running or closed.
func TestLargeCallsWaitForAWorker(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Minute)
	defer cancel()
	w.sealed.Store(true)
	specs := w.specs(1, 2100)
	for range 6 {
		w.leaveWaiting(ctx, "no worker is polling", specs...)
	}
	w.here()
	if status := w.until(ctx, func(s temporal.Status) bool { return s.Pending > 0 || s.Ended != "" }); status.Ended != "" {
		t.Fatal(status)
	}
	w.must(w.fleets.Set(ctx, key, specs...))
	w.counts(ctx, len(specs))
	w.terminate(ctx, key)
	w.counts(ctx, len(specs))
}

// The example's worker accepts all parts of a Set while no step can apply them, which is the slowest case to validate.
// make full runs this test with the largest fleet.
func TestExampleWorkerAcceptsAFleet(t *testing.T) {
	t.Parallel()
	const unresolved = "other" // the worker has no API key for it, so its steps fail
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Minute)
	defer cancel()
	endpoints, clusters := size(t)
	w.work()
	w.must(w.fleets.Set(ctx, unresolved, w.specs(clusters, endpoints)...))
	if status, err := w.fleets.Status(ctx, unresolved); err != nil || status.Pending != endpoints {
		t.Errorf("got %d pending changes and the error %v, want %d", status.Pending, err, endpoints)
	}
	// The client's retries can hide a failed workflow task.
	for _, event := range w.events(ctx, unresolved, "") {
		if failed := event.GetWorkflowTaskFailedEventAttributes(); failed.GetCause() == enumspb.WORKFLOW_TASK_FAILED_CAUSE_WORKFLOW_WORKER_UNHANDLED_FAILURE {
			t.Fatalf("a workflow task failed: %s", failed.GetFailure().GetMessage())
		}
	}
}

// counts checks how many members the fleet has.
func (w *world) counts(ctx context.Context, want int) {
	w.t.Helper()
	if members, err := w.fleets.Members(ctx, key, nil); err != nil || len(members) != want {
		w.t.Errorf("got %d members and the error %v, want %d", len(members), err, want)
	}
}

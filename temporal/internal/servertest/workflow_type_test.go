package servertest

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/worker"
	"go.temporal.io/sdk/workflow"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// Workflow is an application's workflow. It has the name that Temporal's samples use.
func Workflow(workflow.Context) (string, error) { return "the application's workflow", nil }

// fleetParent starts a fleet with the function, and returns the child's ID.
func fleetParent(ctx workflow.Context) (string, error) {
	var child workflow.Execution
	future := workflow.ExecuteChildWorkflow(ctx, temporal.Workflow, temporal.Input{Config: temporal.Config{Key: "child"}})
	err := future.GetChildWorkflowExecution().Get(ctx, &child)
	return child.ID, err
}

// workerWith starts a worker that registers an application's workflow first, and returns the result of one run of it.
func (w *world) workerWith(ctx context.Context, function any) (result string, stop func()) {
	w.t.Helper()
	clouds, err := endpointtest.New(&endpointtest.Options{World: w.sim})
	w.must(err)
	work := newWorker(w.temporal, queue, worker.Options{})
	work.RegisterWorkflow(function)
	temporal.Register(work, func(context.Context, string) (*endpoint.Client, error) { return clouds.Client, nil })
	w.must(work.Start())
	stop = sync.OnceFunc(work.Stop)
	w.t.Cleanup(stop)
	run, err := w.temporal.ExecuteWorkflow(ctx, client.StartWorkflowOptions{TaskQueue: queue}, function)
	w.must(err)
	w.must(run.Get(ctx, &result))
	return result, stop
}

// typeOf returns the type of a workflow's current run.
func (w *world) typeOf(ctx context.Context, id string) string {
	w.t.Helper()
	described, err := w.temporal.DescribeWorkflow(ctx, id, "")
	w.must(err)
	return described.WorkflowType.Name
}

// A run of the last release resumes after an upgrade, and again after a rollback.
func TestStoredRunsKeepTheirType(t *testing.T) {
	skipWithoutServer(t)
	t.Parallel()
	program := buildRelease(t, lastRelease(t))
	for name, test := range map[string]struct {
		fleetType   string
		application any
	}{
		"started by name":            {temporal.WorkflowName, fleetParent},
		"started with the function":  {"Workflow", fleetParent},
		"beside an application type": {temporal.WorkflowName, Workflow},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, quick())
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
			defer cancel()
			specs, old := w.specs(1, 3), w.workWith(program)
			options := client.StartWorkflowOptions{ID: temporal.WorkflowID(key), TaskQueue: queue}
			config := quick()
			config.Key = key
			_, err := w.temporal.ExecuteWorkflow(ctx, options, test.fleetType, temporal.Input{Config: config})
			w.must(err)
			add := func(i int) {
				w.must(w.fleets.Set(ctx, key, specs[i]))
				w.until(ctx, ready(i+1))
			}
			add(0)

			w.kill(old)
			_, stop := w.workerWith(ctx, test.application)
			add(1)

			stop()
			w.workWith(program)
			add(2)
			w.check(3)
			if got := w.typeOf(ctx, options.ID); got != test.fleetType {
				t.Errorf("the run has the type %q, want %q", got, test.fleetType)
			}
		})
	}
}

// The histories of stored parents have this type, so they would not replay with another.
func TestChildThatIsStartedWithTheFunction(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	child, _ := w.workerWith(ctx, fleetParent)
	if got := w.typeOf(ctx, child); got != temporal.WorkflowName {
		t.Errorf("the child has the type %q, want %q", got, temporal.WorkflowName)
	}
}

func TestRegisterKeepsTheApplicationsWorkflow(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	if got, _ := w.workerWith(ctx, Workflow); got != "the application's workflow" {
		t.Errorf("got %q, want the result of the application's workflow", got)
	}

	late := newWorker(w.temporal, "late", worker.Options{})
	temporal.Register(late, nil)
	defer func() {
		if got, want := fmt.Sprint(recover()), `workflow name "Workflow" is already registered`; got != want {
			t.Errorf("a later registration panics with %q, want %q", got, want)
		}
	}()
	late.RegisterWorkflow(Workflow)
}

package servertest

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/interceptor"
	"go.temporal.io/sdk/worker"
	"go.temporal.io/sdk/workflow"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// newWorker returns a worker with the DeadlockDetectionTimeout that temporal.Register asks for, and a short stop timeout.
func newWorker(connection client.Client, queue string, options worker.Options) worker.Worker {
	options.WorkerStopTimeout, options.DeadlockDetectionTimeout = 10*time.Second, time.Minute
	return worker.New(connection, queue, options)
}

// sharedWorker starts a worker that has a user's interceptor, workflow and activity.
func (w *world) sharedWorker(connection client.Client) (stop func()) {
	w.t.Helper()
	clouds, err := endpointtest.New(&endpointtest.Options{World: w.sim})
	w.must(err)
	work := newWorker(connection, queue, worker.Options{Interceptors: []interceptor.WorkerInterceptor{new(userInterceptor)}})
	work.RegisterWorkflow(userWorkflow)
	work.RegisterActivity(step)
	temporal.Register(work, func(context.Context, string) (*endpoint.Client, error) { return clouds.Client, nil })
	w.must(work.Start())
	stop = sync.OnceFunc(work.Stop)
	w.t.Cleanup(stop)
	return stop
}

func step(context.Context) (string, error) { return "the user's step", nil }

func userWorkflow(ctx workflow.Context) (result string, err error) {
	err = workflow.ExecuteActivity(workflow.WithScheduleToCloseTimeout(ctx, time.Minute), step).Get(ctx, &result)
	return result, err
}

type userInterceptor struct {
	interceptor.WorkerInterceptorBase
}

func (*userInterceptor) InterceptWorkflow(_ workflow.Context, next interceptor.WorkflowInboundInterceptor) interceptor.WorkflowInboundInterceptor {
	return &userInbound{interceptor.WorkflowInboundInterceptorBase{Next: next}}
}

type userInbound struct {
	interceptor.WorkflowInboundInterceptorBase
}

// These Update IDs select what the interceptor does.
const (
	delayed            = "delayed"
	failsBeforeHandler = "fails before the handler"
	failsAfterHandler  = "fails after the handler"
)

func (i *userInbound) ExecuteUpdate(ctx workflow.Context, in *interceptor.UpdateInput) (any, error) {
	switch workflow.GetCurrentUpdateInfo(ctx).ID {
	case delayed:
		return nil, workflow.Sleep(ctx, time.Hour)
	case failsBeforeHandler:
		return nil, errors.New("not allowed")
	case failsAfterHandler:
		_, err := i.Next.ExecuteUpdate(ctx, in)
		return nil, cmp.Or(err, errors.New("the audit log is down"))
	}
	return i.Next.ExecuteUpdate(ctx, in)
}

// ExecuteWorkflow delays each Continue-As-New.
func (i *userInbound) ExecuteWorkflow(ctx workflow.Context, in *interceptor.ExecuteWorkflowInput) (any, error) {
	result, err := i.Next.ExecuteWorkflow(ctx, in)
	if workflow.IsContinueAsNewError(err) {
		err = cmp.Or(workflow.Sleep(ctx, time.Second), err)
	}
	return result, err
}

// sendAs sends an Update with an ID, and waits until it is accepted.
func (w *world) sendAs(ctx context.Context, id, name string, argument any) {
	w.t.Helper()
	_, err := w.temporal.UpdateWorkflow(ctx, client.UpdateWorkflowOptions{
		WorkflowID: temporal.WorkflowID(key), UpdateID: id, UpdateName: name, Args: []any{argument}, WaitForStage: client.WorkflowUpdateStageAccepted,
	})
	w.must(err)
}

func TestRegisterKeepsAUsersStepAndTheWorkflowAlias(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	w.sharedWorker(w.temporal)
	run, err := w.temporal.ExecuteWorkflow(ctx, client.StartWorkflowOptions{TaskQueue: queue}, userWorkflow)
	w.must(err)
	var result string
	if err := run.Get(ctx, &result); err != nil || result != "the user's step" {
		t.Errorf("got %q and %v, want the result of the user's activity", result, err)
	}

	// A start with the function temporal.Workflow records this type.
	options := client.StartWorkflowOptions{ID: temporal.WorkflowID(key), TaskQueue: queue}
	_, err = w.temporal.ExecuteWorkflow(ctx, options, "Workflow", temporal.Input{Config: temporal.Config{Key: key}})
	w.must(err)
	w.must(w.fleets.Set(ctx, key, w.specs(1, 1)...))
	w.has(ctx, key, "tidb-0")
}

func TestDelayedContinueAsNewLosesNoCall(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick(), "--dynamic-config-value", "limit.historyCount.suggestContinueAsNew=25")
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	w.sharedWorker(w.temporal)
	w.must(w.fleets.Set(ctx, key))
	w.must(w.fleets.Pause(ctx, key))
	first := w.temporal.GetWorkflow(ctx, temporal.WorkflowID(key), "").GetRunID()
	var want []string
	for _, spec := range w.specs(1, 10) {
		w.must(w.fleets.Set(ctx, key, spec))
		want = append(want, spec.EndpointID.Name)
	}
	ended := w.temporal.GetWorkflow(ctx, temporal.WorkflowID(key), first).GetWithOptions(ctx, nil, client.WorkflowRunGetOptions{DisableFollowingRuns: true})
	if !workflow.IsContinueAsNewError(ended) {
		t.Fatalf("the first run ended with %v, want Continue-As-New", ended)
	}
	w.has(ctx, key, want...)
}

// The history does not show whether the handler of a failed Update has run. Skipping this Set would delete the endpoint.
func TestRestartAppliesACallThatAnInterceptorFailed(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	w.sharedWorker(w.temporal)
	specs := w.specs(1, 1)
	w.must(w.fleets.Set(ctx, key, specs...))
	w.until(ctx, ready(1))
	w.must(w.fleets.Pause(ctx, key))
	w.must(w.fleets.Remove(ctx, key, specs[0].ID()))
	w.sendAs(ctx, failsAfterHandler, temporal.UpdateSet, specs)
	w.terminate(ctx, key)
	w.must(w.fleets.Set(ctx, key))
	w.has(ctx, key, "tidb-0")
}

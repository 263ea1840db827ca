package temporal

import (
	"cmp"
	"context"
	"testing"
	"testing/synctest"
	"time"

	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/temporal"
	"go.temporal.io/sdk/workflow"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// The wrapper keeps the run open after its function has returned, as an interceptor can.
func TestEveryUpdateAfterTheHandoverMustBeSentAgain(t *testing.T) {
	t.Parallel()
	e := play(t, time.Hour)
	e.RegisterWorkflowWithOptions(func(ctx workflow.Context, input Input) error {
		err := Workflow(ctx, input)
		return cmp.Or(workflow.Sleep(ctx, 10*time.Hour), err)
	}, workflow.RegisterOptions{Name: WorkflowName, DisableAlreadyRegisteredCheck: true})
	early := e.update(time.Second, UpdateSet, []endpoint.Spec{spec("a")})
	e.RegisterDelayedCallback(func() { e.SetContinueAsNewSuggested(true) }, time.Minute)
	ids, late := []EndpointID{spec("a").ID()}, map[string]*outcome{}
	for name, argument := range map[string]any{UpdateSet: []endpoint.Spec{spec("b")}, UpdateRemove: ids, UpdateRelease: ids, UpdateLookNow: ids, UpdatePause: true} {
		late[name] = e.update(5*time.Hour, name, argument)
	}
	e.run(100 * time.Hour)

	if err := e.GetWorkflowError(); !workflow.IsContinueAsNewError(err) || *early != (outcome{accepted: true, done: true}) {
		t.Fatalf("the run ended with %v, and the first Set with %+v", err, *early)
	}
	for name, got := range late {
		if got.accepted || !unordered(got.err) {
			t.Errorf("%s: got %+v, want a request to send it again", name, *got)
		}
	}
}

// handingOver is a Temporal server on which another client starts the workflow first. That run is about to end.
type handingOver struct {
	overloaded
	accepted int
}

func (s *handingOver) UpdateWithStartWorkflow(context.Context, client.UpdateWithStartWorkflowOptions) (client.WorkflowUpdateHandle, error) {
	s.noRun = false
	return nil, temporal.NewApplicationError("send the Update again", errorTypeUnordered)
}

func (s *handingOver) UpdateWorkflow(ctx context.Context, options client.UpdateWorkflowOptions) (client.WorkflowUpdateHandle, error) {
	if !s.noRun {
		s.accepted++
	}
	return s.overloaded.UpdateWorkflow(ctx, options)
}

func TestStartingSetIsSentAgainAfterAHandover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := &handingOver{noRun: true}
		if err := NewClient(server, "fleets", nil).Set(t.Context(), "production", spec("a")); err != nil || server.accepted != 1 {
			t.Errorf("got %v and %d accepted calls, want no error and one call", err, server.accepted)
		}
	})
}

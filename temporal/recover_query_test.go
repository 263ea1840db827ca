package temporal

import (
	"context"
	"testing"
	"time"

	enumspb "go.temporal.io/api/enums/v1"
	historypb "go.temporal.io/api/history/v1"
	"go.temporal.io/sdk/client"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

func TestStateQueryRequiresEveryEdit(t *testing.T) {
	t.Parallel()
	e := play(t, time.Hour)
	e.update(time.Minute, UpdateSet, []endpoint.Spec{spec("a"), spec("b"), spec("c")})
	e.update(2*time.Minute, UpdateRemove, []EndpointID{spec("a").ID()})
	e.update(3*time.Minute, UpdateRelease, []EndpointID{spec("b").ID()})
	e.update(4*time.Minute, UpdateLookNow, []EndpointID{})
	e.update(5*time.Minute, UpdatePause, true)
	e.run(time.Hour)

	for _, arguments := range [][]any{nil, {2}, {3}} { // the number is optional
		var state State
		value, err := e.QueryWorkflow(queryState, arguments...)
		if err == nil {
			err = value.Get(&state)
		}
		if err != nil || !state.Paused {
			t.Errorf("with %v: got %+v and %v, want the last state", arguments, state, err)
		}
	}
	const want = "the worker could replay only 3 of 4 changes"
	if _, err := e.QueryWorkflow(queryState, 4); err == nil || err.Error() != want {
		t.Errorf("got %v, want %q", err, want)
	}
}

// recordedRun is a Temporal server that returns one history, once.
type recordedRun struct {
	client.Client
	events []*historypb.HistoryEvent
}

func (r *recordedRun) GetWorkflowHistory(context.Context, string, string, bool, enumspb.HistoryEventFilterType) client.HistoryEventIterator {
	return r
}

func (r *recordedRun) HasNext() bool { return len(r.events) > 0 }

func (r *recordedRun) Next() (event *historypb.HistoryEvent, _ error) {
	event, r.events = r.events[0], r.events[1:]
	return event, nil
}

// The history has two Sets, two Pauses and a Remove. A workflow reset moves each request to an event that admits it.
func TestEditsAreCountedAfterAReset(t *testing.T) {
	t.Parallel()
	for _, reset := range []bool{false, true} {
		run := new(recordedRun)
		for _, event := range read(t, historyOfFour).GetEvents() {
			if accepted := event.GetWorkflowExecutionUpdateAcceptedEventAttributes(); reset && accepted != nil {
				run.events = append(run.events, &historypb.HistoryEvent{Attributes: &historypb.HistoryEvent_WorkflowExecutionUpdateAdmittedEventAttributes{
					WorkflowExecutionUpdateAdmittedEventAttributes: &historypb.WorkflowExecutionUpdateAdmittedEventAttributes{Request: accepted.AcceptedRequest},
				}})
				accepted.AcceptedRequest = nil
			}
			run.events = append(run.events, event)
		}
		if edits, err := NewClient(run, "fleets", nil).countEdits(t.Context(), "production", ""); edits != 3 || err != nil {
			t.Errorf("reset %t: got %d edits and %v, want 3", reset, edits, err)
		}
	}
}

package temporal

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	enumspb "go.temporal.io/api/enums/v1"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// queryStateOf asks a worker for the last state of a run whose history the client cannot decode.
func (c *Client) queryStateOf(ctx context.Context, key, runID string, decodeErr error) (*entity, error) {
	edits, err := c.countEdits(ctx, key, runID)
	if err != nil {
		return nil, err
	}
	arguments := map[string][]any{queryState: {edits}}
	var state State
	var status Status
	for name, result := range map[string]any{queryState: &state, QueryStatus: &status} {
		err := retry(ctx, timedOut, func() error {
			value, err := c.temporal().QueryWorkflow(ctx, WorkflowID(key), runID, name, arguments[name]...)
			if err != nil {
				return err
			}
			return value.Get(result)
		})
		if err != nil {
			return nil, &endpoint.Error{
				Op: opRecover, Resource: key, Err: errors.Join(decodeErr, err),
				Found: fmt.Sprintf("cannot decode its history (%v), and no worker returned its state (%v)", decodeErr, err),
				Remedy: "use the same release as the workers, and set ClientOptions.DataConverter to a data converter with every codec and encryption key that the run has used. " +
					"If an encryption key is lost, pass all specs to Set under a new fleet key",
			}
		}
	}
	if len(state.Fleet) == 0 && state.Changes.pending() == 0 && !state.Paused {
		return nil, nil // the run never had a state
	}
	return newEntity(Input{Config: status.Config, State: &state}), nil
}

// countEdits counts the Set, Remove and Release calls that succeeded in a run, without decoding them.
// An Update that was only accepted does not count, because an interceptor can delay or fail it.
func (c *Client) countEdits(ctx context.Context, key, runID string) (edits int, err error) {
	isEdit := map[string]bool{} // by Update ID
	events := c.temporal().GetWorkflowHistory(ctx, WorkflowID(key), runID, false, enumspb.HISTORY_EVENT_FILTER_TYPE_ALL_EVENT)
	for events.HasNext() {
		event, err := events.Next()
		if err != nil {
			return 0, err
		}
		// After a workflow reset, only the event that admitted an Update has its request.
		request := cmp.Or(event.GetWorkflowExecutionUpdateAcceptedEventAttributes().GetAcceptedRequest(), event.GetWorkflowExecutionUpdateAdmittedEventAttributes().GetRequest())
		switch request.GetInput().GetName() {
		case UpdateSet, UpdateRemove, UpdateRelease:
			isEdit[request.GetMeta().GetUpdateId()] = true
		}
		completed := event.GetWorkflowExecutionUpdateCompletedEventAttributes()
		if isEdit[completed.GetMeta().GetUpdateId()] && completed.GetOutcome().GetFailure() == nil {
			edits++
		}
	}
	return edits, nil
}

// replayed returns the result of the State Query, if the worker has replayed at least that many edits. The
// SDK runs a Query even if it could decode only part of the history.
func (e *entity) replayed(edits int) (State, error) {
	if e.edits < edits {
		return State{}, fmt.Errorf("the worker could replay only %d of %d changes", e.edits, edits)
	}
	return e.left(), nil
}

package temporal

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	enumspb "go.temporal.io/api/enums/v1"
	querypb "go.temporal.io/api/query/v1"
	"go.temporal.io/api/serviceerror"
	workflowpb "go.temporal.io/api/workflow/v1"
	"go.temporal.io/api/workflowservice/v1"
	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/converter"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// A run of any version can be closed after any event. The recovered fleet keeps four endpoints
// once the Set is accepted, and three once the Remove is accepted.
func TestRecoverAfterEveryEvent(t *testing.T) {
	t.Parallel()
	for _, path := range []string{history, historyOfOne, historyOfTwo, historyOfThree, historyOfFour} {
		reader, want, pauses := historyReader{converter: converter.GetDefaultDataConverter()}, 0, 0
		for _, event := range read(t, path).GetEvents() {
			switch event.GetWorkflowExecutionUpdateAcceptedEventAttributes().GetAcceptedRequest().GetInput().GetName() {
			case UpdateSet:
				want = 4
			case UpdateRemove:
				want = 3
			case UpdatePause:
				pauses++
			}
			if err := reader.read(event); err != nil {
				t.Fatalf("%s, event %d: %v", path, event.GetEventId(), err)
			}
			next := newEntity(Input{State: new(reader.e.left())})
			members, err := next.members(MembersFilter{})
			kept := 0
			for _, m := range members {
				if !m.Removing {
					kept++
				}
			}
			if err != nil || kept != want || next.Paused != (pauses == 1) {
				t.Fatalf("%s, event %d: %d endpoints, want %d; paused %v; %v", path, event.GetEventId(), kept, want, next.Paused, err)
			}
		}
		if status := reader.e.status(time.Time{}); status.Ready != 3 || status.Pending != 0 || status.Config.Pace != 250*time.Millisecond {
			t.Errorf("%s: %+v", path, status)
		}
	}
}

// The fleets of all frozen releases can be recovered from their histories.
func TestRecoverEarlierReleases(t *testing.T) {
	t.Parallel()
	paths, err := filepath.Glob("../internal/compat/temporal/*/histories/*")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no histories: %v", err)
	}
	for _, path := range paths {
		data, err := os.ReadFile(path)
		var text io.Reader = bytes.NewReader(data)
		if err == nil && filepath.Ext(path) == ".gz" {
			text, err = gzip.NewReader(text)
		}
		if err != nil {
			t.Fatal(err)
		}
		recorded, err := client.HistoryFromJSON(text, client.HistoryJSONOptions{})
		if err != nil {
			t.Fatal(err)
		}
		reader := historyReader{converter: converter.GetDefaultDataConverter()}
		for _, event := range recorded.GetEvents() {
			if err := reader.read(event); err != nil {
				t.Fatalf("%s, event %d: %v", path, event.GetEventId(), err)
			}
		}
		if members, err := reader.e.members(MembersFilter{}); err != nil || len(members) == 0 {
			t.Errorf("%s: %d members, %v", path, len(members), err)
		}
		// A run that continued as new recorded the state that the workflow itself computed.
		last := recorded.GetEvents()[len(recorded.GetEvents())-1].GetWorkflowExecutionContinuedAsNewEventAttributes()
		if last == nil {
			continue
		}
		var want Input
		if err := reader.converter.FromPayloads(last.GetInput(), &want); err != nil {
			t.Fatal(err)
		}
		got := reader.e.left()
		got.Last, want.State.Last = stepOutput{}, stepOutput{} // its times depend on when the result arrived
		if !reflect.DeepEqual(got, *want.State) || reader.e.wanted.withDefaults() != want.Config.withDefaults() {
			t.Errorf("%s: recovered %+v, want %+v", path, got, *want.State)
		}
	}
}

// continuing is a Temporal server whose first Query reaches a run that has just continued as new.
type continuing struct {
	failing
	rejected bool
}

func (s *continuing) QueryWorkflowWithOptions(ctx context.Context, request *client.QueryWorkflowWithOptionsRequest) (*client.QueryWorkflowWithOptionsResponse, error) {
	if s.rejected {
		return s.failing.QueryWorkflowWithOptions(ctx, request)
	}
	s.rejected = true
	return &client.QueryWorkflowWithOptionsResponse{QueryRejected: &querypb.QueryRejected{Status: enumspb.WORKFLOW_EXECUTION_STATUS_CONTINUED_AS_NEW}}, nil
}

func (*continuing) DescribeWorkflow(context.Context, string, string) (*client.WorkflowExecutionDescription, error) {
	return &client.WorkflowExecutionDescription{RawResponse: &workflowservice.DescribeWorkflowExecutionResponse{
		WorkflowExecutionInfo: &workflowpb.WorkflowExecutionInfo{Status: enumspb.WORKFLOW_EXECUTION_STATUS_RUNNING},
	}}, nil
}

// restarted is a Temporal server on which another client restarts the workflow after the first
// Update has found it closed. Starting a workflow on it panics.
type restarted struct {
	continuing
	updates int
}

type completed struct{ client.WorkflowUpdateHandle }

func (completed) Get(context.Context, any) error { return nil }

func (s *restarted) UpdateWorkflow(context.Context, client.UpdateWorkflowOptions) (client.WorkflowUpdateHandle, error) {
	if s.updates++; s.updates == 1 {
		return nil, serviceerror.NewNotFound("workflow execution already completed")
	}
	return completed{}, nil
}

// Set sends no empty state to a running workflow, which could close before the request arrives.
func TestSetJoinsAConcurrentRestart(t *testing.T) {
	t.Parallel()
	server := &restarted{}
	if err := NewClient(server, "fleets", nil).Set(t.Context(), "production", spec("a")); err != nil || server.updates != 2 {
		t.Errorf("%d Updates, %v", server.updates, err)
	}
}

func TestStatusFollowsContinueAsNew(t *testing.T) {
	t.Parallel()
	e := play(t, time.Hour)
	e.update(0, UpdateSet, []endpoint.Spec{spec("a")})
	e.run(time.Minute)
	status, err := NewClient(&continuing{environment: e}, "fleets", nil).Status(t.Context(), "production")
	if err != nil || status.Ended != "" || status.Ready != 1 {
		t.Errorf("%+v, %v", status, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := NewClient(&continuing{environment: e}, "fleets", nil).Status(ctx, "production"); !errors.Is(err, context.Canceled) {
		t.Errorf("with a canceled context: %v", err)
	}
}

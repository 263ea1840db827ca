package temporal

import (
	"bytes"
	"os"
	"testing"
	"time"

	historypb "go.temporal.io/api/history/v1"
	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/worker"
	"go.temporal.io/sdk/workflow"
)

// Histories are what a Temporal server wrote of a fleet of four: endpoints that come to be, a
// pause, looks at all and a removal; the first of a run without a version, the others of versions 1
// to 4. The last one also has a canceled step.
// The test TestHistory of internal/servertest rewrites the last one with -update. They are
// kept as they are while workflows that were begun with them may still run: a change of the
// workflow that does not replay them needs another version.
const (
	history        = "testdata/history.json"
	historyOfOne   = "testdata/history-1.json"
	historyOfTwo   = "testdata/history-2.json"
	historyOfThree = "testdata/history-3.json"
	historyOfFour  = "testdata/history-4.json"
)

// read returns a history.
func read(t *testing.T, path string) *historypb.History {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	events, err := client.HistoryFromJSON(bytes.NewReader(data), client.HistoryJSONOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if len(events.GetEvents()) < 30 {
		t.Fatalf("%d events", len(events.GetEvents()))
	}
	return events
}

func replay(t *testing.T, path string, run any) error {
	t.Helper()
	return replayer(run).ReplayWorkflowHistory(nil, read(t, path))
}

func replayer(run any) worker.WorkflowReplayer {
	replayer := worker.NewWorkflowReplayer()
	replayer.RegisterWorkflowWithOptions(run, workflow.RegisterOptions{Name: WorkflowName})
	return replayer
}

func TestReplay(t *testing.T) {
	t.Parallel()
	for _, path := range []string{history, historyOfOne, historyOfTwo, historyOfThree, historyOfFour} {
		if err := replay(t, path, Workflow); err != nil {
			t.Errorf("%s: %v", path, err)
		}
	}
}

// A workflow that does something else does not pass for this one.
func TestReplayNotices(t *testing.T) {
	t.Parallel()
	err := replay(t, history, func(ctx workflow.Context, input Input) error {
		if err := workflow.Sleep(ctx, time.Second); err != nil {
			return err
		}
		return Workflow(ctx, input)
	})
	if err == nil {
		t.Error("a workflow that sleeps first replays the history")
	}
}

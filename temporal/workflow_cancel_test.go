package temporal

import (
	"testing"
	"time"

	"go.temporal.io/sdk/temporal"
	"go.temporal.io/sdk/workflow"
)

// A canceled run ends although its history is too long and no handler is running.
func TestCanceledRunDoesNotContinueAsNew(t *testing.T) {
	t.Parallel()
	e := play(t, time.Hour)
	e.SetContinueAsNewSuggested(true)
	e.RegisterWorkflowWithOptions(func(ctx workflow.Context) error {
		ctx, cancel := workflow.WithCancel(ctx)
		cancel()
		return Workflow(ctx, Input{Config: Config{Key: "production"}})
	}, workflow.RegisterOptions{Name: "canceled"})
	e.ExecuteWorkflow("canceled")
	if err := e.GetWorkflowError(); !temporal.IsCanceledError(err) {
		t.Errorf("the workflow ended with %v, want a cancellation", err)
	}
}

// Commit 479d3110 wrote this history. Its run continued as new although it was canceled during its last step.
func TestReplayOfAnIgnoredCancellation(t *testing.T) {
	t.Parallel()
	if err := replay(t, "testdata/history-ignored-cancel.json", Workflow); err != nil {
		t.Error(err)
	}
}

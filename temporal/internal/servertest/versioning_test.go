package servertest

import (
	"context"
	"os/exec"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// TestWorkerVersioning upgrades workers as docs/fleets/temporal-operations.md describes: from unversioned
// workers to version 1, then to version 2, and back.
func TestWorkerVersioning(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	old := w.work()
	if err := w.fleets.Set(ctx, key, w.specs(1, 3)...); err != nil {
		t.Fatal(err)
	}
	steps := w.until(ctx, ready(3)).Steps
	for _, release := range []string{"1", "2", "1"} {
		next := w.work("-deployment", "fleets", "-build-id", release)
		w.makeCurrent(ctx, release)
		// On a busy machine, the old worker can still get a step after the new version has become current.
		for version := ""; version != release; {
			if err := w.fleets.LookNow(ctx, key); err != nil {
				t.Fatalf("the workflow is with version %q, want %s: %v", version, release, err)
			}
			steps = w.until(ctx, func(s temporal.Status) bool { return ready(3)(s) && s.Steps > steps }).Steps
			described, err := w.temporal.DescribeWorkflow(ctx, temporal.WorkflowID(key), "")
			if err != nil {
				t.Fatal(err)
			}
			version = described.RawResponse.GetWorkflowExecutionInfo().GetVersioningInfo().GetDeploymentVersion().GetBuildId()
		}
		w.kill(old)
		old = next
	}
}

// makeCurrent makes a release the current version, as soon as its worker has registered it.
func (w *world) makeCurrent(ctx context.Context, release string) {
	w.t.Helper()
	for {
		out, err := exec.CommandContext(ctx, "temporal", "worker", "deployment", "set-current-version", "--yes",
			"--deployment-name", "fleets", "--build-id", release, "--address", w.server.address).CombinedOutput()
		if err == nil {
			return
		}
		select {
		case <-time.After(200 * time.Millisecond):
		case <-ctx.Done():
			w.t.Fatalf("%v: %s", err, out)
		}
	}
}

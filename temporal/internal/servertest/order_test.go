package servertest

import (
	"context"
	"errors"
	"testing"
	"time"

	"go.temporal.io/sdk/worker"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// A run has started, but no worker is running. One call times out, and another call is waiting when a
// worker starts. The later call must override the earlier one.
func TestLaterCallOverridesOneThatTimedOut(t *testing.T) {
	skipWithoutServer(t)
	t.Parallel()
	for _, c := range []struct {
		earlier, later     string
		members, endpoints int
	}{
		{"Remove", "Set", 1, 1},
		{"Release", "Set", 1, 1},
		{"Remove", "Release", 0, 1},
		{"Resume", "Remove", 0, 0},
		{"Set", "Release", 0, 1},
		{"Set", "Remove", 0, 0},
	} {
		t.Run(c.earlier+" then "+c.later, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, quick())
			ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
			defer cancel()
			spec := w.specs(1, 1)[0]
			calls := map[string]func(context.Context) error{
				"Set":     func(ctx context.Context) error { return w.fleets.Set(ctx, key, spec) },
				"Remove":  func(ctx context.Context) error { return w.fleets.Remove(ctx, key, spec.ID()) },
				"Resume":  func(ctx context.Context) error { return w.fleets.Resume(ctx, key) },
				"Release": func(ctx context.Context) error { return w.fleets.Release(ctx, key, spec.ID()) },
			}
			timesOut := func(call func(context.Context) error) {
				t.Helper()
				short, cancel := context.WithTimeout(ctx, time.Second)
				defer cancel()
				if call(short) == nil {
					t.Fatal("the call succeeded without a worker")
				}
			}
			stop := w.hereOn(queue, worker.DeploymentOptions{})
			w.must(calls["Set"](ctx))
			w.until(ctx, ready(1))
			stop()
			w.terminate(ctx, key)
			for running := false; !running; {
				timesOut(func(ctx context.Context) error { return w.fleets.Set(ctx, key) })
				run, err := w.temporal.DescribeWorkflow(ctx, temporal.WorkflowID(key), "")
				w.must(err)
				running = run.WorkflowCloseTime == nil
			}

			timesOut(calls[c.earlier])
			later := make(chan error, 1)
			go func() { later <- calls[c.later](ctx) }()
			timesOut(calls["Resume"]) // the later call is waiting too
			w.here()
			err := <-later
			if c.earlier == "Set" && errors.Is(err, endpoint.ErrConflict) {
				err = calls[c.later](ctx) // the workflow cannot tell which call came first
			}
			w.must(err)

			if status := w.until(ctx, func(s temporal.Status) bool { return s.Pending == 0 && s.Working == 0 }); status.Ready != c.members {
				t.Errorf("got status %+v, want %d ready", status, c.members)
			}
			w.check(c.endpoints)
		})
	}
}

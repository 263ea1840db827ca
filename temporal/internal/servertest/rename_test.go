package servertest

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"go.temporal.io/api/serviceerror"

	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// A rename waits for pending removals and writes nothing to either cloud. Renaming the fleet back
// does not re-create an endpoint that was removed in between.
func TestRename(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	w.here()
	specs := w.specs(1, 4)
	w.must(w.fleets.Set(ctx, "old", specs...))
	w.untilOf(ctx, "old", ready(4))
	w.must(w.fleets.Pause(ctx, "old"))
	w.must(w.fleets.Remove(ctx, "old", specs[0].EndpointID))
	if err := moveFleet(ctx, w.fleets, "old", "new"); err == nil || !strings.Contains(err.Error(), "tidb-0 is being removed") {
		t.Fatalf("with a pending removal: %v", err)
	}
	w.must(w.fleets.Resume(ctx, "old"))
	w.untilOf(ctx, "old", ready(3))

	rename := func(from, to string, n int) {
		t.Helper()
		before := w.writes()
		w.must(moveFleet(ctx, w.fleets, from, to))
		w.untilOf(ctx, from, ready(0))
		w.untilOf(ctx, to, ready(n))
		w.terminate(ctx, from)
		if w.check(n); w.writes() != before {
			t.Errorf("%d writes", w.writes()-before)
		}
	}
	rename("old", "new", 3)
	w.must(w.fleets.Remove(ctx, "new", specs[1].EndpointID))
	w.untilOf(ctx, "new", ready(2))
	rename("new", "old", 2)
	w.has(ctx, "old", "tidb-2", "tidb-3")

	w.terminate(ctx, "old")
	if err := moveFleet(ctx, w.fleets, "new", "old"); err == nil || !strings.Contains(err.Error(), "still has endpoints") {
		t.Errorf("to a closed workflow with endpoints: %v", err)
	}
}

// A rename moves more endpoints than one call of Members returns. Both fleets are paused, so the
// test does not have to connect them.
func TestRenameLargeFleet(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	w.here()
	for _, key := range []string{"old", "new"} {
		w.must(w.fleets.Set(ctx, key))
		w.must(w.fleets.Pause(ctx, key))
	}
	specs := w.specs(1, 1001)
	w.must(addEndpoint(ctx, w.temporal, specs[0].NodeGroup.Cluster, specs[0].SubnetID.String()))
	w.has(ctx, "production", "orders")
	w.must(w.fleets.Set(ctx, "old", specs...))
	w.must(moveFleet(ctx, w.fleets, "old", "new"))
	w.has(ctx, "old")
	w.untilOf(ctx, "new", func(s temporal.Status) bool { return s.Pending == 1001 })
}

// A failed member may have a registration at a former cluster, which the new fleet would not know.
func TestRenameRejectsAFailedMember(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	w.here()
	spec := w.specs(1, 1)[0]
	spec.NodeGroup.Cluster = "404"
	w.must(w.fleets.Set(ctx, "old", spec))
	w.untilOf(ctx, "old", func(s temporal.Status) bool { return s.Failed == 1 })
	if err := moveFleet(ctx, w.fleets, "old", "new"); err == nil || !strings.Contains(err.Error(), "tidb-0 has failed") {
		t.Errorf("got %v, want an error about the failed member", err)
	}
	var notFound *serviceerror.NotFound
	if err := w.fleets.Restart(ctx, "new"); !errors.As(err, &notFound) {
		t.Errorf("restarting a fleet without a history returns %v, want NotFound", err)
	}
}

package servertest

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// documented returns the Temporal CLI command of the manual that has a Query or an Update with the given name.
func (w *world) documented(name string, replacements ...string) []string {
	w.t.Helper()
	page, err := os.ReadFile("../../../docs/fleets/temporal-operations.md")
	w.must(err)
	line := regexp.MustCompile(`(?m)^temporal workflow .* --name ` + name + ` .*$`).FindString(string(page))
	replacements = append(replacements, temporal.WorkflowID("production"), temporal.WorkflowID(key), "'", "")
	return strings.Fields(strings.NewReplacer(replacements...).Replace(line))
}

// An operator who has only the Temporal CLI reads the status and follows its advice. After the workflow has
// closed, the query fails, and the advised Restart restores the fleet.
func TestOperatorFollowsTheStatus(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	query := func() (string, error) {
		command := append(w.documented("Status"), "--address", w.server.address)
		out, err := exec.CommandContext(ctx, command[0], command[1:]...).CombinedOutput()
		return string(out), err
	}
	w.here()
	specs := w.specs(1, 2)
	w.must(w.fleets.Set(ctx, key, specs...))
	w.until(ctx, ready(2))
	id := specs[0].ID()
	lock, err := w.sim.AddLock(id.String(), simulator.LockLevelCanNotDelete)
	w.must(err)
	w.must(w.fleets.Remove(ctx, key, id))
	w.until(ctx, func(s temporal.Status) bool { return s.Failed == 1 })
	if out, err := query(); err != nil || !strings.Contains(out, "call LookNow with the endpoint's ID") || !strings.Contains(out, id.String()) {
		t.Errorf("got %v and the output %q, want LookNow and the endpoint's ID", err, out)
	}

	w.must(w.sim.RemoveLock(lock))
	w.run(ctx, w.documented("LookNow", "ENDPOINT_RESOURCE_ID", id.String()))
	w.until(ctx, ready(1))
	w.check(1)

	w.terminate(ctx, key)
	if out, err := query(); err == nil || !strings.Contains(out, "rejected") {
		t.Errorf("got %v and the output %q, want a rejected query", err, out)
	}
	status, err := w.fleets.Status(ctx, key)
	if want := "(call Restart with the Go client to restart the workflow)"; err != nil || !strings.Contains(status.String(), want) {
		t.Errorf("got %v and the status %q, want %q", err, status, want)
	}
	w.starter(ctx, "restart")
	w.until(ctx, func(s temporal.Status) bool { return s.Ended == "" })
	w.has(ctx, key, specs[1].EndpointID.Name)
}

package browser

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// newServedWorld is like newWorld, but runs privatelinksim, which includes the library. The world's
// sim is nil.
func newServedWorld(t *testing.T, args ...string) *world {
	t.Helper()
	w := &world{T: t, base: serve(t, args...)}
	w.post("commands/Pause", "{}")
	first := w.snapshot()
	group := first.Clusters[0].NodeGroups[0]
	w.cluster = simulator.ClusterIDs{ClusterID: first.Clusters[0].ID, NodeGroupID: group.ID, ServiceID: group.ServiceID}
	w.subnet = first.SubnetIDs[0]
	return w
}

// onBothServers runs a test against an embedded simulator and against privatelinksim.
func onBothServers(t *testing.T, test func(*testing.T, *world)) {
	requireChromium(t)
	t.Run("embedded", func(t *testing.T) {
		t.Parallel()
		test(t, newWorld(t, nil))
	})
	t.Run("privatelinksim", func(t *testing.T) {
		t.Parallel()
		test(t, newServedWorld(t))
	})
}

// command runs a control API command with one string argument.
func (w *world) command(name, argument, value string) {
	w.Helper()
	w.post("commands/"+name, fmt.Sprintf(`{%q:%q}`, argument, value))
}

// settleUntil finishes each operation that the web UI starts, until an expression is true.
func (b *tab) settleUntil(w *world, expression string) {
	b.Helper()
	for deadline, done := waitDeadline(b.T), false; !done; {
		if time.Now().After(deadline) {
			b.giveUp(expression, context.DeadlineExceeded)
		}
		w.settle()
		b.eval(`new Promise(done => requestAnimationFrame(() => done(Boolean(`+expression+`))))`, &done)
	}
}

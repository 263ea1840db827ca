package browser

import (
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestCleanUp checks that orphaned and broken endpoints are found and deleted in both clouds, and
// that working endpoints are kept.
func TestCleanUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	for _, name := range []string{"used", "rejected", "gone"} {
		w.connect(name, w.cluster, "")
	}
	w.connect("mistaken", w.cluster, "10.0.0.99")
	w.must(w.sim.RejectConnection(w.endpointID("rejected"), "no"))
	w.deletes("gone")
	w.create("old", w.cluster.ServiceID)
	w.settle()
	w.sim.Advance(2 * time.Hour)
	w.create("young", w.cluster.ServiceID)
	w.settle()
	b := open(t, w.page(""))
	b.click("Clean up…")
	b.verdict("Delete 3 endpoints?")
	b.sees("None of these endpoints is Active, so no database clients are affected.")
	b.click("Select used")
	b.verdict("Delete 4 endpoints?")
	b.sees("Clients will lose access to cluster-1 (from vnet) through used.")
	b.click("Select used")
	b.click("Delete 3 endpoints")
	b.sees("Started deleting 3 endpoints")
	b.settleUntil(w, names+`.sort().join() === 'mistaken,used,young'`)
	b.click("Clean up…")
	b.click("Delete mistaken")
	b.settleUntil(w, names+`.sort().join() === 'used,young'`)
	b.click("Clean up…")
	b.verdict("No endpoints selected")
	b.quiet()
}

// newForgottenWorld has endpoints that have been waiting to be accepted for two hours.
func newForgottenWorld(t *testing.T, names ...string) *world {
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateDiscovered, names...)
	w.sim.Advance(2 * time.Hour)
	return w
}

// wantRemaining lets the jobs finish, and checks which endpoints Azure still has.
func (b *tab) wantRemaining(w *world, want string) {
	b.Helper()
	b.until(`document.querySelector('.progress')`)
	b.settleUntil(w, isIdle)
	var got []string
	for _, e := range w.snapshot().PrivateEndpoints {
		got = append(got, path.Base(e.ID))
	}
	if slices.Sort(got); strings.Join(got, ",") != want {
		b.Fatalf("the remaining endpoints are %q, want %s", got, want)
	}
}

func TestCleanUpDeselectsWhatHasRecovered(t *testing.T) {
	t.Parallel()
	w := newForgottenWorld(t, "accepted", "rejected")
	w.connect("unselected", w.cluster, "")
	b := open(t, w.page("#/clean"))
	b.verdict("Delete 2 endpoints?")
	w.accept("accepted", w.cluster, w.address("accepted"))
	w.settle()
	for _, name := range []string{"rejected", "unselected"} {
		w.command("RejectConnection", "endpointId", w.endpointID(name))
	}
	b.sees("2 of 3 broken")
	b.sees("rejected (not selected: unselected)")
	b.until(`document.querySelector('#set1').indeterminate`)
	b.shoot("clean-up-partly")
	b.click("Delete ")
	b.wantRemaining(w, "accepted,unselected")
	b.quiet()
}

// TestDeletionChecksEachEndpointAgain accepts endpoints at moments when the panel cannot show it.
func TestDeletionChecksEachEndpointAgain(t *testing.T) {
	t.Parallel()
	w := newForgottenWorld(t, "a-unused", "b-before-the-click", "c-during-the-job")
	b := open(t, w.page("#/clean"))
	b.verdict("Delete 3 endpoints?")
	release := b.hold(stateReads + ` || ` + deletes)
	w.accept("b-before-the-click", w.cluster, w.address("b-before-the-click"))
	b.click("Delete 3 endpoints")
	b.until(`window.held.some(body => body?.includes('a-unused'))`)
	w.accept("c-during-the-job", w.cluster, w.address("c-during-the-job"))
	release()
	b.wantRemaining(w, "b-before-the-click,c-during-the-job")
	b.sees("Deleted a-unused. 2 of 3 failed: b-before-the-click, c-during-the-job.")
	b.sees("Could not delete c-during-the-job\nIt was accepted or re-created after you selected it.")
	b.quiet()
}

// TestDeletionKeepsARecreatedEndpoint replaces b while the deletion of a is slow. The new endpoint
// has the same connection status as the old endpoint.
func TestDeletionKeepsARecreatedEndpoint(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		state   simulator.EndpointState
		replace func(w *world)
	}{
		"discovered": {simulator.EndpointStateDiscovered, func(w *world) { w.create("b", w.cluster.ServiceID) }},
		"working": {simulator.EndpointStateWrongAddress, func(w *world) {
			old := w.registration("b")
			w.send("DELETE", "/v1beta1/clusters/"+old.ClusterID+"/tidbNodeGroups/"+old.NodeGroupID+"/privateEndpointConnections/"+old.ID, "null")
			w.settle()
			w.connect("b", w.cluster, "")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			w.add(c.state, "a", "b")
			w.sim.Advance(2 * time.Hour)
			b := open(t, w.page("#/clean"))
			b.verdict("Delete 2 endpoints?")
			release := b.hold(deletes)
			b.click("Delete 2 endpoints")
			b.until(`window.held.length`)
			w.deletes("b")
			w.settle()
			c.replace(w)
			w.settle()
			release()
			b.wantRemaining(w, "b")
			b.sees("Could not delete b\nAnother endpoint now has its name.")
			b.quiet()
		})
	}
}

// TestConfirmationKeepsItsAction checks that a confirmation does not turn into a deletion when its
// endpoint no longer needs the action.
func TestConfirmationKeepsItsAction(t *testing.T) {
	t.Parallel()
	w := newForgottenWorld(t, "pe")
	b := open(t, w.page(""))
	b.click("Accept…")
	b.verdict("Accept pe?")
	w.command("RejectConnection", "endpointId", w.endpointID("pe"))
	b.verdict("No endpoints selected")
	b.quiet()
}

// TestSelection checks the bulk actions, and that a deletion first shows which connections would be
// lost.
func TestSelection(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.connect("used", w.cluster, "")
	for _, name := range []string{"one", "two"} {
		w.create(name, w.cluster.ServiceID)
	}
	w.settle()
	b := open(t, w.page(""))
	b.click("Accept…")
	b.verdict("Accept 2 endpoints?")
	b.click("Accept 2 endpoints")
	w.until("two", "PENDING")
	w.settle()
	b.verdict("All endpoints are working")
	b.click("used")
	before := len(w.sim.Journal().Requests())
	b.click("Delete…")
	b.verdict("Delete used?")
	b.sees("Clients will lose access to cluster-1 (from vnet) through used. This cannot be undone.")
	b.click("Cancel")
	b.verdict("All endpoints are working")
	if after := len(w.sim.Journal().Requests()); after != before {
		t.Errorf("a question alone sent %d requests", after-before)
	}
	b.click("Select one")
	b.click("Select two")
	b.verdict("2 endpoints selected")
	b.click("Delete 2 endpoints")
	b.sees("Started deleting 2 endpoints")
	b.settleUntil(w, names+`.join() === 'used'`)
	b.quiet()
}

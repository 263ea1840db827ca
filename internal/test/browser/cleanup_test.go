package browser

import (
	"testing"
	"time"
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

package regression

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// removingAfterAMove returns a saved fleet that is about to remove a member, and the member's spec. The member has
// adopted an endpoint at a second cluster, and still has a registration at the first cluster.
func (w testbed) removingAfterAMove() (*endpoint.Fleet, endpoint.Spec) {
	w.t.Helper()
	fleet := fleetOf(w.t, w.Spec)
	finish(w.t, w.Client, fleet)
	moved, _ := w.moveToAnotherCluster(fleet)
	w.stepUntil(fleet, func() bool { return fleet.Members()[0].Removing })
	fleet.Remove(moved.ID())
	reload(w.t, fleet)
	return fleet, moved
}

func TestFailedRemovalReportsTheRegistrationAtAFormerCluster(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet, _ := w.removingAfterAMove()
		finishSaved(t, w.process(w.on(toAzure, deletes).respond(azureDenied)), fleet)
		wantText(t, fleet.Members()[0].Err, "a registration may remain in "+w.Spec.NodeGroup.String())
		w.wantClouds("tidb: Approved ACTIVE ACTIVE")

		fleet.LookNow()
		finishSaved(t, w.Client, fleet)
		w.wantConnected(fleet, false)
	})
}

func TestReleaseKeepsAMovedMemberAfterACanceledRemoval(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet, moved := w.removingAfterAMove()
		check(t, fleet.Set(moved))
		wantReleaseIgnored(t, fleet, moved.ID())
		finishSaved(t, w.Client, fleet)
		w.wantConnected(fleet, true)
	})
}

// The caller undoes a move before its cleanup has deleted anything, and allows no replacement.
func TestUndoneMoveKeepsTheRegistration(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet, moved := w.readyThenDeletedInAzure()
		check(t, fleet.Set(moved))
		w.stepUntil(fleet, func() bool {
			m := fleet.Members()[0]
			return m.Removing && m.Action == endpoint.ActionConfirm
		})
		check(t, fleet.Set(w.Spec))
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: Unusable")
		w.wantClouds("tidb: ACTIVE")
	})
}

// A renamed member needs the static IP address of its predecessor, whose removal a lock stops.
func TestMemberStopsWaitingForTheAddressOfAFailedRemoval(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		old := w.Spec
		old.PrivateIPAddress = "10.0.0.50"
		fleet := fleetOf(t, old)
		finish(t, w.Client, fleet)
		lock, err := w.Simulator.AddLock(old.ID().String(), simulator.LockLevelCanNotDelete)
		check(t, err)
		fleet.Remove(old.ID())
		check(t, fleet.Set(withAnotherName(old)))
		finish(t, w.Client, fleet)
		wantMembers(t, fleet, "renamed: AddressInUse; tidb: removing Locked")

		check(t, w.Simulator.RemoveLock(lock))
		fleet.LookNow(old.ID())
		finish(t, w.Client, fleet)
		wantMembers(t, fleet, "renamed: ready")
		w.wantClouds("renamed: Approved ACTIVE")
	})
}

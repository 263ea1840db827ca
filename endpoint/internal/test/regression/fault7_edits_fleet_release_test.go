package regression

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A ready endpoint is deleted in Azure, and its member gets another cluster. While the fleet is still
// confirming that, Release keeps the member, because another fleet would not know the old registration.
func TestHandoverDuringAMoveLeavesNoRegistration(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		moved, _ := w.another(simulator.Cluster{})
		from := fleetOf(t, w.Spec)
		finish(t, w.Client, from)
		w.deleteInAzure(w.Spec.ID())
		check(t, from.Set(moved))
		time.Sleep(time.Until(stepOnce(t, w.Client, from)))

		if from.Release(moved.ID()) > 0 {
			t.Fatal("the member was released before its old registration was deleted")
		}
		finish(t, w.Client, from)
		if n, released := w.registrations(), from.Release(moved.ID()); n != 1 || released != 1 {
			t.Errorf("after the move, there are %d registrations and %d members are released, want 1 and 1", n, released)
		}
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// A ready member's endpoint is deleted in Azure, and the member moves to another cluster. Release keeps
// the member after every step until the registration at the first cluster is being deleted.
func TestReleaseKeepsAMovingMemberAfterEveryStep(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet, moved := w.readyThenDeletedInAzure()
		old := w.Simulator.Snapshot().Connections[0].ID
		check(t, fleet.Set(moved))
		for n := 1; ; n++ {
			next := stepOnce(t, w.Client, fleet)
			if w.stateOf(old) != "ACTIVE" {
				return
			}
			wantReleaseIgnored(t, fleet, moved.ID())
			if next.IsZero() {
				t.Fatal("the fleet has stopped too early")
			}
			time.Sleep(time.Until(next))
		}
	})
}

// A member moves to another cluster, where its endpoint has already been re-created. Release keeps the
// member while it confirms the deletion of its registration at the first cluster.
func TestReleaseKeepsAMemberThatCleansUpBehindARecreatedEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		moved, _ := w.moveToAnotherCluster(fleet)
		w.stepUntil(fleet, func() bool {
			m := fleet.Members()[0]
			return m.Removing && m.Action == endpoint.ActionConfirm
		})
		wantReleaseIgnored(t, fleet, moved.ID())
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Release at every step of a removal that must also clean up at a former cluster.
func TestReleaseBetweenRemovalAndCleanup(t *testing.T) {
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		other, _ := w.moveToAnotherCluster(fleet)
		stepOnce(t, w.Client, fleet)
		fleet.Remove(other.EndpointID)
		for fleet.Len() > 0 {
			time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
			wantReleaseIgnored(t, fleet, other.EndpointID)
		}
		wantNoMembers(t, fleet)
		w.wantNothingLeft()
	})
}

// A member that is cleaning up at its former cluster is removed, and released before any step.
func TestReleaseAfterRemoveDuringACleanup(t *testing.T) {
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		other, working := w.moveToAnotherCluster(fleet)
		for fleet.Members()[0].Action != endpoint.ActionWaitForUnregistration {
			time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		}
		fleet.Remove(other.EndpointID)
		if n := fleet.Release(other.EndpointID); n != 1 {
			t.Errorf("Release dropped %d members, want 1", n)
		}
		finishSaved(t, w.Client, fleet)
		w.wantWorking(working)
		wantNoMembers(t, fleet)
	})
}

// Like TestReleaseBetweenRemovalAndCleanup, but a spec is set while the removal is under way.
func TestReleaseBetweenRemovalAndCleanupWithANextSpec(t *testing.T) {
	cases := testsize.Table(t)
	for name, removeAgain := range map[string]bool{"Set": false, "SetAndRemove": true} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			other, _ := w.moveToAnotherCluster(fleet)
			stepOnce(t, w.Client, fleet)
			fleet.Remove(other.EndpointID)
			for w.deletions() < 2 {
				time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
			}
			check(t, fleet.Set(other))
			for fleet.Len() > 0 && fleet.Members()[0].Removing {
				time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
				if m, ok := fleet.Member(other.EndpointID); ok && removeAgain && m.Spec.NodeGroup == w.Spec.NodeGroup {
					fleet.Remove(other.EndpointID)
				}
				if m, _ := fleet.Member(other.EndpointID); m.Removing && fleet.Release(other.EndpointID) > 0 {
					t.Errorf("the member was released after its deletion had begun, and %s remain", w.remains())
				}
			}
			w.wantNothingLeft()
			finishSaved(t, w.Client, fleet)
			w.wantConnected(fleet, !removeAgain)
		})
	}
	cases.Run()
}

// The fleet replaces a broken endpoint and has sent the first deletion. Release ignores a member whose
// deletion is under way, so the fleet finishes the replacement.
func TestReleaseKeepsAMemberThatIsBeingReplaced(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec, client := w.failAcceptance(), w.process()
		fleet := fleetOf(t, spec)
		for next := stepOnce(t, client, fleet); w.deletions() == 0; next = stepOnce(t, client, fleet) {
			if next.IsZero() {
				t.Fatal("the fleet replaces nothing")
			}
			time.Sleep(time.Until(next))
		}
		wantReleaseIgnored(t, fleet, spec.ID())
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// The tags of a member change after its replacement has begun to delete. Release must still ignore it.
func TestReleaseKeepsAMemberWhoseTagsChangeDuringAReplacement(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec := w.failAcceptance()
		fleet := fleetOf(t, spec)
		for i := 0; w.deletions() == 0; i++ {
			if i == 100 {
				t.Fatal("the replacement does not begin")
			}
			time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		}
		wantReleaseIgnored(t, fleet, spec.EndpointID)
		spec.Tags = map[string]string{"team": "sales"}
		check(t, fleet.Set(spec))
		wantReleaseIgnored(t, fleet, spec.EndpointID)
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// A member is removed after its replacement has begun to delete, and Set may cancel that removal. The
// deletion is still under way, so Release ignores the member.
func TestReleaseKeepsAMemberThatIsRemovedDuringAReplacement(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, canceled := range map[string]bool{"Remove": false, "RemoveAndSet": true} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet, spec := w.halfReplaced()
			wantReleaseIgnored(t, fleet, spec.ID())
			if fleet.Remove(spec.ID()); canceled {
				check(t, fleet.Set(spec))
			}
			wantReleaseIgnored(t, fleet, spec.ID())
			finishSaved(t, w.Client, fleet)
			w.wantConnected(fleet, canceled)
		})
	}
	cases.Run()
}

package regression

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Only a registration is left. The caller calls Remove and then Set with another node group, as the
// manual says. One of the two specs leaves out the ID of the default node group.
func TestRemoveThenSetDeletesTheRegistrationAtTheOtherGroup(t *testing.T) {
	t.Parallel()
	start := func(t *testing.T) (w testbed, short, named endpoint.Spec) {
		w = newTestbed(t, simulator.Options{})
		short, named = w.Spec, w.Spec
		short.NodeGroup.ID, named.NodeGroup.ID = "", w.addNodeGroup()
		time.Sleep(15 * time.Minute)
		return w, short, named
	}
	move := func(t *testing.T, w testbed, from, to endpoint.Spec, stepFirst bool) {
		old := w.connect(from).Connection
		w.deleteInAzure(from.EndpointID)
		time.Sleep(15 * time.Minute)
		fleet := fleetOf(t, from)
		if stepFirst {
			finishSaved(t, w.Client, fleet)
		}
		fleet.Remove(from.EndpointID)
		check(t, fleet.Set(to))
		finishSaved(t, w.Client, fleet)
		m := fleet.Members()[0]
		for _, c := range w.Simulator.Snapshot().Connections {
			if c.ID == old.ID && m.Err == nil && m.Message == "" {
				t.Errorf("the member is ready, and the registration that was to be removed is still %s", c.State)
			}
		}
	}
	bubble(t, "to the default group", func(t *testing.T) {
		w, short, named := start(t)
		move(t, w, named, short, true)
	})
	bubble(t, "from the default group before a step", func(t *testing.T) {
		w, short, named := start(t)
		move(t, w, short, named, false)
	})
}

// The member has confirmed that its endpoint is gone, and has a spec that cannot be created. A
// neighbor then connects an endpoint of the same name, which the member's spec does not describe.
func TestRemoveSparesANeighborAfterTheMemberSawItsEndpointGone(t *testing.T) {
	t.Parallel()
	remove := func(t *testing.T, w testbed, fleet *endpoint.Fleet, changed endpoint.Spec) {
		check(t, fleet.Set(changed))
		finishSaved(t, w.Client, fleet)
		if m := fleet.Members()[0]; m.Err == nil || m.Endpoint.ProvisioningState != "" {
			t.Fatalf("the member has the state %q and the error %v, want no endpoint and an error", m.Endpoint.ProvisioningState, m.Err)
		}
		time.Sleep(time.Hour)
		neighbor := w.Spec
		neighbor.MaxReplacements = 1
		theirs := w.connect(neighbor)
		fleet.LookNow()
		finishSaved(t, w.Client, fleet)
		rejection := fleet.Members()[0].Err
		fleet.Remove(changed.EndpointID)
		if finishSaved(t, w.Client, fleet); !w.works(theirs) {
			t.Errorf("Remove deleted a neighbor's working endpoint; the member had reported: %v", rejection)
		}
	}
	bubble(t, "unknown cluster", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, changed := fleetOf(t, w.Spec), w.Spec
		finishSaved(t, w.Client, fleet)
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		changed.NodeGroup = endpoint.NodeGroupID{Cluster: "10000000000000000009"}
		remove(t, w, fleet, changed)
	})
	bubble(t, "deleted only in Azure", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, changed := fleetOf(t, w.Spec), w.Spec
		finishSaved(t, w.Client, fleet)
		w.deleteInAzure(w.Spec.EndpointID)
		changed.SubnetID.Name = "not-created-yet"
		remove(t, w, fleet, changed)
	})
}

// A lost step deleted the private endpoint, and the resumed fleet has seen that. Release must not
// drop the member while its registration remains.
func TestReleaseKeepsAMemberWhoseLostDeletionWasSeen(t *testing.T) {
	t.Parallel()
	lose := func(t *testing.T, w testbed, fleet *endpoint.Fleet) {
		fleet.Remove(w.Spec.EndpointID)
		if w.loseStep(fleet); w.deletions() != 1 {
			t.Fatalf("the lost step sent %d deletions, want 1", w.deletions())
		}
		time.Sleep(5 * time.Minute)
	}
	takenBack := func(t *testing.T) (testbed, *endpoint.Fleet) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		lose(t, w, fleet)
		check(t, fleet.Set(w.Spec))
		w.resume(fleet)
		return w, fleet
	}
	release := func(t *testing.T, w testbed, fleet *endpoint.Fleet) {
		m := fleet.Members()[0]
		released := fleet.Release(w.Spec.EndpointID)
		finishSaved(t, w.Client, fleet)
		if time.Sleep(time.Hour); len(w.Simulator.Snapshot().PrivateEndpoints) == 0 && w.registrations() > 0 {
			t.Errorf("Release returned %d for a member with the error %v; its registration remains without an endpoint", released, m.Err)
		}
	}
	bubble(t, "when the removal continues", func(t *testing.T) {
		w, fleet := takenBack(t)
		for i := 0; !fleet.Members()[0].Removing; i++ {
			if i == 100 {
				t.Fatal("the removal does not continue")
			}
			time.Sleep(10 * time.Second)
			_, err := w.Client.StepFleet(t.Context(), fleet, nil)
			check(t, err)
		}
		release(t, w, fleet)
	})
	bubble(t, "after another Remove", func(t *testing.T) {
		w, fleet := takenBack(t)
		fleet.Remove(w.Spec.EndpointID)
		release(t, w, fleet)
	})
	bubble(t, "removed before its first step", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		fleet := fleetOf(t, w.Spec)
		lose(t, w, fleet)
		w.resume(fleet)
		release(t, w, fleet)
	})
}

// A ready endpoint is deleted in Azure, and its member gets another cluster. While the fleet is still
// confirming that, Release keeps the member, because another fleet would not know the old registration.
func TestHandoverDuringAMoveLeavesNoRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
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
	})
}

// A ready member's endpoint is deleted in Azure, and the member moves to another cluster. Release keeps
// the member after every step until the registration at the first cluster is being deleted.
func TestReleaseKeepsAMovingMemberAfterEveryStep(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, moved := w.readyThenDeletedInAzure()
		old := w.Simulator.Snapshot().Connections[0].ID
		check(t, fleet.Set(moved))
		for n := 1; ; n++ {
			next := stepOnce(t, w.Client, fleet)
			if w.stateOf(old) != "ACTIVE" {
				return
			}
			if fleet.Release(moved.ID()) > 0 {
				t.Fatalf("Release drops the member after step %d, and %s remain", n, w.remains())
			}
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
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		old := w.Simulator.Snapshot().Connections[0].ID
		moved, _ := w.moveToAnotherCluster(fleet)
		w.stepUntil(fleet, func() bool {
			m := fleet.Members()[0]
			return m.Removing && m.Action == endpoint.ActionConfirm
		})
		if fleet.Release(moved.ID()) > 0 {
			t.Errorf("Release drops the member, and its registration at the first cluster is %s", w.stateOf(old))
		}
	})
}

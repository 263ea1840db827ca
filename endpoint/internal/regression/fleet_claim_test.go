package regression

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// loseStep takes a step and restores the state from before it, as after a crash.
func (w testbed) loseStep(fleet *endpoint.Fleet) {
	w.t.Helper()
	saved, err := json.Marshal(fleet)
	check(w.t, err)
	_, err = w.process().StepFleet(w.t.Context(), fleet, nil)
	check(w.t, err)
	check(w.t, json.Unmarshal(saved, fleet))
}

// resume takes the first step after a crash.
func (w testbed) resume(fleet *endpoint.Fleet) {
	w.t.Helper()
	_, err := w.process().StepFleet(w.t.Context(), fleet, &endpoint.StepFleetOptions{Resumed: true})
	check(w.t, err)
}

// The member has seen that its endpoint is gone, and its spec now has another subnet. A neighbor
// then uses the free name in the former subnet. The member has never held that endpoint.
func TestRemoveSparesTheSuccessorOfALostEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, changed := fleetOf(t, w.Spec), w.Spec
		finishSaved(t, w.Client, fleet)
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		changed.SubnetID.Name = "not-created-yet"
		check(t, fleet.Set(changed))
		finishSaved(t, w.Client, fleet)
		if m := fleet.Members()[0]; m.Err == nil || m.Endpoint.ProvisioningState != "" {
			t.Fatalf("the member has the state %q and the error %v, want no endpoint and an error", m.Endpoint.ProvisioningState, m.Err)
		}
		time.Sleep(time.Hour)
		theirs := w.connect(w.Spec)
		fleet.LookNow()
		finishSaved(t, w.Client, fleet)
		rejection := fleet.Members()[0].Err
		fleet.Remove(changed.EndpointID)
		if finishSaved(t, w.Client, fleet); !w.works(theirs) {
			t.Errorf("Remove deleted a neighbor's working endpoint, which the member had rejected: %v", rejection)
		}
	})
}

// A lost step sent the deletion, and the resumed step has seen it in Azure. So it has begun.
func TestDeletionOfALostStepCountsAsBegun(t *testing.T) {
	t.Parallel()
	for _, downtime := range []time.Duration{0, 5 * time.Minute} {
		start := func(t *testing.T) (testbed, *endpoint.Fleet) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			fleet.Remove(w.Spec.EndpointID)
			if w.loseStep(fleet); w.deletions() != 1 {
				t.Fatalf("the lost step sent %d deletions, want 1", w.deletions())
			}
			time.Sleep(downtime)
			return w, fleet
		}
		release := func(t *testing.T, w testbed, fleet *endpoint.Fleet) {
			m := fleet.Members()[0]
			released := fleet.Release(w.Spec.EndpointID)
			finishSaved(t, w.Client, fleet)
			if time.Sleep(time.Hour); len(w.Simulator.Snapshot().PrivateEndpoints) == 0 && w.registrations() > 0 {
				t.Errorf("Release returned %d for a member with the state %q and the error %v; its registration remains without an endpoint", released, m.Endpoint.ProvisioningState, m.Err)
			}
		}
		bubble(t, fmt.Sprint("Release after ", downtime), func(t *testing.T) {
			w, fleet := start(t)
			w.resume(fleet)
			release(t, w, fleet)
		})
		bubble(t, fmt.Sprint("Set and Release after ", downtime), func(t *testing.T) {
			w, fleet := start(t)
			check(t, fleet.Set(w.Spec))
			w.resume(fleet)
			release(t, w, fleet)
		})
		bubble(t, fmt.Sprint("Set after ", downtime), func(t *testing.T) {
			w, fleet := start(t)
			w.resume(fleet)
			check(t, fleet.Set(w.Spec))
			if finishSaved(t, w.Client, fleet); !w.works(fleet.Members()[0].Endpoint) {
				t.Errorf("the endpoint was not created again: %v", fleet.Members()[0].Err)
			}
		})
	}
}

// The endpoint was already deleted in Azure when the fleet first read it, so the member reports its
// registration as unusable. Then the member is removed, and set with another node group.
func TestMemberThatOnlyHadARegistrationMoves(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		old, short, changed := w.connect(w.Spec).Connection, w.Spec, w.Spec
		w.deleteInAzure(w.Spec.EndpointID)
		short.NodeGroup.ID, changed.NodeGroup.ID = "", w.addNodeGroup()
		time.Sleep(15 * time.Minute)
		fleet := fleetOf(t, short)
		finishSaved(t, w.Client, fleet)
		fleet.Remove(short.EndpointID)
		check(t, fleet.Set(changed))
		finishSaved(t, w.Client, fleet)
		m := fleet.Members()[0]
		for _, c := range w.Simulator.Snapshot().Connections {
			if c.ID == old.ID && m.Err == nil && m.Message == "" {
				t.Errorf("the member is ready at %s, and its old registration is still %s with the address %s", m.Endpoint.PrivateIPAddress, c.State, c.PrivateIPAddress)
			}
		}
	})
}

// Only a registration is left. The caller calls Remove, Set with another node group, and one more
// method before the next step.
func TestRemovalOfARegistrationSurvivesAThirdCall(t *testing.T) {
	t.Parallel()
	for name, third := range map[string]func(*testing.T, *endpoint.Fleet, endpoint.Spec){
		"Remove": func(_ *testing.T, fleet *endpoint.Fleet, spec endpoint.Spec) { fleet.Remove(spec.EndpointID) },
		"Set": func(t *testing.T, fleet *endpoint.Fleet, spec endpoint.Spec) {
			spec.Tags = map[string]string{"team": "orders"}
			check(t, fleet.Set(spec))
		},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			short, named := w.Spec, w.Spec
			short.NodeGroup.ID, named.NodeGroup.ID = "", w.addNodeGroup()
			time.Sleep(15 * time.Minute)
			old := w.connect(short).Connection
			w.deleteInAzure(short.EndpointID)
			time.Sleep(15 * time.Minute)
			fleet := fleetOf(t, short)
			fleet.Remove(short.EndpointID)
			check(t, fleet.Set(named))
			third(t, fleet, named)
			finishSaved(t, w.Client, fleet)
			for _, m := range fleet.Members() {
				if m.Err != nil || m.Message != "" {
					return
				}
			}
			for _, c := range w.Simulator.Snapshot().Connections {
				if c.ID == old.ID {
					t.Errorf("the fleet reports nothing, and the registration that was to be removed is still %s", c.State)
				}
			}
		})
	}
}

// A removal deletes the private endpoint and fails to delete the registration. Somebody creates the
// endpoint again, and then the caller sets the spec again.
func TestHalfFinishedRemovalContinuesAfterTheEndpointIsRecreated(t *testing.T) {
	t.Parallel()
	for name, retry := range map[string]bool{"at once": false, "after a denied retry": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			old := fleet.Members()[0].Endpoint
			check(t, w.Simulator.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Cloud: "tidbcloud", Method: "DELETE", Status: 400, Times: -1}))
			fleet.Remove(w.Spec.EndpointID)
			finishSaved(t, w.Client, fleet)
			w.Simulator.ClearFaults()
			service, err := privatelink.ParsePrivateLinkServiceID(old.ServiceID)
			check(t, err)
			w.createInAzure(w.Spec, service)
			if retry {
				fleet.LookNow()
				finishSaved(t, w.client(w.Simulator.AddAPIKey(simulator.RoleProjectViewer, w.Simulator.Account().ProjectID), w.Simulator.Do), fleet)
				if err := fleet.Members()[0].Err; !errors.Is(err, endpoint.ErrPermission) || !strings.Contains(err.Error(), old.Connection.ID) {
					t.Errorf("the error is %v, want ErrPermission and the ID of the remaining registration", err)
				}
			}
			check(t, fleet.Set(w.Spec))
			fleet.LookNow()
			finishSaved(t, w.Client, fleet)
			if m := fleet.Members()[0]; m.Err != nil || !w.works(m.Endpoint) || m.Endpoint.Connection.ID == old.Connection.ID {
				t.Errorf("the member has registration %s and the error %v, want a working endpoint with a new registration", m.Endpoint.Connection.ID, m.Err)
			}
		})
	}
}

// A member is re-created in another subnet, and then gets its first spec back. One step still reads the
// deleted endpoint. Remove must delete the endpoint that the fleet created in the second subnet.
func TestRemoveAfterAStaleReadOfTheMembersPredecessor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		second := w.Spec
		second.EndpointID = w.Spec.ID()
		second.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.8.0.0/16"})
		stale, fleet := w.rememberReady(), fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		fleet.Remove(w.Spec.ID())
		check(t, fleet.Set(second))
		w.stepUntil(fleet, func() bool { return w.deletions() > 0 })
		stale.lagFor(115 * time.Second)
		w.stepUntil(fleet, func() bool { return fleet.Members()[0].Endpoint.SubnetID.Equal(second.SubnetID) })
		if !time.Now().Before(stale.until) {
			t.Fatal("the re-creation took longer than reads may lag")
		}
		check(t, fleet.Set(w.Spec))
		stepOnce(t, stale.process(), fleet)
		finishSaved(t, w.Client, fleet)

		fleet.Remove(w.Spec.ID())
		finishSaved(t, w.Client, fleet)
		if left := w.remains(); left != "" {
			t.Errorf("%s remain, and the fleet reports %v", left, fleet.Members()[0].Err)
		}
	})
}

package regression

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An operator sets another cluster for a member, is told that the
// endpoint does not fit, and removes the member in order to set it again. The fleet has made the old
// endpoint, and must remove it. Set may reject the other cluster instead.
func TestMemberMovesToAnotherCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		second, _ := w.another(simulator.Cluster{})
		if fleet.Set(second) != nil {
			return
		}
		finishSaved(t, w.Client, fleet)
		fleet.Remove(second.EndpointID)
		finishSaved(t, w.Client, fleet)
		if fleet.Len() > 0 {
			t.Errorf("the fleet cannot remove the endpoint that it has made: %v", fleet.Members()[0].Err)
		}
	})
}

// A member that names its cluster alone is removed and, before
// any step, set again with the ID of the default node group. The endpoint fits, so it must be kept.
func TestRemovalIsTakenBackWithTheGroupsID(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		short := w.Spec
		short.NodeGroup.ID = ""
		fleet := fleetOf(t, short)
		finishSaved(t, w.Client, fleet)
		before := fleet.Members()[0].Endpoint
		fleet.Remove(short.EndpointID)
		check(t, fleet.Set(w.Spec))
		finishSaved(t, w.Client, fleet)
		if !w.works(before) {
			t.Errorf("a working endpoint was replaced: the host was %s, and is %s", before.Connection.Host, fleet.Members()[0].Endpoint.Connection.Host)
		}
	})
}

// A removal has deleted the private endpoint, and ends because TiDB Cloud is
// down. Then the endpoint is wanted again. Fleet.Remove promises that an endpoint whose deletion has
// begun is created again once it is gone.
func TestSetAfterHalfARemoval(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Cloud: "tidbcloud", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: 10 * time.Minute,
		}))
		fleet.Remove(w.Spec.EndpointID)
		finishSaved(t, w.Client, fleet)
		time.Sleep(10 * time.Minute)
		check(t, fleet.Set(w.Spec))
		fleet.LookNow()
		finishSaved(t, w.Client, fleet)
		if m := fleet.Members()[0]; !m.Ready {
			t.Errorf("the endpoint does not come back: %v", m.Err)
		}
	})
}

// An operator sets another subnet or node group for a
// member, is told that the endpoint does not fit, and removes the member. The fleet has made the
// endpoint, and must remove it. Set may reject the change instead.
func TestFleetRemovesItsEndpointAfterItsSpecHasChanged(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(testbed, *endpoint.Spec){
		"subnet": func(w testbed, spec *endpoint.Spec) {
			spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		},
		"node group": func(w testbed, spec *endpoint.Spec) {
			spec.NodeGroup.ID = w.addNodeGroup()
			time.Sleep(15 * time.Minute)
		},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet, changed := fleetOf(t, w.Spec), w.Spec
			finishSaved(t, w.Client, fleet)
			if change(w, &changed); fleet.Set(changed) != nil {
				return
			}
			finishSaved(t, w.Client, fleet)
			fleet.Remove(changed.EndpointID)
			finishSaved(t, w.Client, fleet)
			if now := w.Simulator.Snapshot(); fleet.Len() > 0 || len(now.PrivateEndpoints) > 0 {
				t.Errorf("after a change of the %s the fleet cannot remove the endpoint that it has made", name)
			}
		})
	}
}

// Somebody deletes a member's private endpoint, and an
// operator sets another node group for it. The old registration keeps a host name for an address that
// the new endpoint gets. The fleet must delete it or to say that it is left. Set may reject the change.
func TestFleetLeavesNoRegistrationAtItsFormerNodeGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, changed := fleetOf(t, w.Spec), w.Spec
		finishSaved(t, w.Client, fleet)
		old := fleet.Members()[0].Endpoint.Connection
		w.deleteInAzure(w.Spec.EndpointID)
		changed.NodeGroup.ID = w.addNodeGroup()
		if time.Sleep(15 * time.Minute); fleet.Set(changed) != nil {
			return
		}
		finishSaved(t, w.Client, fleet)
		m := fleet.Members()[0]
		for _, c := range w.Simulator.Snapshot().Connections {
			if c.ID == old.ID && m.Err == nil && m.Message == "" {
				t.Errorf("the member is ready without a word, and its old registration is still %s with the address %s", c.State, c.PrivateIPAddress)
			}
		}
	})
}

// An endpoint moves to another cluster as the manual describes, by Remove and
// Set in one go. The outcome of one step is lost, and another process takes it again with Resumed.
// Whichever step that is, the member must get ready, at the latest when it is checked again.
func TestMoveSurvivesALostStep(t *testing.T) {
	t.Parallel()
	for lost := range 8 {
		bubble(t, fmt.Sprint("step ", lost), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			second, _ := w.another(simulator.Cluster{})
			fleet.Remove(w.Spec.EndpointID)
			check(t, fleet.Set(second))
			for i := 0; i < 1000; i++ {
				saved, err := json.Marshal(fleet)
				check(t, err)
				if i == lost {
					_, err := w.process().StepFleet(t.Context(), fleet, nil)
					check(t, err)
					time.Sleep(time.Minute)
				}
				check(t, json.Unmarshal(saved, fleet))
				step, err := w.process().StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{Resumed: i == lost})
				if check(t, err); step.Next.IsZero() {
					break
				}
				time.Sleep(time.Until(step.Next))
			}
			fleet.LookNow()
			finishSaved(t, w.process(), fleet)
			if m := fleet.Members()[0]; !m.Ready {
				t.Errorf("the member is stuck (removing: %v) at the endpoint that the lost step has created: %v", m.Removing, m.Err)
			}
		})
	}
}

// A member's endpoint has lost its connection, and the spec
// allows no replacement. Remove and Set follow, with the default node group spelled the other way. The
// endpoint fits the spec and its deletion has not begun, so it is kept, as it is with the same spelling.
func TestRemovalOfAnUnregisteredEndpointIsTakenBack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		check(t, ep.Unregister(t.Context(), nil))
		fleet, again := fleetOf(t, w.Spec), w.Spec
		finishSaved(t, w.Client, fleet)
		before := w.deletions()
		fleet.Remove(w.Spec.EndpointID)
		again.NodeGroup.ID = ""
		check(t, fleet.Set(again))
		if finishSaved(t, w.Client, fleet); w.deletions() > before {
			t.Error("the fleet has deleted an endpoint whose removal was taken back")
		}
	})
}

// A member that was rejected has never owned the endpoint of its name, whichever property differs.
func TestRemoveLeavesANeighborsEndpoint(t *testing.T) {
	t.Parallel()
	for property, change := range map[string]func(testbed, *endpoint.Spec){
		"subnet": func(w testbed, spec *endpoint.Spec) {
			spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		},
		"IP address": func(_ testbed, spec *endpoint.Spec) { spec.PrivateIPAddress = "10.0.0.99" },
		"interface":  func(_ testbed, spec *endpoint.Spec) { spec.CustomNetworkInterfaceName = "ours" },
		"cluster":    func(w testbed, spec *endpoint.Spec) { *spec, _ = w.another(simulator.Cluster{}) },
	} {
		for name, remove := range removers() {
			bubble(t, property+"/"+name, func(t *testing.T) {
				w := newTestbed(t, simulator.Options{})
				theirs, ours := w.connect(w.Spec), w.Spec
				change(w, &ours)
				fleet := fleetOf(t, ours)
				finishSaved(t, w.Client, fleet)
				if _, err := w.Client.PlanDisconnect(t.Context(), ours, nil); !errors.Is(err, endpoint.ErrMismatch) {
					t.Errorf("PlanDisconnect: %v, want ErrMismatch", err)
				}
				if err := remove(t, w.Client, fleet); !errors.Is(err, endpoint.ErrMismatch) || !w.works(theirs) {
					t.Errorf("error %v after %d deletions, want ErrMismatch and none", err, w.deletions())
				}
			})
		}
	}
}

// A step deletes the endpoint and its result is lost. A Set on the earlier state cannot take the
// removal back, so the endpoint must be created again.
func TestSetAfterALostDeletion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		fleet.Remove(w.Spec.EndpointID)
		saved, err := json.Marshal(fleet)
		check(t, err)
		_, err = w.Client.StepFleet(t.Context(), fleet, nil)
		if check(t, err); w.deletions() != 1 {
			t.Fatalf("the lost step sent %d deletions, want 1", w.deletions())
		}
		check(t, json.Unmarshal(saved, fleet))
		check(t, fleet.Set(w.Spec))
		_, err = w.process().StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{Resumed: true})
		check(t, err)
		finishSaved(t, w.process(), fleet)
		if m := fleet.Members()[0]; !m.Ready || !w.works(m.Endpoint) {
			t.Errorf("the endpoint was not created again: %v", m.Err)
		}
	})
}

// A member never matched, because a neighbor's endpoint has its name, so its removal fails. The neighbor
// then deletes that endpoint in Azure. A retry of the removal must leave the neighbor's registration alone.
func TestRetriedRemovalSparesANeighborsRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		theirs, ours := w.connect(w.Spec), w.Spec
		ours.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		fleet := fleetOf(t, ours)
		finishSaved(t, w.Client, fleet)
		fleet.Remove(ours.EndpointID)
		finishSaved(t, w.Client, fleet)
		if err := fleet.Members()[0].Err; !errors.Is(err, endpoint.ErrMismatch) {
			t.Fatalf("the error is %v, want ErrMismatch", err)
		}
		w.deleteInAzure(theirs.ID)
		time.Sleep(time.Hour)
		_, err := w.Client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: time.Hour})
		check(t, err)
		if finishSaved(t, w.Client, fleet); w.stateOf(theirs.Connection.ID) == "" {
			t.Errorf("the fleet deleted registration %s, whose endpoint it had rejected as somebody else's", theirs.Connection.ID)
		}
	})
}

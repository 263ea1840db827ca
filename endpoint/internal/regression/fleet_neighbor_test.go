package regression

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// checkHourly runs a fleet with hourly drift checks for three hours.
func (w testbed) checkHourly(fleet *endpoint.Fleet) {
	w.t.Helper()
	for end := time.Now().Add(3 * time.Hour); time.Now().Before(end); {
		reload(w.t, fleet)
		step, err := w.Client.StepFleet(w.t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: time.Hour})
		if check(w.t, err); step.Next.IsZero() {
			return
		}
		time.Sleep(time.Until(step.Next))
	}
}

// removeInVain removes a member whose name belongs to somebody else's endpoint.
func (w testbed) removeInVain(fleet *endpoint.Fleet, spec endpoint.Spec) {
	w.t.Helper()
	fleet.Remove(spec.EndpointID)
	finishSaved(w.t, w.Client, fleet)
	if m, _ := fleet.Member(spec.EndpointID); !errors.Is(m.Err, endpoint.ErrMismatch) {
		w.t.Fatalf("the removal ends with %v, want ErrMismatch", m.Err)
	}
}

// A member never had an endpoint, because a neighbor uses its name for another cluster. Its removal
// ends with ErrMismatch. It must stay that way when the neighbor later moves to the member's cluster.
func TestRejectedRemovalSparesANeighborThatChangesItsCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		neighbor, _ := w.another(simulator.Cluster{})
		w.connect(neighbor)
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		w.removeInVain(fleet, w.Spec)
		check(t, w.process().Disconnect(t.Context(), neighbor, nil))
		time.Sleep(5 * time.Minute)
		theirs := w.connect(w.Spec)
		if w.checkHourly(fleet); !w.works(theirs) {
			t.Error("a drift check repeated the rejected removal and deleted the neighbor's working endpoint")
		}
	})
}

// A member's endpoint is gone from both clouds, and a neighbor uses the name in another subnet. The
// removal ends with ErrMismatch. Later drift checks must not delete the neighbor's registration.
func TestRejectedRemovalOfAFormerOwnerSparesANeighborsRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, neighbor := fleetOf(t, w.Spec), w.Spec
		finishSaved(t, w.Client, fleet)
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		time.Sleep(5 * time.Minute)
		neighbor.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		w.connect(neighbor)
		w.removeInVain(fleet, w.Spec)
		w.deleteInAzure(neighbor.EndpointID)
		if w.checkHourly(fleet); w.registrations() != 1 {
			t.Error("a drift check repeated the rejected removal and deleted the neighbor's registration")
		}
	})
}

// A removal has ended with ErrMismatch. Another member uses the IP address of its spec and is removed
// too. Freeing that address must not repeat the rejected removal.
func TestFreedAddressDoesNotRepeatARejectedRemoval(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		mine, neighbor := w.Spec, w.Spec
		mine.PrivateIPAddress = "10.0.0.20"
		neighbor.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		w.connect(neighbor)
		fleet, renamed := fleetOf(t, mine), mine
		finishSaved(t, w.Client, fleet)
		w.removeInVain(fleet, mine)
		renamed.EndpointID.Name = "renamed"
		check(t, fleet.Set(renamed))
		finishSaved(t, w.Client, fleet)
		w.deleteInAzure(neighbor.EndpointID)
		if n := w.registrations(); n != 2 {
			t.Fatalf("there are %d registrations, want 2", n)
		}
		fleet.Remove(renamed.EndpointID)
		if finishSaved(t, w.Client, fleet); w.registrations() != 1 {
			t.Error("the removal of another member deleted the neighbor's registration")
		}
	})
}

// A member's only creation gets a server error and creates nothing. Its spec changes, and repeated
// reads find no endpoint. Remove must spare a neighbor's endpoint that matches only the former spec.
func TestRemoveSparesANeighborAfterACreationWithoutEffect(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Path: w.Spec.EndpointID.String(), Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable}))
		fleet, changed := fleetOf(t, w.Spec), w.Spec
		stepOnce(t, w.Client, fleet)
		if len(w.Simulator.UnfiredFaults()) > 0 || w.remains() != "" {
			t.Fatal("the creation was not refused")
		}
		changed.SubnetID.Name = "not-created-yet"
		check(t, fleet.Set(changed))
		finishSaved(t, w.Client, fleet)
		time.Sleep(time.Hour)
		fleet.LookNow()
		finishSaved(t, w.Client, fleet)
		theirs := w.connect(w.Spec)
		fleet.LookNow()
		if finishSaved(t, w.Client, fleet); !errors.Is(fleet.Members()[0].Err, endpoint.ErrMismatch) {
			t.Fatalf("the member has the error %v, want ErrMismatch", fleet.Members()[0].Err)
		}
		fleet.Remove(changed.EndpointID)
		if finishSaved(t, w.Client, fleet); !w.works(theirs) {
			t.Error("Remove deleted a neighbor's working endpoint, although the member never had one")
		}
	})
}

// A member's endpoint is gone, and a neighbor uses the name in another subnet. The member's spec is
// then moved to another cluster, where it reports ErrMismatch. When the neighbor's private endpoint is
// deleted, the cleanup of the former node group must spare the neighbor's registration.
func TestMoveSparesARegistrationThatTheMemberNeverHad(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, neighbor := fleetOf(t, w.Spec), w.Spec
		finishSaved(t, w.Client, fleet)
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		time.Sleep(5 * time.Minute)
		neighbor.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		theirs := w.connect(neighbor)
		moved, _ := w.another(simulator.Cluster{})
		check(t, fleet.Set(moved))
		if finishSaved(t, w.Client, fleet); !errors.Is(fleet.Members()[0].Err, endpoint.ErrMismatch) {
			t.Fatalf("the member has the error %v, want ErrMismatch", fleet.Members()[0].Err)
		}
		w.deleteInAzure(neighbor.EndpointID)
		if w.checkHourly(fleet); w.stateOf(theirs.Connection.ID) != "ACTIVE" {
			t.Error("the fleet deleted the neighbor's registration without a call of Remove")
		}
	})
}

// A member's private endpoint is deleted in Azure, so only its registration is left. A neighbor uses the
// name for another cluster, and the member's removal ends with ErrMismatch. A day later the neighbor moves
// to the member's cluster. The fleet's drift checks must leave the neighbor's endpoint alone, as they do
// if the member has no registration left.
func TestRejectedRemovalWithALeftoverSparesANeighborThatChangesItsCluster(t *testing.T) {
	t.Parallel()
	for name, saved := range map[string]bool{"in memory": false, "saved": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			checkForADay := func() {
				for range 24 {
					time.Sleep(time.Hour)
					_, err := w.Client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: time.Hour})
					if check(t, err); saved {
						finishSaved(t, w.Client, fleet)
					} else {
						finish(t, w.Client, fleet)
					}
				}
			}
			finish(t, w.Client, fleet)
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)
			elsewhere, _ := w.another(simulator.Cluster{})
			w.connect(elsewhere)
			fleet.Remove(w.Spec.ID())
			checkForADay()
			if m, ok := fleet.Member(w.Spec.ID()); !ok || !errors.Is(m.Err, endpoint.ErrMismatch) {
				t.Fatal("the removal was not rejected:", m.Err)
			}

			check(t, w.process().Disconnect(t.Context(), elsewhere, nil))
			time.Sleep(3 * time.Minute)
			moved := w.Spec
			moved.MaxReplacements = 1
			theirs := w.connect(moved)
			if checkForADay(); !w.works(theirs) {
				t.Errorf("the fleet has deleted a neighbor's working endpoint, and has %d members left", fleet.Len())
			}
		})
	}
}

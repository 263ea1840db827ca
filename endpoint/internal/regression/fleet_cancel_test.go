package regression

import (
	"errors"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A saved removal is canceled at a restart. The resumed step sees a working endpoint. Another Remove
// is canceled before any step. No deletion was ever sent.
func TestSecondCanceledRemovalDeletesNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		mine := fleet.Members()[0].Endpoint
		fleet.Remove(w.Spec.EndpointID)
		reload(t, fleet)
		check(t, fleet.Set(w.Spec))
		w.resume(fleet)
		fleet.Remove(w.Spec.EndpointID)
		check(t, fleet.Set(w.Spec))
		if w.deletions() != 0 {
			t.Fatal("a deletion has begun")
		}
		if finishSaved(t, w.Client, fleet); !w.works(mine) {
			t.Errorf("the working endpoint was deleted, although both removals were canceled before any deletion")
		}
	})
}

// Terraform replaces a member's endpoint. A removal is canceled before any step.
func TestCanceledRemovalSparesTerraformsEndpoint(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"seen missing", "restart"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			fleet := fleetOf(t, spec)
			finishSaved(t, w.Client, fleet)
			w.deleteInAzure(spec.EndpointID)
			if name == "seen missing" {
				fleet.LookNow()
				finishSaved(t, w.Client, fleet)
			}
			theirs := w.createInAzure(spec, w.ServiceID)
			time.Sleep(time.Hour)
			fleet.Remove(spec.EndpointID)
			if name == "restart" {
				reload(t, fleet)
			}
			check(t, fleet.Set(spec))
			if name == "restart" {
				w.resume(fleet)
			}
			finishSaved(t, w.Client, fleet)
			now, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil)
			if err != nil || now.NetworkInterfaceID != theirs.NetworkInterfaceID {
				t.Errorf("Terraform's endpoint was deleted, although the removal was canceled before any step (%v)", err)
			}
		})
	}
}

// Only a registration is left. Remove and Set move the member to a node group that was just added.
func TestRemovalIsRememberedWhileTheServiceIsCreated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		short, named := w.Spec, w.Spec
		short.NodeGroup.ID = ""
		old := w.connect(short).Connection
		w.deleteInAzure(short.EndpointID)
		time.Sleep(15 * time.Minute)
		named.NodeGroup.ID = w.addNodeGroup()
		fleet := fleetOf(t, short)
		fleet.Remove(short.EndpointID)
		check(t, fleet.Set(named))
		finishSaved(t, w.Client, fleet)
		if m := fleet.Members()[0]; m.Err == nil && m.Message == "" && w.stateOf(old.ID) != "" {
			t.Errorf("the member is ready at %s, and the registration that was to be removed is still %s at %s", m.Endpoint.PrivateIPAddress, w.stateOf(old.ID), old.PrivateIPAddress)
		}
	})
}

// The spec follows an endpoint that was moved by hand. While the fleet cleans up at the former cluster,
// the endpoint is deleted in Azure and the member is removed.
func TestRemoveCleansUpAtBothClusters(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1, 12} {
		bubble(t, fmt.Sprint(n), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			other, _ := w.moveToAnotherCluster(fleet)
			for range n {
				time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
			}
			w.deleteInAzure(w.Spec.EndpointID)
			fleet.Remove(other.EndpointID)
			if finishSaved(t, w.Client, fleet); fleet.Len() == 0 && w.remains() != "" {
				t.Errorf("remains: %s", w.remains())
			}
		})
	}
}

// A removal's first read misses the endpoint. Nothing is deleted, and Set cancels the removal.
func TestCanceledRemovalAfterOneStaleRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		mine := fleet.Members()[0].Endpoint
		fleet.Remove(w.Spec.EndpointID)
		w.missOnce(w.Spec)
		if stepOnce(t, w.Client, fleet); w.deletions() != 0 {
			t.Fatal("a deletion has begun")
		}
		check(t, fleet.Set(w.Spec))
		if finishSaved(t, w.Client, fleet); !w.works(mine) {
			t.Errorf("the working endpoint was deleted (%d deletions), although its removal was canceled before any deletion", w.deletions())
		}
	})
}

// Remove and Set come before any step. The new spec also names the address that the endpoint has.
func TestCanceledRemovalWithASpecThatDescribesTheEndpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		mine, pinned := w.connect(w.Spec), w.Spec
		pinned.PrivateIPAddress = mine.PrivateIPAddress
		fleet := fleetOf(t, w.Spec)
		fleet.Remove(w.Spec.EndpointID)
		check(t, fleet.Set(pinned))
		if finishSaved(t, w.Client, fleet); !w.works(mine) {
			t.Errorf("the working endpoint was deleted (%d deletions), although the later spec describes it", w.deletions())
		}
	})
}

// The reply to the deletion is lost, the next read is 30 seconds old, and the retry is throttled.
func TestLostDeletionSurvivesAStaleRead(t *testing.T) {
	start := func(t *testing.T) (testbed, *endpoint.Fleet) {
		w := newTestbed(t, simulator.Options{Record: true})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, Steady: true}))
		time.Sleep(5 * time.Minute)
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindLoseReply}))
		fleet.Remove(w.Spec.EndpointID)
		time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, Code: "TooManyRequests", RetryAfter: 10 * time.Second}))
		stepOnce(t, w.Client, fleet)
		return w, fleet
	}
	bubble(t, "Release", func(t *testing.T) {
		w, fleet := start(t)
		released := fleet.Release(w.Spec.EndpointID)
		finishSaved(t, w.Client, fleet)
		if time.Sleep(time.Hour); len(w.Simulator.Snapshot().PrivateEndpoints) == 0 && w.registrations() > 0 {
			t.Errorf("Release returned %d after the fleet had deleted the endpoint, and this remains: %s", released, w.remains())
		}
	})
	bubble(t, "Set", func(t *testing.T) {
		w, fleet := start(t)
		check(t, fleet.Set(w.Spec))
		finishSaved(t, w.Client, fleet)
		time.Sleep(time.Hour)
		if m := fleet.Members()[0]; m.Err == nil && !w.works(m.Endpoint) {
			t.Errorf("ready is %v without an error, but the fleet has deleted the endpoint, and this remains: %s", m.Ready, w.remains())
		}
	})
}

// A lost step has deleted the endpoint. The restarted process calls Set, Remove and Set before it resumes.
func TestSecondCancellationRemembersALostStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, Steady: true}))
		time.Sleep(5 * time.Minute)
		fleet.Remove(w.Spec.EndpointID)
		w.loseStep(fleet)
		check(t, fleet.Set(w.Spec))
		fleet.Remove(w.Spec.EndpointID)
		check(t, fleet.Set(w.Spec))
		w.resume(fleet)
		finishSaved(t, w.Client, fleet)
		time.Sleep(time.Hour)
		if m := fleet.Members()[0]; m.Err == nil && !w.works(m.Endpoint) {
			t.Errorf("ready is %v without an error, but the fleet has deleted the endpoint, and this remains: %s", m.Ready, w.remains())
		}
	})
}

// A resumed removal reads one wrong 404, and an outage stops it. No deletion was ever sent.
func TestCanceledRemovalAfterOneStaleReadAndAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		mine := fleet.Members()[0].Endpoint
		fleet.Remove(w.Spec.EndpointID)
		reload(t, fleet)
		w.missOnce(w.Spec)
		_, err := w.Client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{Resumed: true})
		check(t, err)
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: 503, For: 10 * time.Minute}))
		finishSaved(t, w.Client, fleet)
		if time.Sleep(time.Hour); w.deletions() != 0 || !w.works(mine) {
			t.Fatal("a deletion has begun")
		}
		check(t, fleet.Set(w.Spec))
		fleet.LookNow()
		if finishSaved(t, w.Client, fleet); !w.works(mine) {
			t.Errorf("the working endpoint was deleted (%d deletions), although its removal was canceled before any deletion", w.deletions())
		}
	})
}

// A member's first spec matches a neighbor's endpoint by mistake. Before any step, the member is removed,
// the removal is canceled, the spec is corrected and the member is removed again. No read has matched
// any spec, so Remove must use the current spec and spare the neighbor's endpoint.
func TestRemoveAfterACanceledRemovalUsesTheCorrectedSpec(t *testing.T) {
	t.Parallel()
	for _, field := range []string{"cluster", "subnet"} {
		for name, canceled := range map[string]bool{"canceled removal": true, "no earlier removal": false} {
			bubble(t, field+", "+name, func(t *testing.T) {
				w := newTestbed(t, simulator.Options{})
				theirs, corrected := w.connect(w.Spec), w.Spec
				if field == "cluster" {
					corrected, _ = w.another(simulator.Cluster{})
				} else {
					corrected.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
				}
				fleet := fleetOf(t, w.Spec)
				if canceled {
					fleet.Remove(w.Spec.ID())
					check(t, fleet.Set(w.Spec))
				}
				check(t, fleet.Set(corrected))
				fleet.Remove(corrected.ID())
				if finishSaved(t, w.Client, fleet); !w.works(theirs) {
					t.Error("Remove deleted a working endpoint that only the spec of a canceled removal describes")
				}
			})
		}
	}
}

// A member that has no endpoint is removed and set again with a fixed IP address, once or twice, before
// the next step. Reads then show a neighbor's endpoint, which only the first spec describes. The
// cancellation is final by then, so a later Remove must not use the first spec.
func TestRemoveForgetsTheSpecOfARemovalThatWasCanceledTwice(t *testing.T) {
	t.Parallel()
	for _, twice := range []bool{false, true} {
		bubble(t, fmt.Sprint("twice ", twice), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fixed := w.Spec
			fixed.PrivateIPAddress = "10.0.0.50"
			fleet := fleetOf(t, w.Spec)
			fleet.Remove(w.Spec.EndpointID)
			check(t, fleet.Set(fixed))
			if twice {
				fleet.Remove(w.Spec.EndpointID)
				check(t, fleet.Set(fixed))
			}
			check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Code: "RequestDisallowedByPolicy", Times: -1}))
			finishSaved(t, w.process(), fleet)
			w.Simulator.ClearFaults()
			time.Sleep(24 * time.Hour)
			theirs := w.connect(w.Spec)
			w.checkHourly(fleet)
			if m := fleet.Members()[0]; m.Removing || !errors.Is(m.Err, endpoint.ErrMismatch) {
				t.Fatalf("the member does not reject the neighbor's endpoint: %v", m.Err)
			}
			fleet.Remove(w.Spec.EndpointID)
			finishSaved(t, w.process(), fleet)
			if !w.works(theirs) {
				t.Error("Remove has deleted a neighbor's working endpoint that the member's spec does not describe")
			}
		})
	}
}

// A member that has no endpoint is removed and set again with an IP address outside its subnet. For
// hours, its checks show that there is nothing to remove. A day later, a neighbor uses the name. The
// next drift check must not revive the removal.
func TestDriftCheckDoesNotReviveARemovalAfterFailedPreflights(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		mistyped := w.Spec
		mistyped.PrivateIPAddress = "10.99.0.50"
		fleet := fleetOf(t, w.Spec)
		fleet.Remove(w.Spec.EndpointID)
		check(t, fleet.Set(mistyped))
		w.checkHourly(fleet)
		if m := fleet.Members()[0]; m.Removing || !errors.Is(m.Err, endpoint.ErrInvalidArgument) {
			t.Fatalf("the member is being removed, or does not reject the address: %v", m.Err)
		}
		time.Sleep(24 * time.Hour)
		theirs := w.connect(w.Spec)
		w.checkHourly(fleet)
		if !w.works(theirs) {
			t.Error("a drift check has deleted a neighbor's working endpoint")
		}
	})
}

// A removal fails with an unknown outcome, and an operator finishes it. The member is then set again with a
// spec that the preflight rejects. A day later, a neighbor has a Rejected endpoint with the name, and must keep it.
func TestFailedPreflightsDoNotKeepABegunRemovalPending(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.process(), fleet)
		check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusInternalServerError, Times: -1}))
		fleet.Remove(w.Spec.EndpointID)
		finishSaved(t, w.process(), fleet)
		w.Simulator.ClearFaults()
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		check(t, fleet.Set(w.Spec))
		mistyped := w.Spec
		mistyped.PrivateIPAddress = "10.99.0.50"
		check(t, fleet.Set(mistyped))
		w.checkHourly(fleet)
		time.Sleep(24 * time.Hour)
		w.createInAzure(w.Spec, w.ServiceID)
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		w.checkHourly(fleet)
		if _, err := w.Azure.GetPrivateEndpoint(t.Context(), w.Spec.EndpointID, nil); err != nil {
			t.Error("a drift check has deleted a neighbor's endpoint:", err)
		}
	})
}

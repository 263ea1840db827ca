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
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A member's endpoint is deleted in Azure only, and its spec moves to another cluster. The fleet leaves
// no registration at the first cluster, whenever the member is removed.
func TestRemovalDuringAMoveLeavesNothing(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	cases := testsize.Table(t)
	for n := range 24 {
		addBubble(cases, fmt.Sprint("after step ", n), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finish(t, w.Client, fleet)
			w.deleteInAzure(w.Spec.EndpointID)
			moved, _ := w.another(simulator.Cluster{})
			check(t, fleet.Set(moved))
			for range n {
				step, err := w.Client.StepFleet(t.Context(), fleet, nil)
				check(t, err)
				time.Sleep(time.Until(step.Next))
				reload(t, fleet)
			}
			fleet.Remove(moved.EndpointID)
			finishSaved(t, w.Client, fleet)
			wantNoMembers(t, fleet)
			w.wantNothingLeft()
		})
	}
	cases.Run()
}

// Only a registration is left. Remove and Set move the member to a node group that was just added.
func TestRemovalIsRememberedWhileTheServiceIsCreated(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		short, named := w.Spec, w.Spec
		short.NodeGroup.ID = ""
		w.connect(short)
		w.deleteInAzure(short.EndpointID)
		time.Sleep(15 * time.Minute)
		named.NodeGroup.ID = w.addNodeGroup()
		fleet := fleetOf(t, short)
		fleet.Remove(short.EndpointID)
		check(t, fleet.Set(named))
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// The spec follows an endpoint that was moved by hand. While the fleet cleans up at the former cluster,
// the endpoint is deleted in Azure and the member is removed.
func TestRemoveCleansUpAtBothClusters(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, n := range []int{1, 12} {
		addBubble(cases, fmt.Sprint(n), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			other, _ := w.moveToAnotherCluster(fleet)
			for range n {
				time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
			}
			w.deleteInAzure(w.Spec.EndpointID)
			fleet.Remove(other.EndpointID)
			finishSaved(t, w.Client, fleet)
			wantNoMembers(t, fleet)
			w.wantNothingLeft()
		})
	}
	cases.Run()
}

// A removal's first read misses the endpoint. Nothing is deleted, and Set cancels the removal.
func TestCanceledRemovalAfterOneStaleRead(t *testing.T) {
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		mine := fleet.Members()[0].Endpoint
		fleet.Remove(w.Spec.EndpointID)
		w.missOnce(w.Spec)
		if stepOnce(t, w.Client, fleet); w.deletions() != 0 {
			t.Fatal("a deletion has begun")
		}
		check(t, fleet.Set(w.Spec))
		finishSaved(t, w.Client, fleet)
		w.wantWorking(mine)
		wantMembers(t, fleet, "tidb: ready")
	})
}

// The endpoint was already deleted in Azure when the fleet first read it, so the member reports its
// registration as unusable. Then the member is removed, and set with another node group.
func TestMemberThatOnlyHadARegistrationMoves(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		short, changed := w.Spec, w.Spec
		w.deleteInAzure(w.Spec.EndpointID)
		short.NodeGroup.ID, changed.NodeGroup.ID = "", w.addNodeGroup()
		time.Sleep(15 * time.Minute)
		fleet := fleetOf(t, short)
		finishSaved(t, w.Client, fleet)
		fleet.Remove(short.EndpointID)
		check(t, fleet.Set(changed))
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Only a registration is left. The caller calls Remove, Set with another node group, and one more
// method before the next step.
func TestRemovalOfARegistrationSurvivesAThirdCall(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, third := range map[string]func(*testing.T, *endpoint.Fleet, endpoint.Spec){
		"Remove": func(_ *testing.T, fleet *endpoint.Fleet, spec endpoint.Spec) { fleet.Remove(spec.EndpointID) },
		"Set": func(t *testing.T, fleet *endpoint.Fleet, spec endpoint.Spec) {
			spec.Tags = map[string]string{"team": "orders"}
			check(t, fleet.Set(spec))
		},
	} {
		addBubble(cases, name, func(t *testing.T) {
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
			for _, c := range w.Simulator.Snapshot().Connections {
				if c.ID == old.ID {
					t.Errorf("the fleet reports nothing, and the registration that was to be removed is still %s", c.State)
				}
			}
			w.wantConnected(fleet, name == "Set")
		})
	}
	cases.Run()
}

// A member is re-created in another subnet, and then gets its first spec back. One step still reads the
// deleted endpoint. Remove must delete the endpoint that the fleet created in the second subnet.
func TestRemoveAfterAStaleReadOfTheMembersPredecessor(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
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
		check(t, fleet.Set(w.Spec))
		stepOnce(t, stale.process(), fleet)
		finishSaved(t, w.Client, fleet)

		fleet.Remove(w.Spec.ID())
		finishSaved(t, w.Client, fleet)
		w.wantNothingLeft()
		wantNoMembers(t, fleet)
	})
}

// A member's creation gets server errors, and the member moves to another cluster. While the fleet
// checks the first cluster for a registration, its owner connects the new spec by hand. No spec has
// matched an endpoint yet, so Remove deletes the endpoint of the current spec. Before the cleanup
// has started, Remove keeps that endpoint and reports the mismatch.
func TestRemoveDuringACleanupStillRemovesTheCurrentSpec(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for when, want := range map[string]struct{ members, clouds string }{
		"before the cleanup": {"tidb: removing Mismatch", "tidb: Approved ACTIVE"},
		"during the cleanup": {},
		"after the cleanup":  {},
	} {
		addBubble(cases, when, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			moved, _ := w.another(simulator.Cluster{})
			w.activeService(moved)
			w.refuseCreations()
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			w.clearFaults()
			time.Sleep(time.Hour)

			check(t, fleet.Set(moved))
			stepOnce(t, w.Client, fleet)
			if when != "before the cleanup" {
				w.stepUntil(fleet, func() bool { return fleet.Members()[0].Removing })
			}
			if when == "after the cleanup" {
				w.stepUntil(fleet, func() bool { return !fleet.Members()[0].Removing })
			}
			w.connect(moved)
			fleet.Remove(moved.ID())
			finishSaved(t, w.Client, fleet)
			wantMembers(t, fleet, want.members)
			w.wantClouds(want.clouds)
		})
	}
	cases.Run()
}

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
		w.wantConnected(fleet, true)
		if state := w.stateOf(old.ID); state != "" {
			t.Errorf("the old registration is still %s", state)
		}
	}
	cases := testsize.Table(t)
	addBubble(cases, "to the default group", func(t *testing.T) {
		w, short, named := start(t)
		move(t, w, named, short, true)
	})
	addBubble(cases, "from the default group before a step", func(t *testing.T) {
		w, short, named := start(t)
		move(t, w, short, named, false)
	})
	cases.Run()
}

// A ready member's endpoint is deleted in Azure. The fleet creates another, but cannot delete the old
// registration yet. That endpoint is deleted too, further creations get a server error, and the member
// moves to another cluster. The fleet deletes the registration at the first cluster.
func TestMoveAfterAFailedRecreationDeletesTheOldRegistration(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, refused := range map[string]bool{"no further creation": false, "server error": true} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet, moved := w.readyThenDeletedInAzure()
			w.refuseUnregistrations()
			finishSaved(t, w.Client, fleet)
			w.deleteInAzure(w.Spec.EndpointID)
			if time.Sleep(time.Hour); refused {
				w.refuseCreations()
				fleet.LookNow()
				finishSaved(t, w.Client, fleet)
			}
			w.clearFaults()
			time.Sleep(time.Hour)
			w.wantMoveAndRemoveToLeaveNothing(fleet, moved)
		})
	}
	cases.Run()
}

// A fleet in memory re-creates and registers the endpoint of a member that was ready. While TiDB Cloud's
// reads do not show the new registration yet, somebody deletes the private endpoint, and the member moves
// to another cluster. The fleet must delete that registration.
func TestMoveDeletesARegistrationThatLaggingReadsHid(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 100 * time.Second, Steady: true}})
		moved, _ := w.another(simulator.Cluster{})
		fleet := fleetOf(t, w.Spec)
		finish(t, w.Client, fleet)
		if m := fleet.Members()[0]; !m.Ready {
			t.Fatal("the member is not ready:", m.Err)
		}
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		time.Sleep(time.Hour)
		fleet.LookNow()
		until := func(done func(endpoint.EndpointSnapshot) bool) {
			t.Helper()
			for next := stepOnce(t, w.Client, fleet); !done(fleet.Members()[0].Endpoint); next = stepOnce(t, w.Client, fleet) {
				if next.IsZero() {
					t.Fatal("the fleet has stopped too early")
				}
				time.Sleep(time.Until(next))
			}
		}
		until(func(e endpoint.EndpointSnapshot) bool { return w.registrations() == 1 && e.Connection.ID == "" })
		w.deleteInAzure(w.Spec.EndpointID)
		until(func(e endpoint.EndpointSnapshot) bool { return e.ProvisioningState == "" })

		check(t, fleet.Set(moved))
		finish(t, w.Client, fleet)
		check(t, fleet.Members()[0].Err)
		fleet.Remove(moved.ID())
		finish(t, w.Client, fleet)
		time.Sleep(time.Hour)
		wantNoMembers(t, fleet)
		w.wantNothingLeft()
	})
}

// An operator sets another cluster, subnet or node group for a
// member, is told that the endpoint does not fit, and removes the member. The fleet has made the
// endpoint, and must remove it.
func TestFleetRemovesItsEndpointAfterItsSpecHasChanged(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, change := range map[string]func(testbed, *endpoint.Spec){
		"cluster": func(w testbed, spec *endpoint.Spec) { *spec, _ = w.another(simulator.Cluster{}) },
		"subnet": func(w testbed, spec *endpoint.Spec) {
			spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		},
		"node group": func(w testbed, spec *endpoint.Spec) {
			spec.NodeGroup.ID = w.addNodeGroup()
			time.Sleep(15 * time.Minute)
		},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet, changed := fleetOf(t, w.Spec), w.Spec
			finishSaved(t, w.Client, fleet)
			change(w, &changed)
			check(t, fleet.Set(changed))
			finishSaved(t, w.Client, fleet)
			wantMembers(t, fleet, "tidb: Mismatch")
			fleet.Remove(changed.EndpointID)
			finishSaved(t, w.Client, fleet)
			wantNoMembers(t, fleet)
			w.wantNothingLeft()
		})
	}
	cases.Run()
}

// Somebody deletes a member's private endpoint, and an
// operator sets another node group for it. The old registration keeps a host name for an address that
// the new endpoint gets. The fleet must delete it.
func TestFleetLeavesNoRegistrationAtItsFormerNodeGroup(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet, changed := fleetOf(t, w.Spec), w.Spec
		finishSaved(t, w.Client, fleet)
		w.deleteInAzure(w.Spec.EndpointID)
		changed.NodeGroup.ID = w.addNodeGroup()
		time.Sleep(15 * time.Minute)
		check(t, fleet.Set(changed))
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// An endpoint moves to another cluster as the manual describes, by Remove and
// Set in one go. The outcome of one step is lost, and another process takes it again with Resumed.
// Whichever step that is, the member must get ready, at the latest when it is checked again.
func TestMoveSurvivesALostStep(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for lost := range 8 {
		addBubble(cases, fmt.Sprint("step ", lost), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			second, _ := w.another(simulator.Cluster{})
			fleet.Remove(w.Spec.EndpointID)
			check(t, fleet.Set(second))
			for i := range 1000 {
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
			wantMembers(t, fleet, "tidb: ready")
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// The response to a creation is lost, and the spec then gets a subnet that does not exist. That error
// comes within seconds, while Azure does not show the endpoint yet. Remove still deletes the endpoint.
func TestQuickErrorKeepsTheClaimOfALostCreation(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, lag := range []time.Duration{0, time.Minute} {
		addBubble(cases, fmt.Sprint("lag ", lag), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			time.Sleep(time.Hour)
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: lag, Steady: true}))
			check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindLoseReply}))
			fleet, changed := fleetOf(t, w.Spec), w.Spec
			stepOnce(t, w.Client, fleet)
			changed.SubnetID.Name = "mistyped"
			check(t, fleet.Set(changed))
			finishSaved(t, w.Client, fleet)
			time.Sleep(time.Hour)
			w.wantRemoveToDeleteEverything(fleet)
		})
	}
	cases.Run()
}

// Azure has accepted a creation, and the subnet changes. A stale read causes a second creation, which
// gets a server error. The member reports ErrMismatch, and Remove still deletes its first endpoint.
func TestFailedSecondCreationKeepsTheMembersClaim(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, fails := range []bool{false, true} {
		addBubble(cases, fmt.Sprint("server error ", fails), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			fleet, changed := fleetOf(t, w.Spec), w.Spec
			changed.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
			time.Sleep(time.Hour)
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, Steady: true}))
			stepOnce(t, w.Client, fleet)
			if fails {
				check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable}))
			}
			check(t, fleet.Set(changed))
			finishSaved(t, w.Client, fleet)
			time.Sleep(time.Hour)
			fleet.LookNow()
			finishSaved(t, w.Client, fleet)
			if err := fleet.Members()[0].Err; !errors.Is(err, endpoint.ErrMismatch) {
				t.Fatalf("the error is %v, want ErrMismatch", err)
			}
			w.wantRemoveToDeleteEverything(fleet)
		})
	}
	cases.Run()
}

// A creation takes effect but gets no response, and the subnet changes while Azure lags. Remove deletes
// the member's endpoint, also if an earlier creation failed with a server error.
func TestEarlierFailedCreationDoesNotExpireTheClaimOfALostOne(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, failedBefore := range []bool{false, true} {
		addBubble(cases, fmt.Sprint("failed before ", failedBefore), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			changed := w.Spec
			changed.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
			fleet := fleetOf(t, w.Spec)
			if failedBefore {
				w.refuseCreations()
				finishSaved(t, w.Client, fleet)
				w.clearFaults()
			}
			time.Sleep(time.Hour)
			w.loseCreationWhileAzureLags(fleet)
			w.wantRemovedAfterSet(fleet, changed)
		})
	}
	cases.Run()
}

// A member's endpoint is deleted in Azure. Its re-creation takes effect but gets no response, and the
// subnet changes while Azure lags. The endpoint cannot be told from a neighbor's, so Remove reports it.
func TestLostRecreationUnderAChangedSpecIsReported(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		spec := w.Spec
		spec.MaxReplacements = 1
		changed := spec
		changed.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		fleet := fleetOf(t, spec)
		finishSaved(t, w.Client, fleet)
		w.deleteInAzure(spec.EndpointID)
		time.Sleep(time.Hour)
		w.loseCreationWhileAzureLags(fleet)
		check(t, fleet.Set(changed))
		finishSaved(t, w.Client, fleet)
		fleet.Remove(spec.ID())
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: removing Mismatch")
		w.wantClouds("tidb: Pending ACTIVE")
	})
}

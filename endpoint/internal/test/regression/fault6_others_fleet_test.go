package regression

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Terraform re-creates a member's endpoint. The fleet registers it again, but TiDB Cloud has an outage
// before it responds. The endpoint is later connected to another cluster, and the member follows it. The
// fleet must report its second registration, although the new endpoint is Approved at the same address.
func TestMoveReportsARegistrationWhoseResponseWasLost(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec := w.Spec
		spec.MaxReplacements = 1
		moved, _ := w.another(simulator.Cluster{})
		fleet := fleetOf(t, spec)
		finishSaved(t, w.Client, fleet)
		first := fleet.Members()[0].Endpoint.Connection.ID

		w.deleteInAzure(spec.EndpointID)
		w.createInAzure(spec, w.activeService(spec))
		lost := w.on(registers, w.whileState(first, "")).replace(tidbTimeout)
		client := w.process(w.on(toTiDB, lost.hasFired).respond(tidbUnavailable), lost)
		fleet.LookNow()
		finishSaved(t, client, fleet)

		time.Sleep(time.Hour) // the registration becomes Active
		w.deleteInAzure(spec.EndpointID)
		w.connect(moved)
		check(t, fleet.Set(moved))
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: removing Mismatch")
		w.wantClouds("tidb: Approved ACTIVE ACTIVE")
	})
}

// A member never had an endpoint, because a neighbor uses its name for another cluster. Its removal
// ends with ErrMismatch. It must stay that way when the neighbor later moves to the member's cluster.
func TestRejectedRemovalSparesANeighborThatChangesItsCluster(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		neighbor, _ := w.another(simulator.Cluster{})
		w.connect(neighbor)
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		w.removeInVain(fleet, w.Spec)
		check(t, w.process().Disconnect(t.Context(), neighbor, nil))
		time.Sleep(5 * time.Minute)
		theirs := w.connect(w.Spec)
		w.checkHourly(fleet)
		w.wantWorking(theirs)
		wantMembers(t, fleet, "tidb: removing Mismatch")
	})
}

// A member's endpoint is gone from both clouds, and a neighbor uses the name in another subnet. The
// removal ends with ErrMismatch. Later drift checks must not delete the neighbor's registration.
func TestRejectedRemovalOfAFormerOwnerSparesANeighborsRegistration(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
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
		wantMembers(t, fleet, "tidb: removing Mismatch")
		w.wantClouds("tidb: ACTIVE")
	})
}

// A removal has ended with ErrMismatch. Another member uses the IP address of its spec and is removed
// too. Freeing that address must not repeat the rejected removal.
func TestFreedAddressDoesNotRepeatARejectedRemoval(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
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
		wantMembers(t, fleet, "tidb: removing Mismatch")
		w.wantClouds("tidb: ACTIVE")
	})
}

// A member's private endpoint is deleted in Azure, so only its registration is left. A neighbor uses the
// name for another cluster, and the member's removal ends with ErrMismatch. A day later the neighbor moves
// to the member's cluster. The fleet's drift checks must leave the neighbor's endpoint alone, as they do
// if the member has no registration left.
func TestRejectedRemovalWithALeftoverSparesANeighborThatChangesItsCluster(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, saved := range map[string]bool{"in memory": false, "saved": true} {
		addBubble(cases, name, func(t *testing.T) {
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
			checkForADay()
			w.wantWorking(theirs)
			wantMembers(t, fleet, "tidb: removing Mismatch")
		})
	}
	cases.Run()
}

// A member never matched, because a neighbor's endpoint has its name, so its removal fails. The neighbor
// then deletes that endpoint in Azure. A retry of the removal must leave the neighbor's registration alone.
func TestRetriedRemovalSparesANeighborsRegistration(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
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
		finishSaved(t, w.Client, fleet)
		w.wantActive(theirs.Connection.ID)
		wantMembers(t, fleet, "tidb: removing Mismatch")
		w.wantClouds("tidb: ACTIVE")
	})
}

// The name is reused at the former cluster while a removed member cleans up there.
func TestCleanupAfterARemovalReportsItsRegistration(t *testing.T) {
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		other, _ := w.moveToAnotherCluster(fleet)
		stepOnce(t, w.Client, fleet)
		fleet.Remove(other.EndpointID)
		for fleet.Members()[0].Spec.NodeGroup != w.Spec.NodeGroup {
			time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		}
		w.createInAzure(w.Spec, w.ServiceID)
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: removing Mismatch")
		w.wantClouds("tidb: Pending ACTIVE")
	})
}

// A fleet is saved when a member is about to be accepted, and
// continues a day later. Meanwhile Terraform has made the private endpoint again, with another address.
// The host name must not be made to point to the old one.
func TestSavedFleetRegistersThePresentAddress(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.createInAzure(w.Spec, w.ServiceID)
		check(t, w.Simulator.InjectFault(simulator.Fault{Path: "networkInterfaces/*", Kind: simulator.FaultKindDelayReply, Delay: 2 * time.Second}))
		fleet := fleetOf(t, w.Spec)
		_, err := w.Client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{MaxDuration: time.Second})
		check(t, err)
		if action := fleet.Members()[0].Action; action != endpoint.ActionAccept {
			t.Fatalf("the step has ended before %q, want it to end before the acceptance", action)
		}
		w.deleteInAzure(w.Spec.EndpointID)
		terraform := w.Spec
		terraform.PrivateIPAddress = "10.0.7.7"
		w.createInAzure(terraform, w.ServiceID)
		time.Sleep(24 * time.Hour)
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Terraform replaces a member's private endpoint,
// and Azure gives the new one the old address, as it usually does. A fleet in memory registers it again. A
// saved fleet holds the old network interface too, so it must do the same in another process.
func TestSavedFleetRegistersANewEndpointAtTheOldAddress(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, name := range []string{"same process", "new process"} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.Spec.MaxReplacements = 1
			fleet, client := fleetOf(t, w.Spec), w.Client
			finishSaved(t, client, fleet)
			w.deleteInAzure(w.Spec.EndpointID)
			w.createInAzure(w.Spec, w.ServiceID)
			if time.Sleep(time.Hour); name == "new process" {
				client = w.process()
			}
			fleet.LookNow()
			finishSaved(t, client, fleet)
			wantMembers(t, fleet, "tidb: ready")
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// A removal has deleted an endpoint that was never registered. A neighbor uses the free name in
// another subnet. One outdated read of Azure must not cost the neighbor its registration.
func TestRemovalSparesANeighborsRegistration(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	addBubble(cases, "fleet and one wrong response", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, neighbor := fleetOf(t, w.Spec), w.Spec
		neighbor.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		stepOnce(t, w.Client, fleet)
		time.Sleep(25 * time.Second)
		fleet.Remove(w.Spec.EndpointID)
		for next := stepOnce(t, w.Client, fleet); len(w.Simulator.Snapshot().PrivateEndpoints) > 0; next = stepOnce(t, w.Client, fleet) {
			time.Sleep(time.Until(next))
		}
		theirs := w.connect(neighbor) // while the fleet's worker is down
		check(t, w.Simulator.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Method: "GET", Path: w.Spec.EndpointID.String(), Status: 404, Code: "ResourceNotFound"}))
		finishSaved(t, w.process(), fleet)
		w.wantWorking(theirs)
		wantMembers(t, fleet, "tidb: removing Mismatch")
	})
	// After 100 seconds, Disconnect has already finished.
	for after, want := range map[time.Duration]endpoint.Code{15 * time.Second: endpoint.CodeMismatch, 100 * time.Second: ""} {
		addBubble(cases, fmt.Sprint("Disconnect and lag ", after), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 60 * time.Second, Steady: true}})
			neighbor := w.Spec
			neighbor.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
			w.startCreating(w.Spec)
			time.Sleep(5 * time.Minute)
			done := make(chan struct{})
			go func() {
				defer close(done)
				wantCode(t, w.process().Disconnect(t.Context(), w.Spec, nil), want)
			}()
			time.Sleep(after)
			w.startCreating(neighbor)
			time.Sleep(25 * time.Second)
			theirs := w.register(neighbor, "10.9.0.4")
			<-done
			time.Sleep(10 * time.Minute)
			w.wantActive(theirs)
		})
	}
	cases.Run()
}

// A removal has deleted an unregistered endpoint, and then its process is down for 20 minutes. A neighbor
// uses the name in another subnet. TiDB Cloud discovers that endpoint before Azure's reads show it.
func TestRemovalSparesADiscoveredNeighbor(t *testing.T) {
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		fleet, theirs := fleetOf(t, w.Spec), w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		w.stepUntilCreating(fleet)
		time.Sleep(25 * time.Second)
		fleet.Remove(w.Spec.EndpointID)
		time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		stepOnce(t, w.Client, fleet)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 75 * time.Second, Steady: true}))
		time.Sleep(20 * time.Minute)
		w.startCreating(theirs)
		time.Sleep(55 * time.Second)
		finishSaved(t, w.Client, fleet)
		if status := w.Simulator.Snapshot().PrivateEndpoints[0].ConnectionStatus; status != "Pending" {
			t.Errorf("the removal has left the neighbor's endpoint %s", status)
		}
		wantMembers(t, fleet, "tidb: removing Mismatch")
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}

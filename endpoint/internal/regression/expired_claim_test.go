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

// failOneCreation takes steps until Azure has answered a creation with a server error and no effect.
func (w testbed) failOneCreation(fleet *endpoint.Fleet) {
	w.t.Helper()
	failed := false
	client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		if r.Method != http.MethodPut {
			return w.Simulator.Do(r)
		}
		failed = true
		return answer(r, http.StatusServiceUnavailable, `{"error":{"code":"ServiceUnavailable","message":"try again"}}`)
	})
	for next := stepOnce(w.t, client, fleet); !failed; next = stepOnce(w.t, client, fleet) {
		if next.IsZero() {
			w.t.Fatal("the fleet sends no creation")
		}
		time.Sleep(time.Until(next))
	}
}

// seeNoEndpointForHours lets a fleet check its member every hour while a policy denies its creations.
func (w testbed) seeNoEndpointForHours(fleet *endpoint.Fleet) {
	w.t.Helper()
	check(w.t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Code: "RequestDisallowedByPolicy", Times: -1}))
	for range 3 {
		fleet.LookNow()
		finishSaved(w.t, w.Client, fleet)
		if m := fleet.Members()[0]; m.Err == nil || m.Endpoint.ProvisioningState != "" {
			w.t.Fatalf("the member has the state %q and the error %v, want no endpoint and an error", m.Endpoint.ProvisioningState, m.Err)
		}
		time.Sleep(time.Hour)
	}
	w.Simulator.ClearFaults()
}

// wantRemoveToSpare lets a member reject a neighbor's endpoint, and then removes the member.
func (w testbed) wantRemoveToSpare(fleet *endpoint.Fleet, theirs endpoint.EndpointSnapshot) {
	w.t.Helper()
	fleet.LookNow()
	finishSaved(w.t, w.Client, fleet)
	if err := fleet.Members()[0].Err; !errors.Is(err, endpoint.ErrMismatch) {
		w.t.Fatalf("the error is %v, want ErrMismatch", err)
	}
	fleet.Remove(theirs.ID)
	if finishSaved(w.t, w.Client, fleet); !w.works(theirs) {
		w.t.Error("Remove deleted a neighbor's working endpoint, although the member never had an endpoint")
	}
}

// During one Azure outage, creations in two subnets get a server error. The fleet then sees for hours that
// neither had an effect. A neighbor later uses the name in one of these subnets, and Remove spares it.
func TestRemoveSparesANeighborAfterTwoCreationsWithoutEffect(t *testing.T) {
	t.Parallel()
	for name, third := range map[string]bool{"first subnet": false, "second subnet": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			second, theirs := w.Spec, w.Spec
			second.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.8.0.0/16"})
			fleet := fleetOf(t, w.Spec)
			w.failOneCreation(fleet)
			check(t, fleet.Set(second))
			w.failOneCreation(fleet)
			if third {
				last := w.Spec
				last.SubnetID, theirs = w.subnet(simulator.VirtualNetwork{Name: "third", AddressPrefix: "10.9.0.0/16"}), second
				check(t, fleet.Set(last))
			}
			w.seeNoEndpointForHours(fleet)
			w.wantRemoveToSpare(fleet, w.connect(theirs))
		})
	}
}

// A creation gets a server error, and the fleet sees for hours that it had no effect. A neighbor then uses
// the name in that subnet, and the member gets another subnet. Remove spares the neighbor's endpoint.
func TestRemoveSparesANeighborAfterAnAbsenceConfirmedUnderTheSameSpec(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, changed := fleetOf(t, w.Spec), w.Spec
		changed.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.8.0.0/16"})
		w.failOneCreation(fleet)
		w.seeNoEndpointForHours(fleet)
		theirs := w.connect(w.Spec)
		check(t, fleet.Set(changed))
		w.wantRemoveToSpare(fleet, theirs)
	})
}

// A creation with a custom interface name gets a server error. The member gets another subnet, and sees for
// hours that there is no endpoint. Remove spares a neighbor that follows the same naming convention.
func TestRemoveSparesANeighborAfterAFailedCreationWithACustomInterface(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		spec.CustomNetworkInterfaceName = spec.EndpointID.Name + "-nic"
		fleet, changed := fleetOf(t, spec), spec
		changed.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.8.0.0/16"})
		w.failOneCreation(fleet)
		check(t, fleet.Set(changed))
		w.seeNoEndpointForHours(fleet)
		w.wantRemoveToSpare(fleet, w.connect(spec))
	})
}

// A creation gets a server error and has no effect. Reconcile sees for hours that there is no endpoint, but
// fails because the new subnet is in another region. The finalizer spares a neighbor in the first subnet.
func TestFinalizerSparesANeighborAfterReadsThatEndedWithAnError(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.activeService(w.Spec)
		w.refuseCreations()
		_, state := w.callUntil((*endpoint.Client).Reconcile, w.Spec, "", endpoint.ActionConfirm)
		w.Simulator.ClearFaults()
		changed := w.Spec
		changed.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "west", AddressPrefix: "10.9.0.0/16", Location: "westus2"})
		for range 3 {
			state = w.callUntilError((*endpoint.Client).Reconcile, changed, state)
			time.Sleep(time.Hour)
		}
		theirs := w.connect(w.Spec)
		if _, err := w.finalized(changed, state); !errors.Is(err, endpoint.ErrMismatch) {
			check(t, err)
		}
		if !w.works(theirs) {
			t.Error("the finalizer deleted a neighbor's working endpoint, although the object never had an endpoint")
		}
	})
}

// A spec finds a leftover registration, and Azure fails every creation. The spec then gets a subnet that
// does not exist, and hours of reads show no endpoint. A neighbor then connects the name in the first
// subnet. The finalizer leaves that endpoint alone.
func TestFinalizerSparesANeighborAfterAFailedCreationOverALeftover(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		spec := w.Spec
		spec.MaxReplacements = 1
		w.refuseCreations()
		state := w.callUntilError((*endpoint.Client).Reconcile, spec, "")
		w.Simulator.ClearFaults()
		changed := spec
		changed.SubnetID.Name = "missing"
		for range 6 {
			state = w.callUntilError((*endpoint.Client).Reconcile, changed, state)
			time.Sleep(time.Hour)
		}
		theirs := w.connect(spec)
		state = w.callUntilError((*endpoint.Client).Reconcile, changed, state)
		if result, err := w.finalized(changed, state); !w.works(theirs) {
			t.Errorf("the finalizer has deleted a neighbor's working endpoint, and returns %v, %q", err, result.Message)
		}
	})
}

// A member finds a leftover registration, and Azure fails its creation with a custom network interface
// name. The spec then gets a subnet that does not exist, and hours of reads show no endpoint. A neighbor
// then connects the first spec. Remove leaves that endpoint alone.
func TestRemoveSparesANeighborAfterAFailedCreationOverALeftover(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		spec := w.Spec
		spec.MaxReplacements, spec.CustomNetworkInterfaceName = 1, "orders-nic"
		fleet := fleetOf(t, spec)
		w.refuseCreations()
		finishSaved(t, w.Client, fleet)
		w.Simulator.ClearFaults()
		changed := spec
		changed.SubnetID.Name = "missing"
		check(t, fleet.Set(changed))
		for range 6 {
			finishSaved(t, w.Client, fleet)
			time.Sleep(time.Hour)
			fleet.LookNow()
		}
		theirs := w.connect(spec)
		finishSaved(t, w.Client, fleet)
		fleet.Remove(spec.ID())
		if finishSaved(t, w.Client, fleet); !w.works(theirs) {
			t.Error("Remove has deleted a neighbor's working endpoint")
		}
	})
}

// The fleet re-creates an endpoint that was deleted in Azure, and the response is lost. The member gets
// another cluster, and one read misses the new endpoint. The caller removes the member while the fleet
// cleans up the first cluster. The removal reports that the endpoint remains.
func TestRemoveDuringACleanupReportsTheEndpointOfALostRecreation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, moved := w.readyThenDeletedInAzure()
		lossy := w.clientWithLostCreations()
		for next := stepOnce(t, lossy, fleet); len(w.Simulator.Snapshot().PrivateEndpoints) == 0; next = stepOnce(t, lossy, fleet) {
			if next.IsZero() {
				t.Fatal("the fleet creates nothing")
			}
			time.Sleep(time.Until(next))
		}
		check(t, fleet.Set(moved))
		time.Sleep(5 * time.Minute)
		w.missOnce(w.Spec)
		for next := stepOnce(t, w.Client, fleet); !next.IsZero() && !fleet.Members()[0].Removing; next = stepOnce(t, w.Client, fleet) {
			time.Sleep(time.Until(next))
			reload(t, fleet)
		}

		fleet.Remove(moved.ID())
		finishSaved(t, w.Client, fleet)
		if fleet.Len() == 0 {
			t.Fatalf("the removal reported success, but %s remain", w.remains())
		}
		if err := fleet.Members()[0].Err; !errors.Is(err, endpoint.ErrMismatch) {
			t.Errorf("got %v, want a mismatch", err)
		}
	})
}

// fleetWithAFailedCreation returns a fleet whose member has never had an endpoint, because its only
// creation got a server error. If leftover is set, a former user of the name has left a registration.
func (w testbed) fleetWithAFailedCreation(leftover bool) (*endpoint.Fleet, endpoint.Spec) {
	w.t.Helper()
	if leftover {
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
	}
	spec := w.Spec
	spec.MaxReplacements = 1
	fleet := fleetOf(w.t, spec)
	w.failOneCreation(fleet)
	return fleet, spec
}

// A member's only creation has no effect. Its spec gets a subnet that does not exist, and hours of reads
// show no endpoint. A neighbor then creates an endpoint with Terraform in the first subnet. Remove
// leaves that endpoint alone, whether or not the name has a leftover registration.
func TestCleanupDoesNotReviveAnExpiredClaim(t *testing.T) {
	t.Parallel()
	for _, leftover := range []bool{false, true} {
		bubble(t, fmt.Sprint("leftover ", leftover), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			service := w.activeService(w.Spec)
			fleet, changed := w.fleetWithAFailedCreation(leftover)
			changed.SubnetID.Name = "missing"
			check(t, fleet.Set(changed))
			w.seeNoEndpointForHours(fleet)

			w.createInAzure(w.Spec, service)
			fleet.LookNow()
			if finishSaved(t, w.Client, fleet); !errors.Is(fleet.Members()[0].Err, endpoint.ErrMismatch) {
				t.Fatalf("the member has the error %v, want ErrMismatch", fleet.Members()[0].Err)
			}
			fleet.Remove(changed.EndpointID)
			if finishSaved(t, w.Client, fleet); len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
				t.Error("Remove deleted a neighbor's endpoint, although the member never had one")
			}
		})
	}
}

// A member's creation has no effect, and hours of reads under the same spec show no endpoint. A neighbor
// then connects the name in that subnet, and the member's spec moves to another subnet. Remove leaves
// the neighbor's endpoint alone, whether or not the name had a leftover registration.
func TestClaimOverALeftoverExpiresUnderTheSameSpec(t *testing.T) {
	t.Parallel()
	for _, leftover := range []bool{false, true} {
		bubble(t, fmt.Sprint("leftover ", leftover), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet, spec := w.fleetWithAFailedCreation(leftover)
			w.seeNoEndpointForHours(fleet)

			theirs := w.connect(spec)
			spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
			check(t, fleet.Set(spec))
			w.wantRemoveToSpare(fleet, theirs)
		})
	}
}

// A member's creation gets server errors. A neighbor takes the name for another cluster, and the member
// reads that endpoint an hour later, which proves that its creation had no effect. The neighbor later
// moves to the member's cluster, and the member to another subnet. Remove keeps the neighbor's endpoint.
func TestEndpointOfAnotherClusterEndsTheClaimOfAFailedCreation(t *testing.T) {
	t.Parallel()
	for _, where := range []string{"another subnet", "the same subnet"} {
		bubble(t, where, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			first, _ := w.another(simulator.Cluster{})
			if where == "another subnet" {
				first.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.8.0.0/16"})
			}
			changed := w.Spec
			changed.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
			w.refuseCreations()
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			w.Simulator.ClearFaults()

			w.connect(first)
			time.Sleep(time.Hour)
			fleet.LookNow()
			finishSaved(t, w.Client, fleet)
			if err := fleet.Members()[0].Err; !errors.Is(err, endpoint.ErrMismatch) {
				t.Fatalf("the error is %v, want ErrMismatch", err)
			}
			check(t, w.process().Disconnect(t.Context(), first, nil))
			time.Sleep(time.Hour)
			theirs := w.connect(w.Spec)

			check(t, fleet.Set(changed))
			finishSaved(t, w.Client, fleet)
			fleet.Remove(changed.ID())
			finishSaved(t, w.Client, fleet)
			if !w.works(theirs) {
				t.Error("Remove deleted the neighbor's working endpoint")
			}
		})
	}
}

// A creation gets a server error, and a neighbor takes the name for another cluster. The object is then
// renamed. The finalizer does not report the neighbor's endpoint as the object's own.
func TestFinalizerDoesNotRecordTheEndpointOfAnotherCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		other, _ := w.another(simulator.Cluster{})
		w.refuseCreations()
		state := w.callUntilError((*endpoint.Client).Reconcile, w.Spec, "")
		w.Simulator.ClearFaults()
		w.connect(other)
		state = w.callUntilError((*endpoint.Client).Reconcile, w.Spec, state)
		renamed := withAnotherName(w.Spec)
		result, err := w.finalized(renamed, w.reconciled(renamed, state))
		if check(t, err); result.Message != "" {
			t.Errorf("the object never had that endpoint, but the warning is %q", result.Message)
		}
	})
}

// The response to a creation is lost, and the member's subnet is then edited. Reads show the member's
// endpoint for minutes, until one read misses it. Remove must still delete the endpoint, whether or not
// its network interface has a custom name.
func TestOneMissedReadKeepsTheClaimOfAnEndpointWithACustomInterface(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"", "orders-nic"} {
		bubble(t, fmt.Sprintf("interface %q", name), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.CustomNetworkInterfaceName = name
			fleet, client := fleetOf(t, spec), w.clientWithLostCreations()
			for len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
				time.Sleep(time.Until(stepOnce(t, client, fleet)))
			}
			spec.SubnetID = w.secondSubnet()
			check(t, fleet.Set(spec))
			finishSaved(t, w.Client, fleet)
			time.Sleep(time.Hour)
			w.missOnce(spec)
			fleet.LookNow()
			finishSaved(t, w.Client, fleet)
			fleet.Remove(spec.EndpointID)
			if finishSaved(t, w.Client, fleet); w.remains() != "" {
				member, _ := fleet.Member(spec.EndpointID)
				t.Errorf("Remove leaves %s: %v", w.remains(), member.Err)
			}
		})
	}
}

package regression

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A removal has deleted an endpoint that was never registered. A neighbor uses the free name in
// another subnet. One outdated read of Azure must not cost the neighbor its registration.
func TestRemovalSparesANeighborsRegistration(t *testing.T) {
	t.Parallel()
	bubble(t, "fleet and one wrong response", func(t *testing.T) {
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
		if finishSaved(t, w.process(), fleet); !w.works(theirs) {
			t.Errorf("the neighbor's working connection was cut; its registration is %q", w.stateOf(theirs.Connection.ID))
		}
	})
	for _, after := range []time.Duration{15 * time.Second, 100 * time.Second} {
		bubble(t, fmt.Sprint("Disconnect and lag ", after), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 60 * time.Second, Steady: true}})
			neighbor := w.Spec
			neighbor.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
			w.startCreating(w.Spec)
			time.Sleep(5 * time.Minute)
			done := make(chan struct{})
			go func() {
				defer close(done)
				_ = w.process().Disconnect(t.Context(), w.Spec, nil) // it may report the neighbor as a mismatch
			}()
			time.Sleep(after)
			w.startCreating(neighbor)
			time.Sleep(25 * time.Second)
			theirs := w.register(neighbor, "10.9.0.4")
			<-done
			if time.Sleep(10 * time.Minute); w.stateOf(theirs) == "" {
				t.Errorf("the neighbor's registration was deleted")
			}
		})
	}
}

// A replacement has deleted the private endpoint, and TiDB Cloud fails to delete the registration. An
// operator finishes the repair by hand. One read that misses the new endpoint must delete nothing.
func TestInterruptedReplacementSparesANewRegistration(t *testing.T) {
	for _, name := range []string{"one wrong read of a working endpoint", "reads lag by 45 seconds"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			spec := w.Spec
			spec.MaxReplacements = 1
			check(t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no"))
			w.refuseUnregistrations()
			state := w.callUntilError((*endpoint.Client).Reconcile, spec, "")
			w.Simulator.ClearFaults()
			if name == "reads lag by 45 seconds" {
				check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 45 * time.Second, Steady: true}))
			}
			w.unregister()
			registration := w.connectByHand(spec)
			if name != "reads lag by 45 seconds" {
				time.Sleep(time.Hour)
				w.missOnce(spec)
			}
			before := w.stateOf(registration)
			result, err := w.process().Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: state})
			if now := w.stateOf(registration); now != before {
				t.Errorf("after one call (%s, %v) the new registration is %s; it was %s", result.Action, err, now, before)
			}
		})
	}
}

// The same for a finalizer, whose name a neighbor has taken in another subnet.
func TestInterruptedFinalizerSparesANeighborsRegistration(t *testing.T) {
	for _, name := range []string{"one wrong read of a working endpoint", "reads lag by 45 seconds"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			theirs, state := w.Spec, w.reconciled(w.Spec, "")
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
			w.refuseUnregistrations()
			state = w.callUntilError((*endpoint.Client).ReconcileDisconnect, w.Spec, state)
			w.Simulator.ClearFaults()
			if name == "reads lag by 45 seconds" {
				check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 45 * time.Second, Steady: true}))
			}
			w.unregister()
			registration := w.connectByHand(theirs)
			if name != "reads lag by 45 seconds" {
				time.Sleep(time.Hour)
				w.missOnce(theirs)
			}
			before := w.stateOf(registration)
			result, err := w.process().ReconcileDisconnect(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: state})
			if now := w.stateOf(registration); now != before {
				t.Errorf("after one call (%s, %v) the neighbor's registration is %s; it was %s", result.Action, err, now, before)
			}
		})
	}
}

// Another tool has just replaced the endpoint and its registration, and TiDB Cloud's reads lag.
func TestRemovalFindsTheCurrentRegistration(t *testing.T) {
	t.Parallel()
	const wait = 21 * time.Second
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 90 * time.Second, Steady: true}})
		old := w.connect(w.Spec)
		_, err := w.TiDB.BeginDeletePrivateEndpointConnection(t.Context(), w.Spec.NodeGroup.Cluster, w.Spec.NodeGroup.ID, old.Connection.ID, nil)
		check(t, err)
		w.deleteInAzure(w.Spec.EndpointID)
		created := w.createInAzure(w.Spec, w.ServiceID)
		for w.stateOf(old.Connection.ID) != "" {
			time.Sleep(time.Second)
		}
		current := w.register(w.Spec, created.PrivateIPAddress)
		time.Sleep(wait)
		err = w.process().Disconnect(t.Context(), w.Spec, nil)
		if time.Sleep(time.Hour); err == nil && w.stateOf(current) != "" {
			t.Errorf("the removal reported success, and the registration is still %s", w.stateOf(current))
		}
	})
}

// An operator deletes an outdated registration and accepts the endpoint again. Disconnect starts while
// TiDB Cloud's reads, which lag by 65 seconds, still show the old registration.
func TestDisconnectAfterANewRegistrationWhileTiDBCloudLags(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		address := w.createInAzure(w.Spec, w.ServiceID).PrivateIPAddress
		time.Sleep(time.Hour)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{TiDBCloud: 65 * time.Second, Steady: true}))
		w.unregister()
		registration := w.register(w.Spec, address)
		err := w.process().Disconnect(t.Context(), w.Spec, nil)
		time.Sleep(time.Hour)
		if now := w.stateOf(registration); err == nil && now != "" {
			t.Errorf("Disconnect succeeds, but an hour later registration %s is still %s", registration, now)
		}
	})
}

// A removal has deleted an unregistered endpoint, and then its process is down for 20 minutes. A neighbor
// uses the name in another subnet. TiDB Cloud discovers that endpoint before Azure's reads show it.
func TestRemovalSparesADiscoveredNeighbor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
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
	})
}

// The controller has a static address and may not read network interfaces. While it is down, somebody
// re-creates and registers the endpoint with the same interface name and another address.
func TestReconcileSparesASuccessorWithAnotherAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		narrow := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if strings.Contains(r.URL.Path, "/networkInterfaces") {
				return answer(r, http.StatusForbidden, `{"error":{"code":"AuthorizationFailed","message":"denied"}}`)
			}
			return w.Simulator.Do(r)
		})
		spec := w.Spec
		spec.CustomNetworkInterfaceName = "orders-nic"
		other := spec
		spec.PrivateIPAddress, spec.MaxReplacements = "10.0.0.99", 1
		var result endpoint.Reconciliation
		var err error
		for result.Action != endpoint.ActionAccept {
			result, err = narrow.Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: result.State})
			check(t, err)
			time.Sleep(result.After)
		}
		check(t, w.process().Disconnect(t.Context(), spec, nil))
		time.Sleep(time.Hour)
		theirs := w.connect(other)
		for err == nil && result.Action != endpoint.ActionNone {
			result, err = narrow.Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: result.State})
			time.Sleep(result.After)
		}
		if !w.works(theirs) {
			t.Errorf("Reconcile for %s has deleted the working endpoint at %s, and returns %v", spec.PrivateIPAddress, theirs.PrivateIPAddress, err)
		}
	})
}

// withoutInterfaces returns a client whose role may not read network interfaces.
func (w testbed) withoutInterfaces() *endpoint.Client {
	return w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		if strings.Contains(r.URL.Path, "/networkInterfaces/") {
			return answer(r, http.StatusForbidden, `{"error":{"code":"AuthorizationFailed","message":"denied"}}`)
		}
		return w.Simulator.Do(r)
	})
}

// Our endpoint was deleted in Azure, and its registration is left. Another team has created an endpoint
// with the same name and another address. Our role may not read network interfaces.
func TestLeftoverRegistrationDoesNotProveTheAddress(t *testing.T) {
	for _, verb := range []string{"Disconnect", "Remove"} {
		bubble(t, verb, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			ours, client := w.Spec, w.withoutInterfaces()
			ours.PrivateIPAddress = "10.0.0.99"
			fleet := fleetOf(t, ours)
			if finishSaved(t, client, fleet); !fleet.Members()[0].Ready {
				t.Fatal(fleet.Members()[0].Err)
			}
			w.deleteInAzure(ours.EndpointID)
			theirs := w.createInAzure(w.Spec, w.ServiceID)
			time.Sleep(time.Hour)
			if err := w.process().Disconnect(t.Context(), ours, nil); !errors.Is(err, endpoint.ErrMismatch) {
				t.Fatalf("with the full role: %v", err)
			}
			var err error
			if verb == "Disconnect" {
				err = client.Disconnect(t.Context(), ours, nil)
			} else {
				fleet.Remove(ours.EndpointID)
				finishSaved(t, client, fleet)
			}
			if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
				t.Errorf("the endpoint at %s was deleted for a spec with %s (error: %v)", theirs.PrivateIPAddress, ours.PrivateIPAddress, err)
			}
		})
	}
}

// Two endpoint services have the same name, and the first has a leftover registration. An endpoint
// that connects to the second by its alias must survive a removal at the first.
func TestRemovalSparesAnAliasOfAServiceWithTheSameName(t *testing.T) {
	t.Parallel()
	setUp := func(t *testing.T) (testbed, *endpoint.Client, endpoint.Spec) {
		w := newTestbed(t, simulator.Options{})
		first := w.alias(w.connect(w.Spec).ServiceID)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		second, ids := w.another(simulator.Cluster{})
		alias := w.alias(ids.ServiceID)
		w.createInAzure(second, alias)
		return w, w.clientSeeing(first.Name, alias.Name), second
	}
	bubble(t, "Delete of a working endpoint", func(t *testing.T) {
		w, client, second := setUp(t)
		working := w.connect(second)
		err := w.handle(client).Delete(t.Context(), nil) //nolint:staticcheck // deprecated, but still supported
		if !errors.Is(err, endpoint.ErrMismatch) || !w.works(working) {
			t.Errorf("Delete returns %v, and the other cluster's endpoint works: %t", err, w.works(working))
		}
	})
	bubble(t, "Disconnect during the acceptance", func(t *testing.T) {
		w, client, second := setUp(t)
		w.callUntil((*endpoint.Client).Reconcile, second, "", endpoint.ActionAccept)
		err := client.Disconnect(t.Context(), w.Spec, nil)
		if left := len(w.Simulator.Snapshot().PrivateEndpoints); !errors.Is(err, endpoint.ErrMismatch) || left != 1 {
			t.Errorf("Disconnect returns %v, and %d private endpoints remain, want the other cluster's", err, left)
		}
	})
}

// Two clusters have services with the same name. An endpoint connects to the second by its alias, is
// registered there and is then rejected. Disconnect for the first cluster must not delete it.
func TestDisconnectSparesADeadAliasOfAServiceWithTheSameName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		first := w.alias(w.ServiceID.String())
		second, ids := w.another(simulator.Cluster{})
		alias := w.alias(ids.ServiceID)
		w.createInAzure(second, alias)
		time.Sleep(time.Hour)
		registration := w.connect(second).Connection.ID
		check(t, w.Simulator.RejectConnection(second.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		err := w.clientSeeing(first.Name, alias.Name).Disconnect(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrMismatch) {
			check(t, err)
		}
		if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Errorf("Disconnect returns %v, and has deleted the other cluster's endpoint, whose registration is %q", err, w.stateOf(registration))
		}
	})
}

// aliasOverALeftover leaves a FAILED registration at the testbed's cluster. Another team then uses the
// name for a second cluster, by alias, and registers it. aliasOverALeftover returns a client to which
// both endpoint services have the same name.
func (w testbed) aliasOverALeftover() *endpoint.Client {
	w.t.Helper()
	first := w.alias(w.ServiceID.String())
	second, ids := w.another(simulator.Cluster{})
	alias := w.alias(ids.ServiceID)
	w.failAcceptance()
	w.deleteInAzure(w.Spec.EndpointID)
	time.Sleep(time.Hour)
	w.createInAzure(second, alias)
	time.Sleep(time.Hour)
	created, err := w.Azure.GetPrivateEndpoint(w.t.Context(), second.EndpointID, nil)
	check(w.t, err)
	w.register(second, created.PrivateIPAddress)
	return w.clientSeeing(first.Name, alias.Name)
}

// Two endpoint services have the same name. Another team's endpoint has just been registered with the
// second, which TiDB Cloud does not list yet. Disconnect of a leftover at the first must spare it.
func TestDisconnectSparesAnAliasWhoseRegistrationIsNotListedYet(t *testing.T) {
	t.Parallel()
	for _, lag := range []time.Duration{0, 30 * time.Second} {
		bubble(t, fmt.Sprint("lag ", lag), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: lag, Steady: true}})
			client := w.aliasOverALeftover()
			err := client.Disconnect(t.Context(), w.Spec, nil)
			if !errors.Is(err, endpoint.ErrMismatch) {
				check(t, err)
			}
			if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
				t.Errorf("Disconnect returns %v, and has deleted the endpoint of another cluster", err)
			}
		})
	}
}

// Two endpoint services have the same name, and the first has a leftover registration. Another team's
// endpoint connects to the second by its alias, is registered there and is then rejected. Disconnect for
// the first cluster must not delete it.
func TestDisconnectOfALeftoverSparesADeadAliasThatIsRegisteredElsewhere(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		client := w.aliasOverALeftover()
		time.Sleep(time.Hour)
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		err := client.Disconnect(t.Context(), w.Spec, nil)
		wantNilOr(t, err, endpoint.ErrMismatch)
		if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Errorf("Disconnect returns %v, and has deleted the other cluster's endpoint; this remains: %s", err, w.remains())
		}
	})
}

// An endpoint with a static IP address fails its acceptance and is deleted in Azure. Another team uses the
// name with another address, and is rejected. The role may not read network interfaces. The Failed
// registration does not prove the address, so Disconnect must keep the other team's endpoint.
func TestFailedLeftoverDoesNotProveTheAddressOfARejectedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		theirs := w.Spec
		w.Spec.PrivateIPAddress = "10.0.0.99"
		w.failAcceptance()
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		address := w.createInAzure(theirs, w.ServiceID).PrivateIPAddress
		check(t, w.Simulator.RejectConnection(theirs.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		err := w.withoutInterfaces().Disconnect(t.Context(), w.Spec, nil)
		wantNilOr(t, err, endpoint.ErrMismatch)
		if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Errorf("Disconnect for %s has deleted the endpoint at %s, and returns %v", w.Spec.PrivateIPAddress, address, err)
		}
	})
}

// An endpoint was deleted in Azure an hour ago, and its registration is left. Another team uses the name and
// the IP address for an endpoint that connects by alias to another service with the same name, and registers
// it there. The client does not see that registration. Disconnect must keep the other team's endpoint.
func TestDisconnectOfALeftoverSparesAnApprovedAliasWithTheSameAddress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		ours := w.Spec
		ours.PrivateIPAddress = "10.0.0.50"
		first := w.alias(w.connect(ours).ServiceID)
		w.deleteInAzure(ours.EndpointID)
		time.Sleep(time.Hour)
		theirs, ids := w.another(simulator.Cluster{})
		theirs.PrivateIPAddress = ours.PrivateIPAddress
		alias := w.alias(ids.ServiceID)
		w.createInAzure(theirs, alias)
		time.Sleep(time.Hour)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{TiDBCloud: 90 * time.Second, Steady: true}))
		w.register(theirs, theirs.PrivateIPAddress)
		time.Sleep(65 * time.Second)
		err := w.clientSeeing(first.Name, alias.Name).Disconnect(t.Context(), ours, nil)
		if wantNilOr(t, err, endpoint.ErrMismatch); len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Errorf("Disconnect returns %v, and has deleted the approved endpoint of another cluster", err)
		}
	})
}

package regression

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Another team creates an endpoint in another subnet with the name of a disconnected one, and has not
// accepted it yet. Azure does not show it to Unregister on the first team's Endpoint, which must not
// reject the other team's connection.
func TestUnregisterSparesADiscoveredNeighbor(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"one read misses it", "reads lag"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			ep, theirs := w.disconnectedHandle()
			if name == "reads lag" {
				check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 75 * time.Second, Steady: true}))
				time.Sleep(20 * time.Minute)
				w.startCreating(theirs)
				time.Sleep(55 * time.Second)
			} else {
				w.createInAzure(theirs, w.ServiceID)
				time.Sleep(time.Hour)
				w.missOnce(theirs)
			}
			err := ep.Unregister(t.Context(), nil)
			if !errors.Is(err, endpoint.ErrMismatch) {
				check(t, err)
			}
			time.Sleep(time.Hour)
			if status := w.Simulator.Snapshot().PrivateEndpoints[0].ConnectionStatus; status != "Pending" {
				t.Errorf("Unregister returns %v, and has left the neighbor's endpoint %s", err, status)
			}
		})
	}
}

// earlyHandle finds the service of a new cluster while it is being created. It then connects an endpoint
// to that cluster, and returns the Endpoint that the service gives for it, and the spec.
func (w testbed) earlyHandle() (*endpoint.Endpoint, endpoint.Spec) {
	w.t.Helper()
	spec, _ := w.another(simulator.Cluster{JustCreated: true})
	service, err := w.Client.Service(w.t.Context(), spec.NodeGroup, nil)
	check(w.t, err)
	w.connect(spec)
	ep, err := service.Endpoint(w.t.Context(), spec.EndpointID.String(), nil)
	check(w.t, err)
	return ep, spec
}

// An Endpoint comes from a service that was found while it was being created. The endpoint is
// disconnected, and another team uses its name in another subnet. Unregister must spare that connection.
func TestUnregisterWithAnEarlyServiceSparesANeighbor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ep, spec := w.earlyHandle()
		check(t, w.Client.Disconnect(t.Context(), spec, nil))
		time.Sleep(time.Hour)
		spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		seen := w.connect(spec)
		err := ep.Unregister(t.Context(), nil)
		if !errors.Is(err, endpoint.ErrMismatch) {
			check(t, err)
		}
		if !w.works(seen) {
			t.Errorf("Unregister returns %v, and has removed the working connection of another subnet", err)
		}
	})
}

// An Endpoint comes from a service that was found while it was being created. Disconnect deletes only the
// private endpoint, and its name and IP address are then used for another cluster. WaitUntilActive must
// not report the deleted endpoint as ready.
func TestWaitUntilActiveWithAnEarlyServiceRejectsAnotherCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ep, spec := w.earlyHandle()
		w.refuseUnregistrations()
		if w.Client.Disconnect(t.Context(), spec, nil) == nil {
			t.Fatal("the registration was deleted")
		}
		w.Simulator.ClearFaults()
		time.Sleep(time.Hour)
		w.connect(w.Spec)
		switch err := ep.WaitUntilActive(t.Context(), nil); {
		case err == nil:
			t.Error("the deleted endpoint is reported as ready, and its host name leads to another cluster")
		case !errors.Is(err, endpoint.ErrMismatch):
			t.Fatal(err)
		}
	})
}

// An Endpoint is obtained for a registration whose private endpoint is gone. Another team then creates an
// endpoint with that name in another subnet, while the registration remains. Delete must spare it.
func TestDeleteOfALeftoverSparesANeighborsNewEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		ep, theirs := w.handle(w.Client), w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		w.createInAzure(theirs, w.ServiceID)
		time.Sleep(time.Hour)
		err := ep.Delete(t.Context(), nil) //nolint:staticcheck // deprecated, but still supported
		if !errors.Is(err, endpoint.ErrMismatch) {
			check(t, err)
		}
		if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Errorf("Delete returns %v, and has deleted the private endpoint of another subnet", err)
		}
	})
}

// One read of Azure misses an endpoint when its Endpoint is obtained, and WaitUntilActive then sees it.
// After a Disconnect, another team uses the name in another subnet. Accept must not register that endpoint.
func TestAcceptRejectsANeighborAfterOneMissedRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.missOnce(w.Spec)
		ep := w.handle(w.Client)
		check(t, ep.WaitUntilActive(t.Context(), nil))
		check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
		time.Sleep(time.Hour)
		theirs := w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		w.createInAzure(theirs, w.ServiceID)
		switch err := ep.Accept(t.Context(), nil); {
		case err == nil:
			t.Error("Accept registered the endpoint of another subnet")
		case !errors.Is(err, endpoint.ErrMismatch):
			t.Fatal(err)
		}
	})
}

// Disconnect deletes the private endpoint and fails to delete the registration. An Endpoint is obtained to
// unregister it. Another team later uses the name in another subnet, and WaitUntilActive must not report
// the deleted endpoint as ready.
func TestWaitUntilActiveOfALeftoverRejectsANeighbor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.refuseUnregistrations()
		if w.Client.Disconnect(t.Context(), w.Spec, nil) == nil {
			t.Fatal("the registration was deleted")
		}
		w.Simulator.ClearFaults()
		ep, theirs := w.handle(w.Client), w.Spec
		check(t, ep.Unregister(t.Context(), nil))
		time.Sleep(time.Hour)
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		w.connect(theirs)
		switch err := ep.WaitUntilActive(t.Context(), nil); {
		case err == nil:
			t.Error("the deleted endpoint is reported as ready, with the host name of another subnet's endpoint")
		case !errors.Is(err, endpoint.ErrMismatch):
			t.Fatal(err)
		}
	})
}

// An endpoint is accepted and refreshed while TiDB Cloud's reads lag by a minute. The caller rolls back: it
// deletes the private endpoint and calls Unregister, which must not succeed while the registration remains.
func TestUnregisterAfterAcceptAndAStaleRefresh(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}})
		w.createInAzure(w.Spec, w.ServiceID)
		ep := w.handle(w.Client)
		check(t, ep.Accept(t.Context(), nil))
		check(t, ep.Refresh(t.Context(), nil))
		w.deleteInAzure(w.Spec.EndpointID)
		check(t, ep.Unregister(t.Context(), nil))
		if time.Sleep(time.Hour); w.registrations() > 0 {
			t.Error("Unregister succeeds, and this remains:", w.remains())
		}
	})
}

// connectWithALostAcceptance connects the testbed's endpoint while TiDB Cloud's reads lag by 30 seconds.
// The response to the registration is lost.
func (w testbed) connectWithALostAcceptance(all bool) (ep *endpoint.Endpoint) {
	w.t.Helper()
	check(w.t, w.Simulator.SetReadLag(simulator.ReadLag{TiDBCloud: 30 * time.Second, Steady: true}))
	lost := false
	client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		response, err := w.Simulator.Do(r)
		if err == nil && !lost && r.Method == http.MethodPost && w.registrations() > 0 {
			lost = true
			return nil, errors.Join(errors.New("connection reset"), response.Body.Close())
		}
		return response, err
	})
	var err error
	if all {
		for result := range client.ConnectAll(w.t.Context(), []endpoint.Spec{w.Spec}, nil) {
			ep, err = result.Endpoint, result.Err
		}
	} else {
		ep, err = client.Connect(w.t.Context(), w.Spec, nil)
	}
	check(w.t, err)
	check(w.t, w.Simulator.SetReadLag(simulator.ReadLag{}))
	return ep
}

// Connect recovers from a lost response to its registration. The endpoint is later disconnected, and another
// team uses the name in another subnet. The first team's Endpoint must spare that connection.
func TestEndpointOfALostAcceptanceSparesANeighbor(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"Connect and Delete", "Connect and Unregister", "ConnectAll and Delete", "ConnectAll and Unregister"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			ep, theirs := w.connectWithALostAcceptance(strings.HasPrefix(name, "ConnectAll")), w.Spec
			check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
			time.Sleep(time.Hour)
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
			seen := w.connect(theirs)
			var err error
			if strings.HasSuffix(name, "Delete") {
				err = ep.Delete(t.Context(), nil) //nolint:staticcheck // deprecated, but still supported
			} else {
				err = ep.Unregister(t.Context(), nil)
			}
			if !errors.Is(err, endpoint.ErrMismatch) {
				check(t, err)
			}
			if !w.works(seen) {
				t.Errorf("the call returns %v, and has removed the working connection of another subnet", err)
			}
		})
	}
}

// An Endpoint is obtained while TiDB Cloud still shows the registration of a deleted endpoint as PENDING. Another
// team then uses the name in another subnet. Delete must spare that team's endpoint.
func TestDeleteSparesTheSuccessorOfAPendingRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connectByHand(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		ep, theirs := w.handle(w.clientSeeing("PENDING", "FAILED")), w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		w.createInAzure(theirs, w.ServiceID)
		err := ep.Delete(t.Context(), nil) //nolint:staticcheck // deprecated, but still supported
		if !errors.Is(err, endpoint.ErrMismatch) || len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Errorf("got %v, want a mismatch that keeps the other team's endpoint", err)
		}
	})
}

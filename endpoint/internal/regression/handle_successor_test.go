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
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// disconnectedHandle connects and disconnects the testbed's endpoint, and waits for an hour. It returns
// the Endpoint of that connection, and the spec of another team that has the same name in another subnet.
func (w testbed) disconnectedHandle() (*endpoint.Endpoint, endpoint.Spec) {
	w.t.Helper()
	theirs := w.Spec
	theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
	ep, err := w.Client.Connect(w.t.Context(), w.Spec, nil)
	check(w.t, err)
	check(w.t, w.Client.Disconnect(w.t.Context(), w.Spec, nil))
	time.Sleep(time.Hour)
	return ep, theirs
}

// Another team uses the name of a disconnected endpoint in another subnet, and one read of Azure misses
// that team's endpoint. Unregister on the first team's Endpoint must spare the working connection.
func TestUnregisterSparesANeighborAfterOneMissedRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ep, theirs := w.disconnectedHandle()
		seen := w.connect(theirs)
		w.missOnce(theirs)
		if err := ep.Unregister(t.Context(), nil); !errors.Is(err, endpoint.ErrMismatch) {
			check(t, err)
		}
		if !w.works(seen) {
			t.Error("Unregister removed the working connection of another subnet")
		}
	})
}

// Another team has just registered an endpoint with the name of a disconnected one, and Azure's reads lag
// by 90 seconds. Unregister on the first team's Endpoint must spare the new registration.
func TestUnregisterSparesANeighborWhileAzureLags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 90 * time.Second, Steady: true}})
		ep, theirs := w.disconnectedHandle()
		theirs.PrivateIPAddress = "10.0.0.9"
		poller, err := w.Azure.BeginCreatePrivateEndpoint(t.Context(), theirs.EndpointID, privatelink.PrivateEndpointParameters{
			Location: "eastus2", SubnetID: theirs.SubnetID, Service: w.ServiceID, PrivateIPAddress: theirs.PrivateIPAddress,
		}, nil)
		check(t, err)
		for !poller.Done() {
			time.Sleep(5 * time.Second)
			_, err := poller.Poll(t.Context())
			check(t, err)
		}
		group := ep.Snapshot().Connection.NodeGroup
		registered, err := w.TiDB.CreatePrivateEndpointConnection(t.Context(), group.Cluster, group.ID, tidbcloud.CreatePrivateEndpointConnectionParameters{
			EndpointID: theirs.EndpointID.String(), PrivateIPAddress: theirs.PrivateIPAddress,
		}, nil)
		check(t, err)
		if err := ep.Unregister(t.Context(), nil); !errors.Is(err, endpoint.ErrMismatch) {
			check(t, err)
		}
		if time.Sleep(time.Hour); w.stateOf(registered.PrivateEndpointConnectionID) != "ACTIVE" {
			t.Error("Unregister deleted the registration of another subnet")
		}
	})
}

// Another team uses the name of a disconnected endpoint in another subnet. WaitUntilActive must not
// report the first team's endpoint as ready, because the client has deleted it.
func TestWaitUntilActiveRejectsAnEndpointOfAnotherSubnet(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ep, theirs := w.disconnectedHandle()
		w.connect(theirs)
		switch err := ep.WaitUntilActive(t.Context(), nil); {
		case err == nil:
			t.Error("the deleted endpoint is reported as ready, with the host name of another subnet's endpoint")
		case !errors.Is(err, endpoint.ErrMismatch):
			t.Fatal(err)
		}
	})
}

// Another team creates an endpoint in another subnet with the name of a disconnected one. Accept on the
// first team's Endpoint must not give that subnet access to the cluster.
func TestAcceptRejectsAnEndpointOfAnotherSubnet(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ep, theirs := w.disconnectedHandle()
		w.createInAzure(theirs, w.ServiceID)
		switch err := ep.Accept(t.Context(), nil); {
		case err == nil:
			t.Error("Accept registered the endpoint of another subnet")
		case !errors.Is(err, endpoint.ErrMismatch):
			t.Fatal(err)
		}
	})
}

// An Endpoint is obtained for a registration whose private endpoint is gone, and is unregistered. An hour
// later another team uses the name in another subnet. A repeated Unregister must spare that connection.
func TestHandleOfALeftoverSparesANeighborsEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		ep := w.handle(w.Client)
		check(t, ep.Unregister(t.Context(), nil))
		time.Sleep(time.Hour)
		theirs := w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		seen := w.connect(theirs)
		if err := ep.Unregister(t.Context(), nil); !errors.Is(err, endpoint.ErrMismatch) {
			check(t, err)
		}
		if !w.works(seen) {
			t.Error("Unregister removed the working connection of another subnet")
		}
	})
}

// The cluster of an Endpoint is deleted, and another team uses the name in the same subnet for its own
// cluster. Delete must spare that endpoint, even if its connection is Rejected.
func TestDeleteSparesARejectedEndpointOfAnotherCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		theirs, _ := w.another(simulator.Cluster{})
		ep, _ := w.disconnectedHandle()
		_, err := w.TiDB.BeginDeleteCluster(t.Context(), w.Spec.NodeGroup.Cluster, nil)
		check(t, err)
		w.connect(theirs)
		check(t, w.Simulator.RejectConnection(theirs.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		//nolint:staticcheck // the deprecated method must stay safe
		if err := ep.Delete(t.Context(), nil); !errors.Is(err, endpoint.ErrMismatch) || len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
			t.Errorf("the error is %v and %s remain, want ErrMismatch and the other team's endpoint", err, w.remains())
		}
	})
}

// deleteDuringAThrottledAccept starts an Accept that TiDB Cloud throttles for five minutes, deletes the
// private endpoint and waits three minutes. The channel receives the result of Accept.
func (w testbed) deleteDuringAThrottledAccept() (*endpoint.Endpoint, <-chan error) {
	w.t.Helper()
	w.createInAzure(w.Spec, w.ServiceID)
	until := time.Now().Add(5 * time.Minute)
	ep := w.handle(w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		if r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/privateEndpointConnections") && time.Now().Before(until) {
			return tooMany(r, "55")
		}
		return w.Simulator.Do(r)
	}))
	accepted := make(chan error, 1)
	go func() { accepted <- ep.Accept(w.t.Context(), nil) }()
	time.Sleep(time.Second)
	w.deleteInAzure(w.Spec.EndpointID)
	time.Sleep(3 * time.Minute)
	return ep, accepted
}

// TiDB Cloud throttles a registration for minutes. In that time the endpoint is deleted, and three minutes
// later another team creates one with the same name in another subnet. The first team's Endpoint must not
// take the registration of that endpoint for its own, so Unregister must spare the working connection.
func TestUnregisterAfterAThrottledAcceptSparesANeighbor(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"the retry registers it", "the neighbor registers it"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			theirs := w.Spec
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
			ep, accepted := w.deleteDuringAThrottledAccept()
			created := w.createInAzure(theirs, w.ServiceID)
			if name == "the neighbor registers it" {
				w.register(theirs, created.PrivateIPAddress)
			}
			wantNilOr(t, <-accepted, endpoint.ErrMismatch)
			seen := w.connect(theirs)
			err := ep.Unregister(t.Context(), nil)
			if wantNilOr(t, err, endpoint.ErrMismatch); !w.works(seen) {
				t.Errorf("Unregister returns %v, and has removed the working connection of another subnet", err)
			}
		})
	}
}

// An endpoint is registered again and deleted in Azure after its Endpoint was unregistered. Any read of a second
// Unregister may come from a replica that is older than the new registration. It must not report success
// while the registration remains.
func TestUnregisterFindsARegistrationThatSomeReadsMiss(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		bubble(t, fmt.Sprint("seed ", seed+1), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Seed: seed + 1, ReadLag: simulator.ReadLag{TiDBCloud: 110 * time.Second}})
			ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
			check(t, err)
			check(t, ep.Unregister(t.Context(), nil))
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)
			w.connectByHand(w.Spec)
			w.deleteInAzure(w.Spec.EndpointID)
			err = ep.Unregister(t.Context(), nil)
			wantNilOr(t, err, endpoint.ErrMismatch)
			if time.Sleep(time.Hour); err == nil && w.registrations() > 0 {
				t.Error("Unregister succeeds, but this remains:", w.remains())
			}
		})
	}
}

// TiDB Cloud throttles Accept for minutes. Meanwhile the endpoint is deleted, another team uses its name in
// another subnet, and a concurrent WaitUntilActive reads that endpoint. Without a Refresh, Unregister must
// spare the other team's connection.
func TestConcurrentReadDuringAThrottledAcceptAdoptsNoNeighbor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		theirs := w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		ep, accepted := w.deleteDuringAThrottledAccept()
		w.createInAzure(theirs, w.ServiceID)
		wantNilOr(t, ep.WaitUntilActive(t.Context(), nil), endpoint.ErrMismatch)
		wantNilOr(t, <-accepted, endpoint.ErrMismatch)
		seen := w.connect(theirs)
		err := ep.Unregister(t.Context(), nil)
		if wantNilOr(t, err, endpoint.ErrMismatch); !w.works(seen) {
			t.Errorf("Unregister returns %v, and has removed the working connection of another subnet", err)
		}
	})
}

// An endpoint has been unregistered. Another team deletes it, creates one with its name in another subnet and
// registers that. Azure's reads still show the Disconnected endpoint. A repeated Unregister on the first
// Endpoint must spare the new registration.
func TestUnregisterSparesANeighborWhileAzureShowsThePredecessor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		w.connect(w.Spec)
		ep, theirs := w.handle(w.Client), w.Spec
		check(t, ep.Unregister(t.Context(), nil))
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 100 * time.Second, Steady: true}))
		time.Sleep(time.Hour)
		_, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
		check(t, err)
		time.Sleep(30 * time.Second)
		w.connectByHand(theirs)
		err = ep.Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrMismatch)
		if time.Sleep(time.Hour); w.registrations() == 0 {
			t.Errorf("Unregister returns %v, and has deleted the registration of another subnet's endpoint", err)
		}
	})
}

// An Endpoint knows no registration, because it was refreshed after Unregister or was never accepted. Another team
// deletes the private endpoint, creates one with its name in another subnet and registers that with another IP
// address. Azure's reads still show the old endpoint. Unregister must spare the new registration.
func TestUnregisterWithoutAKnownRegistrationSparesANeighborWhileAzureLags(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"refreshed after Unregister", "never accepted"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			var ep *endpoint.Endpoint
			if name == "never accepted" {
				w.createInAzure(w.Spec, w.ServiceID)
				ep = w.handle(w.Client)
			} else {
				w.connect(w.Spec)
				ep = w.handle(w.Client)
				check(t, ep.Unregister(t.Context(), nil))
				check(t, ep.Refresh(t.Context(), nil))
			}
			theirs := w.Spec
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 100 * time.Second, Steady: true}))
			time.Sleep(time.Hour)
			_, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
			check(t, err)
			time.Sleep(30 * time.Second)
			registration := w.connectByHand(theirs)
			err = ep.Unregister(t.Context(), nil)
			wantNilOr(t, err, endpoint.ErrMismatch)
			if time.Sleep(time.Hour); w.stateOf(registration) != "ACTIVE" {
				t.Errorf("Unregister returns %v, and has deleted the registration of another subnet's endpoint", err)
			}
		})
	}
}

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

// An Endpoint is obtained for a FAILED registration whose private endpoint was deleted an hour ago. Delete reads that
// registration, and Azure then throttles its read for minutes. Meanwhile another team replaces the registration
// with that of its own endpoint in another subnet. Delete must spare that endpoint.
func TestThrottledDeleteOfALeftoverSparesANeighbor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.failAcceptance()
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		theirs := w.Spec
		theirs.SubnetID, theirs.MaxReplacements = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"}), 1
		var until time.Time
		ep := w.handle(w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if readsEndpoint(r, w.Spec) && time.Now().Before(until) {
				return tooMany(r, "55")
			}
			return w.Simulator.Do(r)
		}))
		until = time.Now().Add(6 * time.Minute)
		deleted := make(chan error, 1)
		go func() { deleted <- ep.Delete(t.Context(), nil) }() //nolint:staticcheck // deprecated, but still supported
		_, connectErr := w.process().Connect(t.Context(), theirs, nil)
		err := <-deleted
		if wantNilOr(t, err, endpoint.ErrMismatch); connectErr != nil {
			t.Errorf("Delete returns %v, and has broken the connection of another subnet: %v", err, connectErr)
		}
	})
}

// An Endpoint is obtained for a FAILED registration whose private endpoint was deleted an hour ago. Another team
// replaces the registration with that of its own endpoint in another subnet, which TiDB Cloud does quickly.
// TiDB Cloud's reads lag by 100 seconds and still show the old registration. Delete must spare the new endpoint.
func TestDeleteOfALeftoverSparesANeighborWhileTiDBCloudLags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Durations: simulator.Durations{ConnectionDeletion: 10 * time.Second}})
		w.failAcceptance()
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		replica := w.remember(func(client *endpoint.Client) { check(t, w.handle(client).Refresh(t.Context(), nil)) })
		ep, old, theirs := w.handle(replica.process()), w.handle(w.Client), w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		created := w.createInAzure(theirs, w.ServiceID)
		time.Sleep(time.Hour)
		replica.lagFor(100 * time.Second)
		check(t, old.Unregister(t.Context(), nil))
		w.register(theirs, created.PrivateIPAddress)
		time.Sleep(time.Until(replica.until) - 5*time.Second)
		err := ep.Delete(t.Context(), nil) //nolint:staticcheck // deprecated, but still supported
		if wantNilOr(t, err, endpoint.ErrMismatch); len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Errorf("Delete returns %v, and has deleted the private endpoint of another subnet", err)
		}
	})
}

// An Endpoint is obtained while TiDB Cloud still shows the registration of a deleted endpoint as PENDING.
// Over two minutes later, another team uses the name in another subnet. Accept must not make
// that team's endpoint the caller's, so a Delete that rolls back must spare it.
func TestAcceptOfAPendingLeftoverAdoptsNoNeighbor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connectByHand(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		ep, theirs := w.handle(w.clientSeeing("PENDING", "FAILED")), w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		time.Sleep(130 * time.Second)
		w.createInAzure(theirs, w.ServiceID)
		wantNilOr(t, ep.Accept(t.Context(), nil), endpoint.ErrMismatch)
		err := ep.Delete(t.Context(), nil) //nolint:staticcheck // deprecated, but still supported
		if wantNilOr(t, err, endpoint.ErrMismatch); len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Errorf("Delete returns %v, and has deleted the private endpoint of another subnet", err)
		}
	})
}

// Disconnect deletes the private endpoint and fails to delete the registration. An hour later, WaitUntilActive
// reads that registration, and Azure throttles its read for minutes. Meanwhile another team connects the name in
// another subnet, with the same IP address. The deleted endpoint must not be reported as ready, and Unregister
// must then spare the other team's connection.
func TestThrottledWaitUntilActiveOfALeftoverAdoptsNoNeighbor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		var until time.Time
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if readsEndpoint(r, w.Spec) && time.Now().Before(until) {
				return tooMany(r, "55")
			}
			return w.Simulator.Do(r)
		})
		w.refuseUnregistrations()
		if client.Disconnect(t.Context(), w.Spec, nil) == nil {
			t.Fatal("the registration was deleted")
		}
		w.Simulator.ClearFaults()
		time.Sleep(time.Hour)
		ep, theirs, waited := w.handle(client), w.Spec, make(chan error, 1)
		theirs.SubnetID, theirs.MaxReplacements = w.subnet(simulator.VirtualNetwork{Name: "theirs"}), 1
		until = time.Now().Add(6 * time.Minute)
		go func() { waited <- ep.WaitUntilActive(t.Context(), nil) }()
		seen := w.connect(theirs)
		err := <-waited
		if wantNilOr(t, err, endpoint.ErrMismatch); err == nil {
			t.Error("the deleted endpoint is reported as ready")
		}
		err = ep.Unregister(t.Context(), nil)
		if wantNilOr(t, err, endpoint.ErrMismatch); !w.works(seen) {
			t.Errorf("Unregister returns %v, and has removed the working connection of another subnet", err)
		}
	})
}

// An Endpoint is obtained for a registration whose private endpoint is gone, and another team then uses the name.
// Delete spares that endpoint. Like Disconnect, its error must say that the caller's registration remains.
func TestDeleteOfALeftoverReportsThatTheRegistrationRemains(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		left := w.connect(w.Spec).Connection.ID
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		ep, theirs := w.handle(w.Client), w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		w.createInAzure(theirs, w.ServiceID)
		err := ep.Delete(t.Context(), nil) //nolint:staticcheck // deprecated, but still supported
		if !errors.Is(err, endpoint.ErrMismatch) {
			t.Fatalf("got %v, want a mismatch", err)
		}
		if err := w.Client.Disconnect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrMismatch) || !strings.Contains(err.Error(), "still has") {
			t.Fatal("Disconnect does not report the registration:", err)
		}
		if w.stateOf(left) != "" && !strings.Contains(err.Error(), "still has") {
			t.Error("the error does not say that the registration remains:", err)
		}
	})
}

// An Endpoint is obtained for a leftover registration whose name now belongs to a rejected endpoint of another
// cluster. Delete spares that endpoint. It must still do so after the Endpoint's own cluster has been deleted.
func TestDeleteSparesAnEndpointThatItHasSeenAtAnotherCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		theirs, _ := w.another(simulator.Cluster{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		w.createInAzure(theirs, w.activeService(theirs))
		check(t, w.Simulator.RejectConnection(theirs.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		ep := w.handle(w.Client)
		//nolint:staticcheck // the deprecated method must stay safe
		if err := ep.Delete(t.Context(), nil); !errors.Is(err, endpoint.ErrMismatch) {
			t.Fatal("the first Delete returns", err)
		}
		_, err := w.TiDB.BeginDeleteCluster(t.Context(), w.Spec.NodeGroup.Cluster, nil)
		check(t, err)
		time.Sleep(time.Hour)
		err = ep.Delete(t.Context(), nil) //nolint:staticcheck // the deprecated method must stay safe
		if wantNilOr(t, err, endpoint.ErrMismatch); len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
			t.Errorf("Delete returns %v, and has deleted the endpoint of another cluster", err)
		}
	})
}

// An endpoint is created in the portal. When its Endpoint is obtained, TiDB Cloud has discovered it, but Azure's
// reads do not show it yet. The name has not been reused, so Accept must succeed.
func TestAcceptOfAnEndpointThatOnlyTiDBCloudShowedAtFirst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 75 * time.Second, Steady: true}})
		w.startCreating(w.Spec)
		time.Sleep(time.Minute)
		if err := w.handle(w.Client).Accept(t.Context(), nil); err != nil {
			t.Error("Accept rejects the caller's own endpoint:", err)
		}
	})
}

// An Endpoint is obtained for a leftover registration whose name belongs to another team's endpoint, in another subnet
// and for another cluster. After the leftover has been unregistered, that team moves its endpoint to the first cluster.
// The caller has never had an endpoint in that subnet, so a repeated removal must spare the working connection.
func TestHandleOfALeftoverAdoptsNoSubnetFromAnotherCluster(t *testing.T) {
	t.Parallel()
	for _, method := range []string{"Unregister", "Delete"} {
		bubble(t, method, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)
			theirs, _ := w.another(simulator.Cluster{})
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
			w.connect(theirs)
			ep := w.handle(w.Client)
			check(t, ep.Unregister(t.Context(), nil))
			check(t, w.process().Disconnect(t.Context(), theirs, nil))
			time.Sleep(time.Hour)
			theirs.NodeGroup = w.Spec.NodeGroup
			seen := w.connect(theirs)
			var err error
			if method == "Delete" {
				err = ep.Delete(t.Context(), nil) //nolint:staticcheck // deprecated, but still supported
			} else {
				err = ep.Unregister(t.Context(), nil)
			}
			if wantNilOr(t, err, endpoint.ErrMismatch); !w.works(seen) {
				t.Errorf("the call returns %v, and has removed the other team's working connection", err)
			}
		})
	}
}

// TiDB Cloud lists a DISCOVERED endpoint without an ID, and one read of Azure misses it. The endpoint is deleted, and
// an hour later another team uses the name in another subnet. A removal on the first Endpoint must spare that connection.
func TestHandleOfAnEntryWithoutAnIDSparesANeighbor(t *testing.T) {
	t.Parallel()
	for _, method := range []string{"Unregister", "Delete"} {
		bubble(t, method, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.createInAzure(w.Spec, w.ServiceID)
			time.Sleep(time.Minute)
			client := w.clientSeeing("", w.Simulator.Snapshot().Connections[0].ID)
			w.missOnce(w.Spec)
			ep, theirs := w.handle(client), w.Spec
			check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
			time.Sleep(time.Hour)
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
			seen := w.connect(theirs)
			var err error
			if method == "Delete" {
				err = ep.Delete(t.Context(), nil) //nolint:staticcheck // deprecated, but still supported
			} else {
				err = ep.Unregister(t.Context(), nil)
			}
			if wantNilOr(t, err, endpoint.ErrMismatch); !w.works(seen) {
				t.Errorf("the call returns %v, and has removed the working connection of another subnet", err)
			}
		})
	}
}

package regression

import (
	"context"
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

// handle returns the testbed's endpoint for the step-by-step methods.
func (w testbed) handle(client *endpoint.Client) *endpoint.Endpoint {
	w.t.Helper()
	service, err := client.Service(w.t.Context(), w.Spec.NodeGroup, nil)
	check(w.t, err)
	ep, err := service.Endpoint(w.t.Context(), w.Spec.EndpointID.String(), nil)
	check(w.t, err)
	return ep
}

// An acceptance is undone at once, while TiDB Cloud's reads lag by 30 seconds. Unregister must not
// report success while the registration remains.
func TestUnregisterAfterAcceptWhileReadsLag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 30 * time.Second, Steady: true}})
		w.createInAzure(w.Spec, w.ServiceID)
		ep := w.handle(w.Client)
		check(t, ep.Accept(t.Context(), nil))
		registration := ep.Snapshot().Connection.ID
		check(t, ep.Unregister(t.Context(), nil))
		if time.Sleep(time.Hour); w.stateOf(registration) == "ACTIVE" {
			t.Error("Unregister succeeded, and the registration is ACTIVE")
		}
	})
}

// Disconnect deletes the private endpoint and fails to delete the registration. The name and the IP
// address are then used for another cluster. The first cluster's endpoint must not be reported as ready.
func TestWaitUntilActiveRejectsAnEndpointOfAnotherCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		w.refuseUnregistrations()
		if w.Client.Disconnect(t.Context(), w.Spec, nil) == nil {
			t.Fatal("the registration was deleted")
		}
		w.Simulator.ClearFaults()
		time.Sleep(time.Hour)
		second, _ := w.another(simulator.Cluster{})
		w.connect(second)
		switch err := ep.WaitUntilActive(t.Context(), nil); {
		case err == nil:
			t.Errorf("the deleted endpoint is reported as ready, and %s leads to another cluster", ep.Snapshot().Connection.Host)
		case !errors.Is(err, endpoint.ErrMismatch):
			t.Fatal(err)
		}
	})
}

// Unregister is interrupted while TiDB Cloud deletes the registration. The endpoint is later replaced,
// and then deleted in Azure alone. Unregister must not report success while a registration remains.
func TestRepeatedUnregisterListsTheRegistrations(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		if err := ep.Unregister(ctx, nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatal("Unregister was not interrupted:", err)
		}
		spec := w.Spec
		spec.MaxReplacements = 1
		left := w.connect(spec).Connection.ID
		w.deleteInAzure(spec.EndpointID)
		time.Sleep(time.Hour)
		check(t, ep.Unregister(t.Context(), nil))
		if w.stateOf(left) == "ACTIVE" {
			t.Error("Unregister succeeded, and the registration is ACTIVE")
		}
	})
}

// The client disconnects an endpoint and creates it again while a replica of Azure still shows the old
// one. CreateEndpoint must not return the endpoint that the client has deleted.
func TestCreateEndpointJustAfterADisconnect(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		replica := w.rememberReady()
		for url := range replica.bodies {
			if !strings.Contains(url, "management.azure.com") {
				delete(replica.bodies, url)
			}
		}
		client := replica.process()
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		start := time.Now()
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		replica.until = start.Add(110 * time.Second)
		if !time.Now().Before(replica.until) {
			t.Fatal("Disconnect took longer than the replica lags:", time.Since(start))
		}
		_, err = service.CreateEndpoint(t.Context(), w.Spec, nil)
		check(t, err)
		if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Error("CreateEndpoint succeeded, and there is no private endpoint")
		}
	})
}

// An endpoint is disconnected, and an hour later another team uses its name in another subnet. The
// Endpoint that Connect returned for the first team must not remove the second team's connection.
func TestOldHandleSparesANeighborsEndpoint(t *testing.T) {
	t.Parallel()
	for _, call := range []string{"Unregister", "Delete"} {
		bubble(t, call, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
			check(t, err)
			check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
			time.Sleep(time.Hour)
			theirs := w.Spec
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
			seen := w.connect(theirs)
			if call == "Delete" {
				err = ep.Delete(t.Context(), nil) //nolint:staticcheck // still supported
			} else {
				err = ep.Unregister(t.Context(), nil)
			}
			if !errors.Is(err, endpoint.ErrMismatch) {
				check(t, err)
			}
			if !w.works(seen) {
				t.Errorf("%s removed the working connection of another subnet", call)
			}
		})
	}
}

// Another team uses the name of a disconnected endpoint in another subnet, and WaitUntilActive on the first
// team's Endpoint reports the mismatch. Without a Refresh, ConnectionString must not return the other team's host.
func TestConnectionStringAfterAMismatch(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ep, theirs := w.disconnectedHandle()
		host := w.connect(theirs).Connection.Host
		if err := ep.WaitUntilActive(t.Context(), nil); !errors.Is(err, endpoint.ErrMismatch) {
			t.Fatal("WaitUntilActive does not report the mismatch:", err)
		}
		text, err := ep.ConnectionString(endpoint.FormatGoDriver, nil)
		if !errors.Is(err, endpoint.ErrMismatch) {
			check(t, err)
		}
		if strings.Contains(text, host) {
			t.Error("the deleted endpoint has a connection string with the host name of another subnet's endpoint")
		}
	})
}

// The cluster of an Endpoint is deleted. Delete must skip the side that is gone and remove the private
// endpoint. An ErrNotFound looks as if nothing were left.
func TestDeleteAfterTheClusterWasDeleted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		_, err = w.TiDB.BeginDeleteCluster(t.Context(), w.Spec.NodeGroup.Cluster, nil)
		check(t, err)
		time.Sleep(time.Hour)
		err = ep.Delete(t.Context(), nil) //nolint:staticcheck // still supported
		if !errors.Is(err, endpoint.ErrNotFound) {
			check(t, err)
		}
		if left := w.remains(); left != "" {
			t.Errorf("Delete leaves %s, and returns: %v", left, err)
		}
	})
}

// An endpoint is accepted and then deleted in Azure, while TiDB Cloud's reads lag by 100 seconds. The first
// Unregister runs out of time. The second must not report success while the registration remains.
func TestRepeatedUnregisterStillConfirms(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 100 * time.Second, Steady: true}})
		w.createInAzure(w.Spec, w.ServiceID)
		ep := w.handle(w.Client)
		check(t, ep.Accept(t.Context(), nil))
		registration := ep.Snapshot().Connection.ID
		w.deleteInAzure(w.Spec.EndpointID)
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		if err := ep.Unregister(ctx, nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatal("Unregister was not interrupted:", err)
		}
		check(t, ep.Unregister(t.Context(), nil))
		if time.Sleep(time.Hour); w.stateOf(registration) != "" {
			t.Errorf("Unregister succeeded, and the registration is %s", w.stateOf(registration))
		}
	})
}

// The client disconnects an endpoint with a custom interface name and creates it again. Azure still holds the
// name and rejects the creation, and the next read comes from a replica that shows the deleted endpoint.
// CreateEndpoint must not return that endpoint.
func TestRejectedCreationDoesNotReviveADeletedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.Spec.CustomNetworkInterfaceName = "orders-nic"
		w.connect(w.Spec)
		w.Simulator.HoldEndpointNames(20 * time.Minute)
		stale, rejected := w.rememberReady(), false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if body, ok := stale.bodies[r.URL.String()]; ok && rejected && r.Method == http.MethodGet && r.URL.Host == "management.azure.com" && time.Now().Before(stale.until) {
				return answer(r, http.StatusOK, body)
			}
			rejected = rejected || r.Method == http.MethodPut
			return w.Simulator.Do(r)
		})
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		stale.lagFor(110 * time.Second)
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		_, err = service.CreateEndpoint(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.CodeChangeNotApplied) {
			check(t, err)
		}
		if err == nil && len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Error("CreateEndpoint succeeded, and there is no private endpoint")
		}
	})
}

// The client disconnects an endpoint with a custom interface name and creates it again. Azure fails the
// request with status 500, and one stale read then shows the deleted endpoint. CreateEndpoint must not
// return that endpoint.
func TestFailedCreationDoesNotReviveADeletedEndpointWithACustomInterface(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.Spec.CustomNetworkInterfaceName = "orders-nic"
		w.connect(w.Spec)
		replica, failed, stale := w.rememberReady(), false, false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if r.Method == http.MethodPut && !failed {
				failed, stale = true, true
				return answer(r, http.StatusInternalServerError, `{"error":{"code":"InternalServerError","message":"try again"}}`)
			}
			if body, ok := replica.bodies[r.URL.String()]; ok && stale && r.Method == http.MethodGet {
				stale = !strings.Contains(r.URL.Path, "/networkInterfaces/")
				return answer(r, http.StatusOK, body)
			}
			return w.Simulator.Do(r)
		})
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		start := time.Now()
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		if time.Since(start) >= 2*time.Minute {
			t.Fatal("the deletion is too old for a stale read")
		}
		_, err = service.CreateEndpoint(t.Context(), w.Spec, nil)
		if errors.Is(err, endpoint.CodeChangeNotApplied) {
			return // the error is truthful
		}
		if check(t, err); len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Error("CreateEndpoint succeeded, and there is no private endpoint")
		}
	})
}

// An endpoint is accepted in the console while TiDB Cloud's reads lag by a minute. Unregister sees its Pending
// connection and starts to confirm the empty list. One read of Azure that misses the endpoint must not end
// that confirmation with success.
func TestUnregisterKeepsConfirmingAfterOneMissedRead(t *testing.T) {
	t.Parallel()
	for _, skip := range []int{0, 1, 3} {
		bubble(t, fmt.Sprint("read ", skip+1), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}})
			created := w.createInAzure(w.Spec, w.ServiceID)
			ep := w.handle(w.Client)
			w.register(w.Spec, created.PrivateIPAddress)
			check(t, w.Simulator.InjectFault(simulator.Fault{
				Method: http.MethodGet, Path: w.Spec.EndpointID.String(), Skip: skip,
				Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceNotFound",
			}))
			check(t, ep.Unregister(t.Context(), nil))
			if time.Sleep(time.Hour); w.registrations() > 0 {
				t.Error("Unregister succeeds, and this remains:", w.remains())
			}
		})
	}
}

// An endpoint is created, accepted in the console and unregistered at once, while the replicas of both clouds
// lag by up to 75 seconds. Unregister must not succeed while the registration remains.
func TestUnregisterOfANewEndpointWhileReplicasTakeTurns(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		bubble(t, fmt.Sprint("seed ", seed+1), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Seed: seed + 1, ReadLag: simulator.ReadLag{Azure: 75 * time.Second, TiDBCloud: 75 * time.Second}})
			service, err := w.Client.Service(t.Context(), w.Spec.NodeGroup, nil)
			check(t, err)
			spec := w.Spec
			spec.PrivateIPAddress = "10.0.0.9"
			ep, err := service.CreateEndpoint(t.Context(), spec, nil)
			check(t, err)
			w.register(spec, spec.PrivateIPAddress)
			check(t, ep.Unregister(t.Context(), nil))
			if time.Sleep(time.Hour); w.registrations() > 0 {
				t.Error("Unregister succeeds, and this remains:", w.remains())
			}
		})
	}
}

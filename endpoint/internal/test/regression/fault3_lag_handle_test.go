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
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The client disconnects an endpoint while a replica still shows it as ready, and then reads it again.
// The Endpoint must not give a connection string for what the same client has deleted.
func TestNoConnectionStringJustAfterADisconnect(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		replica := w.rememberReady()
		client, start := replica.process(), time.Now()
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		replica.lagFor(110*time.Second - time.Since(start))
		ep, err := service.Endpoint(t.Context(), w.Spec.EndpointID.String(), nil)
		check(t, err)
		_, err = ep.ConnectionString(endpoint.FormatGoDriver, nil)
		wantCode(t, err, endpoint.CodeNotReady)
	})
}

// A client re-creates an endpoint with the same custom interface name, in clouds that need only seconds
// for that. The new endpoint must not be taken for the deleted one.
func TestConnectionStringOfASuccessorWithTheSameInterfaceName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Durations: simulator.Durations{Acceptance: time.Second}})
		w.Spec.CustomNetworkInterfaceName = "orders-nic"
		w.connect(w.Spec)
		check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
		_, err := w.Client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		_, err = w.handle(w.Client).ConnectionString(endpoint.FormatGoDriver, nil)
		check(t, err)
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
		time.Sleep(time.Hour)
		w.wantNothingLeft()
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
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// An endpoint is registered again and deleted in Azure after its Endpoint was unregistered. Any read of a second
// Unregister may come from a replica that is older than the new registration. It must not report success
// while the registration remains.
func TestUnregisterFindsARegistrationThatSomeReadsMiss(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for seed := range uint64(12) {
		addBubble(cases, fmt.Sprint("seed ", seed+1), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Seed: seed + 1, ReadLag: simulator.ReadLag{TiDBCloud: 110 * time.Second}})
			var registration string
			var listed bool
			firstList := w.on(listsRegistrations).later().once().observe(func(body string) { listed = strings.Contains(body, registration) })
			ep, err := w.process(firstList).Connect(t.Context(), w.Spec, nil)
			check(t, err)
			check(t, ep.Unregister(t.Context(), nil))
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)
			registration = w.connectByHand(w.Spec)
			w.deleteInAzure(w.Spec.EndpointID)
			// The seed decides whether the first list shows the registration. One that appears later
			// may be somebody else's, so Unregister keeps it.
			firstList.enable(true)
			err = ep.Unregister(t.Context(), nil)
			if listed {
				check(t, err)
				w.wantNothingLeft()
			} else {
				wantCode(t, err, endpoint.CodeMismatch)
				w.wantClouds("tidb: FAILED")
			}
		})
	}
	cases.Run()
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
		w.wantClouds("tidb: Disconnected")
	})
}

// The client disconnects an endpoint and creates it again while a replica of Azure still shows the old
// one. CreateEndpoint must not return the endpoint that the client has deleted.
func TestCreateEndpointJustAfterADisconnect(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		stale := w.rememberReady().serve(toAzure).later()
		client := w.process(stale)
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		start := time.Now()
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		stale.enableFor(110*time.Second - time.Since(start))
		_, err = service.CreateEndpoint(t.Context(), w.Spec, nil)
		check(t, err)
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}

// The client disconnects an endpoint with a custom interface name and creates it again. Azure still holds the
// name and rejects the creation, and the next read comes from a replica that shows the deleted endpoint.
// CreateEndpoint must not return that endpoint.
func TestRejectedCreationDoesNotReviveADeletedEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.Spec.CustomNetworkInterfaceName = "orders-nic"
		w.connect(w.Spec)
		w.Simulator.HoldEndpointNames(20 * time.Minute)
		creation := w.on(puts)
		stale := w.rememberReady().serve(toAzure, creation.hasFired)
		client := w.process(creation, stale)
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		stale.enableFor(110 * time.Second)
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		_, err = service.CreateEndpoint(t.Context(), w.Spec, nil)
		check(t, err)
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}

// The client disconnects an endpoint with a custom interface name and creates it again. Azure fails the
// request with status 500, and one stale read then shows the deleted endpoint. CreateEndpoint must not
// return that endpoint.
func TestFailedCreationDoesNotReviveADeletedEndpointWithACustomInterface(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.Spec.CustomNetworkInterfaceName = "orders-nic"
		w.connect(w.Spec)
		client := w.clientWithOneStaleReadAfter(w.on(puts).once().respond(azureError(http.StatusInternalServerError, "InternalServerError")))
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		start := time.Now()
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		if time.Since(start) >= 2*time.Minute {
			t.Fatal("the deletion is too old for a stale read")
		}
		_, err = service.CreateEndpoint(t.Context(), w.Spec, nil)
		check(t, err)
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}

// An endpoint is created, accepted in the console and unregistered at once, while the replicas of both clouds
// lag by up to 75 seconds. Unregister must not succeed while the registration remains.
func TestUnregisterOfANewEndpointWhileReplicasTakeTurns(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for seed := range uint64(12) {
		addBubble(cases, fmt.Sprint("seed ", seed+1), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Seed: seed + 1, ReadLag: simulator.ReadLag{Azure: 75 * time.Second, TiDBCloud: 75 * time.Second}})
			service, err := w.Client.Service(t.Context(), w.Spec.NodeGroup, nil)
			check(t, err)
			spec := w.Spec
			spec.PrivateIPAddress = "10.0.0.9"
			ep, err := service.CreateEndpoint(t.Context(), spec, nil)
			check(t, err)
			w.register(spec, spec.PrivateIPAddress)
			check(t, ep.Unregister(t.Context(), nil))
			w.wantClouds("tidb: Disconnected")
		})
	}
	cases.Run()
}

// A new endpoint is accepted in the console. For ten seconds, both clouds then respond from replicas that are older
// than the endpoint, and the caller refreshes it. Its connection in Azure is Pending, so Unregister must not
// succeed while the registration remains.
func TestUnregisterOfANewEndpointAfterAStaleRefresh(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}})
		service, err := w.Client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		start := time.Now()
		ep, err := service.CreateEndpoint(t.Context(), w.Spec, nil)
		check(t, err)
		w.register(w.Spec, ep.Snapshot().PrivateIPAddress)
		if time.Since(start) > time.Minute {
			t.Fatal("the endpoint is too old for a stale read to miss it")
		}
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: w.Spec.EndpointID.String(), For: 10 * time.Second,
			Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceNotFound",
		}))
		check(t, ep.Refresh(t.Context(), nil))
		check(t, ep.Unregister(t.Context(), nil))
		w.wantClouds("tidb: Disconnected")
	})
}

// The old registration of a re-created endpoint is deleted in the console, and the endpoint is accepted again.
// TiDB Cloud's reads lag by 110 seconds, so Unregister sends the deletion for the old registration. The first
// attempt gets a 503, and the retry finds nothing. Unregister must not succeed while the new registration remains.
func TestUnregisterConfirmsARetryThatFoundNothing(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, outage := range []bool{false, true} {
		addBubble(cases, fmt.Sprint("outage ", outage), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 110 * time.Second, Steady: true}})
			old := w.connect(w.Spec).Connection.ID
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)
			created := w.createInAzure(w.Spec, w.ServiceID)
			time.Sleep(time.Hour)
			_, err := w.TiDB.BeginDeletePrivateEndpointConnection(t.Context(), w.Spec.NodeGroup.Cluster, w.Spec.NodeGroup.ID, old, nil)
			check(t, err)
			for w.stateOf(old) != "" {
				time.Sleep(time.Second)
			}
			time.Sleep(35 * time.Second)
			w.register(w.Spec, created.PrivateIPAddress)
			ep := w.handle(w.Client)
			if outage {
				w.failNextUnregistration()
			}
			wantCode(t, ep.Unregister(t.Context(), nil), endpoint.CodeMismatch)
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// An endpoint is deleted. An hour later, the caller creates it again in the portal, accepts it in the console, and
// rolls back with the Endpoint that it has kept. Both clouds' reads lag by a minute. The connection in Azure is
// Pending, so Unregister must not succeed while the registration remains.
func TestUnregisterOfARecreatedEndpointWhileBothCloudsLag(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		ep := w.handle(w.Client)
		check(t, ep.Delete(t.Context(), nil))
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: time.Minute, TiDBCloud: time.Minute, Steady: true}))
		time.Sleep(time.Hour)
		w.connectByHand(w.Spec)
		wantCode(t, ep.Unregister(t.Context(), nil), endpoint.CodeMismatch)
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// A Disconnected endpoint without a registration is replaced in the portal and accepted in the console, while both
// clouds' reads lag by 100 seconds. The caller then gets the endpoint and unregisters it. The connection in Azure is
// Pending, so Unregister must not succeed while the registration remains.
func TestUnregisterOfAReplacementWhileReadsShowItsPredecessor(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		w.unregister()
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 100 * time.Second, TiDBCloud: 100 * time.Second, Steady: true}))
		time.Sleep(time.Hour)
		w.deleteInAzure(w.Spec.EndpointID)
		w.connectByHand(w.Spec)
		wantCode(t, w.handle(w.Client).Unregister(t.Context(), nil), endpoint.CodeMismatch)
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// An endpoint is DISCOVERED when it is obtained. Stale reads then miss the entry while Accept fails during
// an outage, and the caller rolls back. Unregister must not succeed while the same entry is listed.
func TestUnregisterOfADiscoveredEndpointAfterAFailedAcceptWithStaleReads(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.createInAzure(w.Spec, w.ServiceID)
		for len(w.Simulator.Snapshot().Connections) == 0 {
			time.Sleep(time.Second)
		}
		stale := w.on(gets, pathHas("/privateEndpointConnections")).later().respond(func(r *http.Request) (*http.Response, error) {
			if listsRegistrations(r) {
				return noRegistrations(r)
			}
			return tidbNotFound(r)
		})
		ep := w.handle(w.process(stale))
		entry := ep.Snapshot().Connection.ID
		stale.enableFor(time.Minute)
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodPost, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: -1}))
		if err := ep.Accept(t.Context(), nil); !errors.Is(err, endpoint.ErrTemporary) {
			t.Fatal("Accept does not report the outage:", err)
		}
		w.clearFaults()
		check(t, ep.Unregister(t.Context(), nil))
		if time.Sleep(time.Hour); w.stateOf(entry) != "" {
			t.Error("Unregister succeeds, but the entry is still", w.stateOf(entry))
		}
		w.wantClouds("tidb: Disconnected")
	})
}

// A Disconnected endpoint is replaced in the portal and accepted in the console, while both clouds' reads lag by
// 100 seconds. Unregister has a deadline of four and a half minutes, which is more than twice ConfirmAfter. Even
// if its first read is slow, it must confirm the empty list, and must not succeed while the registration remains.
func TestUnregisterStillConfirmsAfterASlowFirstRead(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, delay := range []time.Duration{time.Second, 40 * time.Second} {
		addBubble(cases, fmt.Sprint("the read takes ", delay), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			w.connect(w.Spec)
			w.unregister()
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 100 * time.Second, TiDBCloud: 100 * time.Second, Steady: true}))
			time.Sleep(time.Hour)
			w.deleteInAzure(w.Spec.EndpointID)
			w.connectByHand(w.Spec)
			ep := w.handle(w.Client)
			check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodGet, Path: w.Spec.EndpointID.String(), Kind: simulator.FaultKindDelayReply, Delay: delay}))
			ctx, cancel := context.WithTimeout(t.Context(), 270*time.Second)
			defer cancel()
			wantCode(t, ep.Unregister(ctx, nil), endpoint.CodeMismatch)
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// The client disconnects an endpoint with a custom interface name and creates it again. The operation is too
// new to be read, and one stale read shows the deleted endpoint. The creation then fails. CreateEndpoint
// must not return the deleted endpoint as the result.
func TestUnreadableCreationDoesNotReviveADeletedEndpointWithACustomInterface(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		w.Spec.CustomNetworkInterfaceName = "orders-nic"
		w.connect(w.Spec)
		client := w.clientWithOneStaleReadAfter(w.on(puts))
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Operations: 30 * time.Second, Steady: true}))
		check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no luck"))
		_, err = service.CreateEndpoint(t.Context(), w.Spec, nil)
		check(t, err)
		time.Sleep(time.Hour)
		if state := w.Simulator.Snapshot().PrivateEndpoints[0].ProvisioningState; state != "Succeeded" {
			t.Errorf("got provisioning state %s, want Succeeded", state)
		}
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}

// Terraform re-creates an unregistered endpoint, and the client registers it while Azure still shows
// its predecessor. The registration belongs to the new endpoint, whose approval takes four minutes. A
// later call of the same client must not delete it or report it as unusable.
func TestEndpointThatWasAcceptedOnAStaleReadIsKept(t *testing.T) {
	t.Parallel()
	recreated := func(t *testing.T) (testbed, privatelink.PrivateEndpoint) {
		w := newTestbed(t, simulator.Options{Record: true, Durations: simulator.Durations{Approval: 4 * time.Minute}})
		service := w.activeService(w.Spec)
		w.createInAzure(w.Spec, service)
		time.Sleep(10 * time.Minute)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 75 * time.Second, Steady: true}))
		w.deleteInAzure(w.Spec.EndpointID)
		return w, w.createInAzure(w.Spec, service)
	}
	cases := testsize.Table(t)
	addBubble(cases, "an interrupted Connect is repeated", func(t *testing.T) {
		w, created := recreated(t)
		client, spec, before := w.process(), w.Spec, w.deletions()
		spec.MaxReplacements = 1
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if _, err := client.Connect(ctx, spec, nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("the first call was not interrupted: %v", err)
		}
		ep, err := client.Connect(t.Context(), spec, nil)
		check(t, err)
		if n := w.deletions() - before; n != 0 {
			t.Errorf("Connect sent %d deletions; Terraform's endpoint was kept: %t", n, ep.Snapshot().NetworkInterfaceID == created.NetworkInterfaceID)
		}
		w.wantClouds("tidb: Approved ACTIVE")
	})
	addBubble(cases, "step by step", func(t *testing.T) {
		w, _ := recreated(t)
		service, err := w.process().Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		ep, err := service.Endpoint(t.Context(), w.Spec.EndpointID.String(), nil)
		check(t, err)
		check(t, ep.Accept(t.Context(), nil))
		time.Sleep(time.Minute)
		check(t, ep.WaitUntilActive(t.Context(), nil))
		w.wantClouds("tidb: Approved ACTIVE")
	})
	cases.Run()
}

func TestCreateEndpointWithAShortDeadlineWaitsForTheAddress(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		client := w.process(w.on(readsInterface).enableFor(time.Minute).respond(azureNotFound))
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		created, err := service.CreateEndpoint(w.within(3*time.Minute), w.Spec, nil)
		check(t, err)
		if got, want := created.Snapshot().PrivateIPAddress, w.privateEndpoint().PrivateIPAddress; got != want {
			t.Errorf("got the IP address %q, want %q", got, want)
		}
	})
}

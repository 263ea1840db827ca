package regression

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Delete has deleted the private endpoint and is still running, while Azure's reads lag by 75 seconds.
// Another goroutine must not get a connection string from the same Endpoint.
func TestNoConnectionStringWhileDeleteIsRunning(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 75 * time.Second, Steady: true}}, func(t *testing.T, w testbed) {
		ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		time.Sleep(time.Hour)
		deleted := w.startCall(ep, "Delete")
		time.Sleep(time.Minute)
		if len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
			t.Error("the private endpoint has not been deleted yet")
		}
		_, err = ep.ConnectionString(endpoint.FormatGoDriver, nil)
		check(t, <-deleted)
		wantCode(t, err, endpoint.CodeNotReady)
	})
}

// The client disconnects an endpoint while a replica still shows it as ready. WaitUntilActive on an older Endpoint
// reads that replica and starts to confirm it. Another goroutine must not get a connection string from those reads.
func TestNoConnectionStringWhileADeletedEndpointIsBeingConfirmed(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		replica := w.remember(func(client *endpoint.Client) { check(t, w.handle(client).Refresh(t.Context(), nil)) })
		client := replica.process()
		ep, start := w.handle(client), time.Now()
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		replica.lagFor(110*time.Second - time.Since(start))
		waited := w.startCall(ep, "WaitUntilActive")
		time.Sleep(10 * time.Second)
		_, err := ep.ConnectionString(endpoint.FormatGoDriver, nil)
		wantCode(t, err, endpoint.CodeNotReady)
		wantCode(t, <-waited, endpoint.CodeNotReady)
	})
}

// An Endpoint is obtained for a FAILED registration whose private endpoint was deleted an hour ago. Delete reads that
// registration, and Azure then throttles its read for minutes. Meanwhile another team replaces the registration
// with that of its own endpoint in another subnet. Delete must spare that endpoint.
func TestThrottledDeleteOfALeftoverSparesANeighbor(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.failAcceptance()
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		theirs := w.Spec
		theirs.SubnetID, theirs.MaxReplacements = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"}), 1
		ep, throttle := w.throttledHandle(readsEndpoint(w.Spec))
		throttle(6 * time.Minute)
		deleted := w.startCall(ep, "Delete")
		_, connectErr := w.process().Connect(t.Context(), theirs, nil)
		err := <-deleted
		wantCode(t, err, endpoint.CodeMismatch)
		if connectErr != nil {
			t.Errorf("Delete returns %v, and has broken the connection of another subnet: %v", err, connectErr)
		}
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Disconnect deletes the private endpoint and fails to delete the registration. An hour later, WaitUntilActive
// reads that registration, and Azure throttles its read for minutes. Meanwhile another team connects the name in
// another subnet, with the same IP address. The deleted endpoint must not be reported as ready, and Unregister
// must then spare the other team's connection.
func TestThrottledWaitUntilActiveOfALeftoverAdoptsNoNeighbor(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		client, throttle := w.throttledClient(readsEndpoint(w.Spec))
		w.disconnectHalfway(client, w.Spec)
		time.Sleep(time.Hour)
		ep, theirs, waited := w.handle(client), w.Spec, make(chan error, 1)
		theirs.SubnetID, theirs.MaxReplacements = w.subnet(simulator.VirtualNetwork{Name: "theirs"}), 1
		throttle(6 * time.Minute)
		go func() { waited <- ep.WaitUntilActive(t.Context(), nil) }()
		seen := w.connect(theirs)
		wantCode(t, <-waited, endpoint.CodeMismatch)
		wantCode(t, ep.Unregister(t.Context(), nil), endpoint.CodeMismatch)
		w.wantWorking(seen)
	})
}

// An audit finds a registration whose name now belongs to an endpoint of another cluster. The cleanup calls
// Get and then Unregister, and Azure throttles its read of the network interface for minutes. Meanwhile the
// owner moves the endpoint back to the first cluster. The cleanup must spare the new registration.
func TestThrottledOrphanCleanupSparesANewRegistration(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.leaveRegistration()
		moved, _ := w.another(simulator.Cluster{})
		moved.PrivateIPAddress = "10.0.0.50" // at the old address, the old host name could still work
		w.connect(moved)
		findings := w.audit(w.Client, w.Spec.NodeGroup.Cluster).Findings
		if len(findings) != 1 || findings[0].Kind != endpoint.FindingKindNoPrivateEndpoint {
			t.Fatal("the audit does not find the registration:", findings)
		}
		client, throttle := w.throttledClient(readsInterface)
		service, err := client.Service(t.Context(), findings[0].NodeGroup, nil)
		check(t, err)
		throttle(6 * time.Minute)
		cleaned := make(chan error, 1)
		go func() {
			ep, err := service.Endpoint(t.Context(), findings[0].EndpointID, nil)
			if err == nil {
				if now := ep.Snapshot(); now.Connection.ID == findings[0].Connection.ID && !endpoint.Judge(endpoint.Spec{}, service.Snapshot(), now).Described {
					err = ep.Unregister(t.Context(), nil)
				}
			}
			cleaned <- err
		}()
		time.Sleep(time.Second)
		w.disconnect(moved)
		w.unregister()
		time.Sleep(130 * time.Second)
		registration := w.connectByHand(w.Spec)
		check(t, <-cleaned)
		time.Sleep(time.Hour)
		w.wantActive(registration)
	})
}

// Disconnect deletes the private endpoint and fails to delete its registration. An hour later, Refresh reads that
// registration, and Azure throttles its read for minutes. Meanwhile another team connects the name in another
// subnet, with the same IP address. The parts of two endpoints must not give a connection string.
func TestThrottledRefreshDoesNotReviveADeletedEndpoint(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, want := range map[string]error{"the repeated read succeeds": nil, "TiDB Cloud fails the repeated read": endpoint.ErrTemporary} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			old := w.connect(w.Spec)
			throttled := w.on(readsEndpoint(w.Spec)).later().respond(retryAfter(55))
			outage := w.on(toTiDB, throttled.hasFired, not(throttled.firedWithin(6*time.Minute))).enable(want != nil).respond(tidbUnavailable)
			client := w.process(throttled, outage)
			w.disconnectHalfway(client, w.Spec)
			time.Sleep(time.Hour)
			ep, theirs := w.handle(client), w.Spec
			theirs.SubnetID, theirs.MaxReplacements = w.subnet(simulator.VirtualNetwork{Name: "theirs"}), 1
			throttled.enableFor(6 * time.Minute)
			refreshed := w.startCall(ep, "Refresh")
			w.connect(theirs)
			if err := <-refreshed; !errors.Is(err, want) {
				t.Fatalf("Refresh returns %v, want %v", err, want)
			}
			for _, format := range endpoint.PossibleFormatValues() {
				text, err := ep.ConnectionString(format, nil)
				wantCode(t, err, endpoint.CodeNotReady)
				if strings.Contains(text, old.Connection.Host) {
					t.Error("the Endpoint gives the connection string of the deleted endpoint:", text)
				}
			}
		})
	}
	cases.Run()
}

// Accept reads a new private endpoint, and Azure throttles the read of its network interface for minutes. Meanwhile
// the endpoint is deleted, and over two minutes later another team uses the name in another subnet. Accept must
// not register that endpoint as the caller's, so a later Unregister must spare it even if one read misses it.
func TestAcceptAfterAThrottledInterfaceReadAdoptsNoNeighbor(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		theirs := w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		w.createInAzure(w.Spec, w.ServiceID)
		ep, throttle := w.throttledHandle(readsInterface)
		throttle(200 * time.Second)
		start, accepted := time.Now(), make(chan error, 1)
		go func() { accepted <- ep.Accept(t.Context(), nil) }()
		time.Sleep(time.Second)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Until(start.Add(185 * time.Second)))
		w.createInAzure(theirs, w.ServiceID)
		wantCode(t, <-accepted, endpoint.CodeMismatch)
		if w.registrations() > 0 {
			t.Error("Accept has registered the endpoint of another subnet")
		}
		seen := w.connect(theirs)
		w.missOnce(theirs)
		wantCode(t, ep.Unregister(t.Context(), nil), endpoint.CodeMismatch)
		w.wantWorking(seen)
	})
}

// TiDB Cloud throttles Accept for minutes. Meanwhile another team takes the name in another subnet and registers
// its endpoint. That endpoint becomes Active while Azure's reads still show it as Pending. Unregister on the
// first team's Endpoint must spare the working connection.
func TestUnregisterAfterAThrottledAcceptSparesANeighborThatAzureShowsAsPending(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true, Durations: simulator.Durations{Approval: 4 * time.Minute}}, func(t *testing.T, w testbed) {
		theirs := w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		ep, accepted := w.deleteDuringAThrottledAccept()
		registration := w.connectByHand(theirs)
		wantCode(t, <-accepted, endpoint.CodeMismatch)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 90 * time.Second, Steady: true}))
		for w.stateOf(registration) == "PENDING" {
			time.Sleep(time.Second)
		}
		seen := endpoint.EndpointSnapshot{ID: theirs.EndpointID, ServiceID: w.ServiceID.String(), Connection: endpoint.Connection{ID: registration}}
		if now := w.Simulator.Snapshot(); !w.works(seen) || now.Connections[0].PrivateIPAddress != now.PrivateEndpoints[0].PrivateIPAddress {
			t.Fatal("the other team's endpoint does not work")
		}
		wantCode(t, ep.Unregister(t.Context(), nil), endpoint.CodeMismatch)
		w.wantWorking(seen)
	})
}

// An audit finds a registration without a private endpoint, and its owner then replaces the endpoint. The
// cleanup runs at the same time, and its comparison of the registration's ID succeeds.
// Unregister must delete nothing but that registration, so the owner must get a working endpoint.
func TestUnregisterOfAnOrphanSparesTheOwnersReplacement(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, lag := range map[string]time.Duration{"the registration is being deleted": 0, "a stale read shows the registration": 100 * time.Second} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			orphan := w.connect(w.Spec).Connection.ID
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)
			findings := w.audit(w.Client, w.Spec.NodeGroup.Cluster).Findings
			if len(findings) != 1 || findings[0].Kind != endpoint.FindingKindNoPrivateEndpoint {
				t.Fatal("the audit does not find the registration:", findings)
			}
			replica := w.remember(func(client *endpoint.Client) { w.handle(client) })

			spec := w.Spec
			spec.MaxReplacements = 1
			replaced := w.startConnect(w.process(), spec)
			for w.stateOf(orphan) != "DELETING" {
				time.Sleep(time.Second)
			}
			if replica.lagFor(lag); lag > 0 {
				time.Sleep(lag - 5*time.Second)
			}

			ep := w.handle(replica.process())
			if ep.Snapshot().Connection.ID != findings[0].Connection.ID {
				t.Fatal("the registration has changed")
			}
			err := ep.Unregister(t.Context(), nil)
			wantCode(t, err, endpoint.CodeMismatch)
			if connectErr := <-replaced; connectErr != nil || w.registrations() == 0 {
				t.Errorf("Unregister returns %v, and has broken the replacement: %v", err, connectErr)
			}
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// Unregister reads its private endpoint, and Azure then throttles the read of the network interface for minutes.
// Meanwhile the endpoint is disconnected, and over two minutes later another team uses the name in another
// subnet. Unregister must spare that team's registration, even if a concurrent WaitUntilActive has read it.
func TestUnregisterSparesANeighborAfterAThrottledInterfaceRead(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, concurrent := range map[string]bool{"alone": false, "with a concurrent call": true} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			client, throttle := w.throttledClient(readsInterface)
			var ep *endpoint.Endpoint
			if concurrent { // this Endpoint does not know its registration
				service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
				check(t, err)
				ep, err = service.CreateEndpoint(t.Context(), w.Spec, nil)
				check(t, err)
			}
			if w.connect(w.Spec); ep == nil {
				ep = w.handle(client)
			}
			throttle(7 * time.Minute)
			unregistered := w.startCall(ep, "Unregister")
			time.Sleep(time.Second)
			w.disconnect(w.Spec)
			time.Sleep(130 * time.Second)
			registration := w.connectByHand(w.inAnotherNetwork())
			if concurrent {
				ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
				defer cancel()
				wantCode(t, ep.WaitUntilActive(ctx, nil), endpoint.CodeRateLimited)
			}
			wantCode(t, <-unregistered, endpoint.CodeMismatch)
			time.Sleep(time.Hour)
			w.wantActive(registration)
		})
	}
	cases.Run()
}

// Unregister is called for a rejected endpoint, and one cloud throttles its first read for minutes.
// Meanwhile the owner replaces the endpoint. The new registration is first listed during the call, so
// Unregister must spare it.
func TestThrottledUnregisterSparesAReplacement(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for cloud, path := range map[string]string{"Azure": "/privateEndpoints/tidb", "TiDB Cloud": "/privateEndpointConnections"} {
		addBubble(cases, cloud, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			w.reject(w.Spec)
			time.Sleep(time.Hour)
			ep, throttle := w.throttledHandle(func(r *http.Request) bool { return gets(r) && pathHas(path)(r) })
			throttle(6 * time.Minute)
			spec, unregistered := w.Spec, make(chan error, 1)
			spec.MaxReplacements = 1
			go func() { unregistered <- ep.Unregister(t.Context(), nil) }()
			_, connectErr := w.process().Connect(t.Context(), spec, nil)
			err := <-unregistered
			wantCode(t, err, endpoint.CodeMismatch)
			if connectErr != nil || w.registrations() == 0 {
				t.Errorf("Unregister returns %v, and has broken the replacement: %v", err, connectErr)
			}
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// The owner of a rejected endpoint replaces it, and has just deleted the old registration. Unregister on an
// Endpoint of that registration must spare the registration that replaces it during the call.
func TestUnregisterSparesAReplacementThatAppearsWhileItConfirms(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, refresh := range []bool{false, true} {
		addBubble(cases, fmt.Sprint("refreshed ", refresh), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			old := w.connect(w.Spec)
			w.reject(w.Spec)
			time.Sleep(time.Hour)
			ep, spec := w.handle(w.Client), w.Spec
			spec.MaxReplacements = 1
			replaced := w.startConnect(w.process(), spec)
			for w.stateOf(old.Connection.ID) != "" {
				time.Sleep(time.Second)
			}
			if refresh {
				if check(t, ep.Refresh(t.Context(), nil)); ep.Snapshot().NetworkInterfaceID != old.NetworkInterfaceID {
					t.Error("Azure no longer has the old endpoint")
				}
			}
			wantCode(t, ep.Unregister(t.Context(), nil), endpoint.CodeMismatch)
			check(t, <-replaced)
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// TiDB Cloud throttles Accept for minutes. Meanwhile the endpoint is deleted, and another team uses its name in
// another subnet. The first team's Endpoint must not adopt that endpoint, so Unregister must spare it.
func TestThrottledAcceptAdoptsNoNeighbor(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct{ registered, read, missed bool }{
		"not registered":             {},
		"the neighbor registers it":  {registered: true},
		"a concurrent call reads it": {read: true},
		"one read misses it":         {missed: true},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			theirs := w.Spec
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
			ep, accepted := w.deleteDuringAThrottledAccept()
			created := w.createInAzure(theirs, w.ServiceID)
			if test.registered {
				w.register(theirs, created.PrivateIPAddress)
			}
			if test.read {
				wantCode(t, ep.WaitUntilActive(t.Context(), nil), endpoint.CodeMismatch)
			}
			wantCode(t, <-accepted, endpoint.CodeMismatch)
			seen := w.connect(theirs)
			if test.missed {
				w.missOnce(theirs)
			}
			wantCode(t, ep.Unregister(t.Context(), nil), endpoint.CodeMismatch)
			w.wantWorking(seen)
		})
	}
	cases.Run()
}

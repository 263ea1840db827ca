package regression

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An audit finds a registration without a private endpoint, and its owner then replaces the endpoint. The
// cleanup runs at the same time, and its comparison of the registration's ID succeeds.
// Unregister must delete nothing but that registration, so the owner must get a working endpoint.
func TestUnregisterOfAnOrphanSparesTheOwnersReplacement(t *testing.T) {
	t.Parallel()
	for name, lag := range map[string]time.Duration{"the registration is being deleted": 0, "a stale read shows the registration": 100 * time.Second} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			orphan := w.connect(w.Spec).Connection.ID
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)
			findings := w.audit(w.Client, w.Spec.NodeGroup.Cluster).Findings
			if len(findings) != 1 || !slices.Equal(findings[0].SafeToDelete, []endpoint.Origin{endpoint.OriginTiDBCloud}) {
				t.Fatal("the audit does not find the registration:", findings)
			}
			replica := w.remember(func(client *endpoint.Client) { w.handle(client) })

			spec, replaced := w.Spec, make(chan error, 1)
			spec.MaxReplacements = 1
			go func() {
				_, err := w.process().Connect(t.Context(), spec, nil)
				replaced <- err
			}()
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
			wantNilOr(t, err, endpoint.ErrMismatch)
			if connectErr := <-replaced; connectErr != nil || w.registrations() == 0 {
				t.Errorf("Unregister returns %v, and has broken the replacement: %v", err, connectErr)
			}
		})
	}
}

// A private endpoint was re-created after it was registered. As the error advises, the caller unregisters it in
// order to accept it again. Unregister runs out of time and is called again. Like an uninterrupted call, it
// must keep the DISCOVERED entry of the new endpoint, whose deletion would disconnect that endpoint for good.
func TestResumedUnregisterSparesTheRecreatedEndpoint(t *testing.T) {
	t.Parallel()
	for name, pause := range map[string]time.Duration{"at once": 0, "ten minutes later": 10 * time.Minute} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)
			w.createInAzure(w.Spec, w.ServiceID)
			time.Sleep(time.Hour)
			ep := w.handle(w.Client)
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			if err := ep.Unregister(ctx, nil); !errors.Is(err, endpoint.ErrInterrupted) {
				t.Fatal("Unregister was not interrupted:", err)
			}
			time.Sleep(pause)
			check(t, ep.Unregister(t.Context(), nil))
			if status := w.Simulator.Snapshot().PrivateEndpoints[0].ConnectionStatus; status != "Pending" {
				t.Errorf("the re-created endpoint is %s, so it cannot be accepted", status)
			}
		})
	}
}

// TiDB Cloud throttles Accept for minutes, and the retry registers another team's endpoint, which has taken the
// name in another subnet. One read of Azure later misses that endpoint. Unregister on the first team's
// Endpoint must spare the working connection.
func TestUnregisterAfterAThrottledAcceptAndOneMissedRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		theirs := w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		ep, accepted := w.deleteDuringAThrottledAccept()
		w.createInAzure(theirs, w.ServiceID)
		wantNilOr(t, <-accepted, endpoint.ErrMismatch)
		seen := w.connect(theirs)
		w.missOnce(theirs)
		err := ep.Unregister(t.Context(), nil)
		if wantNilOr(t, err, endpoint.ErrMismatch); !w.works(seen) {
			t.Errorf("Unregister returns %v, and has removed the working connection of another subnet", err)
		}
	})
}

// TiDB Cloud fails every deletion while a DISCOVERED endpoint is unregistered. Unregister must not report
// success while the same entry is still listed.
func TestUnregisterOfADiscoveredEndpointDuringAnOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.createInAzure(w.Spec, w.ServiceID)
		time.Sleep(time.Hour)
		ep := w.handle(w.Client)
		entry := ep.Snapshot().Connection.ID
		w.refuseUnregistrations()
		err := ep.Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrTemporary)
		if time.Sleep(time.Hour); err == nil && w.stateOf(entry) != "" {
			t.Errorf("Unregister succeeds, but the entry is still %s and the connection is %s", w.stateOf(entry), w.Simulator.Snapshot().PrivateEndpoints[0].ConnectionStatus)
		}
	})
}

// A private endpoint was re-created after it was registered. Unregister runs out of time, and the caller refreshes
// the Endpoint and repeats the call. TiDB Cloud discovers the endpoint again only after that Refresh, so
// Unregister must leave it acceptable.
func TestUnregisterSparesAnEndpointThatIsDiscoveredAfterARefresh(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		w.createInAzure(w.Spec, w.ServiceID)
		time.Sleep(time.Hour)
		ep := w.handle(w.Client)
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		if err := ep.Unregister(ctx, nil); !errors.Is(err, endpoint.ErrInterrupted) {
			t.Fatal("Unregister was not interrupted:", err)
		}
		time.Sleep(time.Minute)
		if check(t, ep.Refresh(t.Context(), nil)); ep.Snapshot().Connection.Status != "" {
			t.Fatal("Refresh shows the endpoint as", ep.Snapshot().Connection.Status)
		}
		check(t, ep.Unregister(t.Context(), nil))
		if status := w.Simulator.Snapshot().PrivateEndpoints[0].ConnectionStatus; status != "Pending" {
			t.Errorf("the re-created endpoint is %s, so it cannot be accepted", status)
		}
	})
}

// The owner of a rejected endpoint replaces it, and has just deleted the old registration. Unregister on an
// Endpoint of that registration confirms that it is gone. It must spare the registration that replaces it
// during the call, as it does if the call starts a moment earlier.
func TestUnregisterSparesAReplacementThatAppearsWhileItConfirms(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		old := w.connect(w.Spec).Connection.ID
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		ep, spec, replaced := w.handle(w.Client), w.Spec, make(chan error, 1)
		spec.MaxReplacements = 1
		go func() {
			_, err := w.process().Connect(t.Context(), spec, nil)
			replaced <- err
		}()
		for w.stateOf(old) != "" {
			time.Sleep(time.Second)
		}
		err := ep.Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrMismatch)
		if connectErr := <-replaced; connectErr != nil || w.registrations() == 0 {
			t.Errorf("Unregister returns %v, and has broken the replacement: %v", err, connectErr)
		}
	})
}

// throttledHandle returns an Endpoint, and a function that makes its matching requests get 429 for a while.
func (w testbed) throttledHandle(matches func(*http.Request) bool) (*endpoint.Endpoint, func(time.Duration)) {
	w.t.Helper()
	client, throttle := w.clientThrottledOn(matches)
	return w.handle(client), throttle
}

// Unregister reads its private endpoint, and Azure then throttles the read of the network interface for minutes.
// Meanwhile the endpoint is disconnected, and over two minutes later another team uses the name in another
// subnet. Unregister must spare that team's registration.
func TestUnregisterSparesANeighborAfterAThrottledInterfaceRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		theirs := w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		ep, throttle := w.throttledHandle(func(r *http.Request) bool { return strings.Contains(r.URL.Path, "/networkInterfaces/") })
		throttle(7 * time.Minute)
		unregistered := make(chan error, 1)
		go func() { unregistered <- ep.Unregister(t.Context(), nil) }()
		time.Sleep(time.Second)
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		time.Sleep(130 * time.Second)
		registration := w.connectByHand(theirs)
		err := <-unregistered
		wantNilOr(t, err, endpoint.ErrMismatch)
		if time.Sleep(time.Hour); w.stateOf(registration) != "ACTIVE" {
			t.Errorf("Unregister returns %v, and has deleted the registration of another subnet", err)
		}
	})
}

// Unregister is called for a rejected endpoint, and one cloud throttles its first read for minutes.
// Meanwhile the owner replaces the endpoint. The new registration is first listed during the call, so
// Unregister must spare it.
func TestThrottledUnregisterSparesAReplacement(t *testing.T) {
	t.Parallel()
	for _, cloud := range []string{"Azure", "TiDB Cloud"} {
		bubble(t, cloud, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
			time.Sleep(time.Hour)
			ep, throttle := w.throttledHandle(func(r *http.Request) bool {
				if cloud == "Azure" {
					return readsEndpoint(r, w.Spec)
				}
				return r.Method == http.MethodGet && strings.Contains(r.URL.Path, "/privateEndpointConnections")
			})
			throttle(6 * time.Minute)
			spec, unregistered := w.Spec, make(chan error, 1)
			spec.MaxReplacements = 1
			go func() { unregistered <- ep.Unregister(t.Context(), nil) }()
			_, connectErr := w.process().Connect(t.Context(), spec, nil)
			err := <-unregistered
			if wantNilOr(t, err, endpoint.ErrMismatch); connectErr != nil || w.registrations() == 0 {
				t.Errorf("Unregister returns %v, and has broken the replacement: %v", err, connectErr)
			}
		})
	}
}

// The owner of a rejected endpoint replaces it, and has just deleted the old registration. An Endpoint of that
// registration is refreshed while Azure still has the old private endpoint. Unregister must spare the
// replacement that is registered during the call, as it does without the Refresh.
func TestUnregisterAfterARefreshSparesAReplacement(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		old := w.connect(w.Spec)
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		ep, spec, replaced := w.handle(w.Client), w.Spec, make(chan error, 1)
		spec.MaxReplacements = 1
		go func() {
			_, err := w.process().Connect(t.Context(), spec, nil)
			replaced <- err
		}()
		for w.stateOf(old.Connection.ID) != "" {
			time.Sleep(time.Second)
		}
		if check(t, ep.Refresh(t.Context(), nil)); ep.Snapshot().NetworkInterfaceID != old.NetworkInterfaceID {
			t.Fatal("Refresh does not show the old private endpoint")
		}
		err := ep.Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrMismatch)
		if connectErr := <-replaced; connectErr != nil || w.registrations() == 0 {
			t.Errorf("Unregister returns %v, and has broken the replacement: %v", err, connectErr)
		}
	})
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
		if time.Sleep(time.Hour); w.registrations() > 0 {
			t.Error("Unregister succeeds, and this remains:", w.remains())
		}
	})
}

// An endpoint is accepted in the console and then deleted in Azure, while TiDB Cloud's reads lag by 100 seconds.
// Unregister runs out of time while it confirms the empty list. The repeated call must confirm it too.
func TestRepeatedUnregisterStillConfirmsAfterAnAcceptanceInTheConsole(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 100 * time.Second, Steady: true}})
		created := w.createInAzure(w.Spec, w.ServiceID)
		ep := w.handle(w.Client)
		w.register(w.Spec, created.PrivateIPAddress)
		w.deleteInAzure(w.Spec.EndpointID)
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		if err := ep.Unregister(ctx, nil); !errors.Is(err, endpoint.ErrInterrupted) {
			t.Fatal("Unregister was not interrupted:", err)
		}
		check(t, ep.Unregister(t.Context(), nil))
		if time.Sleep(time.Hour); w.registrations() > 0 {
			t.Error("Unregister succeeds, and this remains:", w.remains())
		}
	})
}

// failNextUnregistration lets TiDB Cloud respond to one deletion with status 503.
func (w testbed) failNextUnregistration() {
	check(w.t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable}))
}

// The old registration of a re-created endpoint is deleted in the console, and the endpoint is accepted again.
// TiDB Cloud's reads lag by 110 seconds, so Unregister sends the deletion for the old registration. The first
// attempt gets a 503, and the retry finds nothing. Unregister must not succeed while the new registration remains.
func TestUnregisterConfirmsARetryThatFoundNothing(t *testing.T) {
	t.Parallel()
	for _, outage := range []bool{false, true} {
		bubble(t, fmt.Sprint("outage ", outage), func(t *testing.T) {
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
			registration := w.register(w.Spec, created.PrivateIPAddress)
			ep := w.handle(w.Client)
			if outage {
				w.failNextUnregistration()
			}
			err = ep.Unregister(t.Context(), nil)
			wantNilOr(t, err, endpoint.ErrMismatch)
			if time.Sleep(time.Hour); err == nil && w.stateOf(registration) != "" {
				t.Error("Unregister succeeds, and the registration is", w.stateOf(registration))
			}
		})
	}
}

// An endpoint is re-created, its old registration is deleted, and an Accept is interrupted after TiDB Cloud has
// carried it out. The caller rolls back while TiDB Cloud's reads lag. The name has not been reused, so Unregister
// must delete the registration that the same Endpoint has made.
func TestUnregisterAfterAnInterruptedAcceptOfARecreatedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		w.createInAzure(w.Spec, w.ServiceID)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		ep := w.handle(w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			response, err := w.Simulator.Do(r)
			if err == nil && r.Method == http.MethodPost && w.registrations() > 0 && ctx.Err() == nil {
				cancel()
				return nil, errors.Join(ctx.Err(), response.Body.Close())
			}
			return response, err
		}))
		check(t, ep.Unregister(t.Context(), nil))
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{TiDBCloud: 30 * time.Second, Steady: true}))
		time.Sleep(time.Hour)
		if err := ep.Accept(ctx, nil); !errors.Is(err, context.Canceled) {
			t.Fatal("Accept was not interrupted:", err)
		}
		if err := ep.Unregister(t.Context(), nil); err != nil {
			t.Error("Unregister rejects the caller's own registration:", err)
		}
	})
}

// An endpoint is DISCOVERED when it is obtained, and Accept fails during an outage. The caller rolls back. As without
// that Accept, Unregister must delete the entry, and must not succeed while it is listed.
func TestUnregisterOfADiscoveredEndpointAfterAFailedAccept(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.createInAzure(w.Spec, w.ServiceID)
		time.Sleep(time.Hour)
		ep := w.handle(w.Client)
		entry := ep.Snapshot().Connection.ID
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodPost, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: -1}))
		if err := ep.Accept(t.Context(), nil); !errors.Is(err, endpoint.ErrTemporary) {
			t.Fatal("Accept does not report the outage:", err)
		}
		w.Simulator.ClearFaults()
		check(t, ep.Unregister(t.Context(), nil))
		if time.Sleep(time.Hour); w.stateOf(entry) != "" {
			t.Error("Unregister succeeds, but the entry is still", w.stateOf(entry))
		}
	})
}

// An endpoint is deleted. An hour later, the caller creates it again in the portal, accepts it in the console, and
// rolls back with the Endpoint that it has kept. Both clouds' reads lag by a minute. The connection in Azure is
// Pending, so Unregister must not succeed while the registration remains.
func TestUnregisterOfARecreatedEndpointWhileBothCloudsLag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		w.connect(w.Spec)
		ep := w.handle(w.Client)
		check(t, ep.Delete(t.Context(), nil)) //nolint:staticcheck // deprecated, but still supported
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: time.Minute, TiDBCloud: time.Minute, Steady: true}))
		time.Sleep(time.Hour)
		registration := w.connectByHand(w.Spec)
		err := ep.Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrMismatch)
		if time.Sleep(time.Hour); err == nil && w.stateOf(registration) != "" {
			t.Error("Unregister succeeds, and the registration is", w.stateOf(registration))
		}
	})
}

// A Disconnected endpoint without a registration is replaced in the portal and accepted in the console, while both
// clouds' reads lag by 100 seconds. The caller then gets the endpoint and unregisters it. The connection in Azure is
// Pending, so Unregister must not succeed while the registration remains.
func TestUnregisterOfAReplacementWhileReadsShowItsPredecessor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		w.connect(w.Spec)
		w.unregister()
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 100 * time.Second, TiDBCloud: 100 * time.Second, Steady: true}))
		time.Sleep(time.Hour)
		w.deleteInAzure(w.Spec.EndpointID)
		registration := w.connectByHand(w.Spec)
		err := w.handle(w.Client).Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrMismatch)
		if time.Sleep(time.Hour); err == nil && w.stateOf(registration) != "" {
			t.Error("Unregister succeeds, and the registration is", w.stateOf(registration))
		}
	})
}

// A repeated Unregister has nothing to do. It must not fail because its deadline leaves no time to confirm that.
func TestRepeatedUnregisterSucceedsWithinAShortDeadline(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		check(t, ep.Unregister(t.Context(), nil))
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		check(t, ep.Unregister(ctx, nil))
	})
}

// An endpoint is DISCOVERED when it is obtained. Stale reads then miss the entry while Accept fails during
// an outage, and the caller rolls back. Unregister must not succeed while the same entry is listed.
func TestUnregisterOfADiscoveredEndpointAfterAFailedAcceptWithStaleReads(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.createInAzure(w.Spec, w.ServiceID)
		for len(w.Simulator.Snapshot().Connections) == 0 {
			time.Sleep(time.Second)
		}
		var until time.Time
		ep := w.handle(w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case r.Method != http.MethodGet || !time.Now().Before(until):
			case strings.HasSuffix(r.URL.Path, "/privateEndpointConnections"):
				return answer(r, http.StatusOK, `{"privateEndpointConnections":[]}`)
			case strings.Contains(r.URL.Path, "/privateEndpointConnections/"):
				return answer(r, http.StatusNotFound, `{"code":49900004,"message":"record not found"}`)
			}
			return w.Simulator.Do(r)
		}))
		entry := ep.Snapshot().Connection.ID
		until = time.Now().Add(time.Minute)
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodPost, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: -1}))
		if err := ep.Accept(t.Context(), nil); !errors.Is(err, endpoint.ErrTemporary) {
			t.Fatal("Accept does not report the outage:", err)
		}
		w.Simulator.ClearFaults()
		check(t, ep.Unregister(t.Context(), nil))
		if time.Sleep(time.Hour); w.stateOf(entry) != "" {
			t.Error("Unregister succeeds, but the entry is still", w.stateOf(entry))
		}
	})
}

// A Disconnected endpoint is replaced in the portal and accepted in the console, while both clouds' reads lag by
// 100 seconds. Unregister has a deadline of four and a half minutes, which is more than twice ConfirmAfter. Even
// if its first read is slow, it must confirm the empty list, and must not succeed while the registration remains.
func TestUnregisterStillConfirmsAfterASlowFirstRead(t *testing.T) {
	t.Parallel()
	for _, delay := range []time.Duration{time.Second, 40 * time.Second} {
		bubble(t, fmt.Sprint("the read takes ", delay), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			w.connect(w.Spec)
			w.unregister()
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 100 * time.Second, TiDBCloud: 100 * time.Second, Steady: true}))
			time.Sleep(time.Hour)
			w.deleteInAzure(w.Spec.EndpointID)
			registration := w.connectByHand(w.Spec)
			ep := w.handle(w.Client)
			check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodGet, Path: w.Spec.EndpointID.String(), Kind: simulator.FaultKindDelayReply, Delay: delay}))
			ctx, cancel := context.WithTimeout(t.Context(), 270*time.Second)
			defer cancel()
			err := ep.Unregister(ctx, nil)
			wantNilOr(t, err, endpoint.ErrMismatch, endpoint.ErrInterrupted)
			if time.Sleep(time.Hour); err == nil && w.stateOf(registration) != "" {
				t.Error("Unregister succeeds, and the registration is", w.stateOf(registration))
			}
		})
	}
}

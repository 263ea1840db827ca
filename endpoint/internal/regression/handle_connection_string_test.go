package regression

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The client disconnects an endpoint while a replica still shows it as ready, and then reads it again.
// The Endpoint must not give a connection string for what the same client has deleted.
func TestNoConnectionStringJustAfterADisconnect(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		replica := w.rememberReady()
		client, start := replica.process(), time.Now()
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		if replica.until = start.Add(110 * time.Second); !time.Now().Before(replica.until) {
			t.Fatal("Disconnect took longer than the replica lags:", time.Since(start))
		}
		ep, err := service.Endpoint(t.Context(), w.Spec.EndpointID.String(), nil)
		if errors.Is(err, endpoint.ErrNotFound) {
			return
		}
		check(t, err)
		switch _, err := ep.ConnectionString(endpoint.FormatGoDriver, nil); {
		case err == nil:
			t.Error("the endpoint that the client has deleted has a connection string")
		case !errors.Is(err, endpoint.CodeNotReady):
			t.Fatal(err)
		}
	})
}

// Connect recovers from a lost response to its registration. Its Endpoint must give a connection string.
func TestConnectionStringAfterALostAcceptance(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		_, err := w.connectWithALostAcceptance(false).ConnectionString(endpoint.FormatGoDriver, nil)
		check(t, err)
	})
}

// Delete deletes the private endpoint and runs out of time while Azure's reads still show it. The Endpoint
// must not give a connection string for what it has just deleted.
func TestNoConnectionStringAfterAnInterruptedDelete(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 75 * time.Second, Steady: true}})
		ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		time.Sleep(time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		//nolint:staticcheck // deprecated, but still supported
		if err := ep.Delete(ctx, nil); !errors.Is(err, endpoint.ErrInterrupted) || len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
			t.Fatalf("got %v, want an interruption after the private endpoint was deleted", err)
		}
		switch _, err := ep.ConnectionString(endpoint.FormatGoDriver, nil); {
		case err == nil:
			t.Error("the endpoint that the client has deleted has a connection string")
		case !errors.Is(err, endpoint.CodeNotReady):
			t.Fatal(err)
		}
	})
}

// Another team uses the name of a disconnected endpoint in another subnet. WaitUntilActive on the first
// team's Endpoint reads TiDB Cloud, and then fails because Azure is unavailable. Without a Refresh,
// ConnectionString must not return the other team's host.
func TestConnectionStringAfterHalfARead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ep, theirs := w.disconnectedHandle()
		host := w.connect(theirs).Connection.Host
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: time.Hour}))
		if err := ep.WaitUntilActive(t.Context(), nil); !errors.Is(err, endpoint.ErrTemporary) {
			t.Fatal("WaitUntilActive does not report the outage:", err)
		}
		text, err := ep.ConnectionString(endpoint.FormatGoDriver, nil)
		if !errors.Is(err, endpoint.ErrMismatch) && !errors.Is(err, endpoint.CodeNotReady) {
			check(t, err)
		}
		if strings.Contains(text, host) {
			t.Error("the deleted endpoint has a connection string with the host name of another subnet's endpoint")
		}
	})
}

// Disconnect deletes only the private endpoint, and its name and IP address are then used for another
// cluster. Once the Endpoint has read that, it must not give the connection string of the deleted endpoint.
func TestNoConnectionStringForAnEndpointOfAnotherCluster(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"Refresh", "WaitUntilActive"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
			check(t, err)
			w.refuseUnregistrations()
			if w.Client.Disconnect(t.Context(), w.Spec, nil) == nil {
				t.Fatal("the registration was deleted")
			}
			w.Simulator.ClearFaults()
			time.Sleep(time.Hour)
			other, _ := w.another(simulator.Cluster{})
			w.connect(other)
			if name == "Refresh" {
				check(t, ep.Refresh(t.Context(), nil))
			} else if err := ep.WaitUntilActive(t.Context(), nil); !errors.Is(err, endpoint.ErrMismatch) {
				t.Fatalf("got %v, want a mismatch", err)
			}
			_, err = ep.ConnectionString(endpoint.FormatGoDriver, nil)
			if wantNilOr(t, err, endpoint.ErrMismatch, endpoint.CodeNotReady); err == nil {
				t.Error("the deleted endpoint has a connection string, and its host name leads to another cluster")
			}
		})
	}
}

// An Endpoint was last seen Pending. Its client later deletes the private endpoint, but not the registration.
// Refresh then reads TiDB Cloud and fails in Azure. That half of a read must not make the deleted endpoint ready.
func TestNoConnectionStringAfterADisconnectAndHalfARefresh(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.register(w.Spec, w.createInAzure(w.Spec, w.ServiceID).PrivateIPAddress)
		time.Sleep(2 * time.Minute)
		ep := w.handle(w.Client)
		if _, err := ep.ConnectionString(endpoint.FormatGoDriver, nil); !errors.Is(err, endpoint.CodeNotReady) {
			t.Fatalf("got %v, want an endpoint that is not ready yet", err)
		}
		time.Sleep(time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		w.refuseUnregistrations()
		if err := w.Client.Disconnect(ctx, w.Spec, nil); err == nil || len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
			t.Fatalf("got %v, want an error after the private endpoint was deleted", err)
		}
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: time.Hour}))
		if err := ep.Refresh(t.Context(), nil); !errors.Is(err, endpoint.ErrTemporary) {
			t.Fatal("Refresh does not report the outage:", err)
		}
		_, err := ep.ConnectionString(endpoint.FormatGoDriver, nil)
		if wantNilOr(t, err, endpoint.CodeNotReady); err == nil {
			t.Error("the endpoint that the client has deleted has a connection string")
		}
	})
}

// TiDB Cloud accepts an endpoint in 30 seconds, and reads lag by 90. Disconnect deletes the private endpoint
// before a list shows its registration, and runs out of time. Stale reads then show the endpoint as ready, but
// the client that deleted it must not give its connection string.
func TestNoConnectionStringForADeletedEndpointWhoseRegistrationWasNotListed(t *testing.T) {
	t.Parallel()
	for name, nic := range map[string]string{"generated interface name": "", "custom interface name": "orders-nic"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{
				Durations: simulator.Durations{Acceptance: 30 * time.Second},
				ReadLag:   simulator.ReadLag{Azure: 90 * time.Second, TiDBCloud: 90 * time.Second, Steady: true},
			})
			w.Spec.CustomNetworkInterfaceName = nic
			w.startCreating(w.Spec)
			time.Sleep(25 * time.Second)
			w.register(w.Spec, "10.0.0.4")
			time.Sleep(70 * time.Second)
			ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
			defer cancel()
			if err := w.Client.Disconnect(ctx, w.Spec, nil); !errors.Is(err, endpoint.ErrInterrupted) || len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
				t.Fatalf("got %v, want an interruption after the private endpoint was deleted", err)
			}
			time.Sleep(45 * time.Second)
			_, err := w.handle(w.Client).ConnectionString(endpoint.FormatGoDriver, nil)
			if wantNilOr(t, err, endpoint.CodeNotReady); err == nil {
				t.Error("the endpoint that the client has deleted has a connection string")
			}
		})
	}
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

// An Endpoint was last seen Pending. Its client deletes the private endpoint, but not the registration. An
// hour later, a call reads TiDB Cloud and fails in Azure. That half of a read must not make the deleted
// endpoint ready.
func TestNoConnectionStringLongAfterADisconnectAndHalfARead(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"Refresh", "WaitUntilActive"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.register(w.Spec, w.createInAzure(w.Spec, w.ServiceID).PrivateIPAddress)
			time.Sleep(2 * time.Minute)
			ep := w.handle(w.Client)
			if _, err := ep.ConnectionString(endpoint.FormatGoDriver, nil); !errors.Is(err, endpoint.CodeNotReady) {
				t.Fatalf("got %v, want an endpoint that is not ready yet", err)
			}
			time.Sleep(time.Hour)
			w.refuseUnregistrations()
			if err := w.Client.Disconnect(t.Context(), w.Spec, nil); err == nil || len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
				t.Fatalf("got %v, want an error after the private endpoint was deleted", err)
			}
			time.Sleep(time.Hour)
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: time.Hour}))
			var err error
			if name == "Refresh" {
				err = ep.Refresh(t.Context(), nil)
			} else {
				err = ep.WaitUntilActive(t.Context(), nil)
			}
			if !errors.Is(err, endpoint.ErrTemporary) {
				t.Fatal("the call does not report the outage:", err)
			}
			_, err = ep.ConnectionString(endpoint.FormatGoDriver, nil)
			if wantNilOr(t, err, endpoint.CodeNotReady); err == nil {
				t.Error("the endpoint that the client has deleted has a connection string")
			}
		})
	}
}

// Delete has deleted the private endpoint and is still running, while Azure's reads lag by 75 seconds.
// Another goroutine must not get a connection string from the same Endpoint.
func TestNoConnectionStringWhileDeleteIsRunning(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 75 * time.Second, Steady: true}})
		ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		time.Sleep(time.Hour)
		deleted := make(chan error, 1)
		go func() { deleted <- ep.Delete(t.Context(), nil) }() //nolint:staticcheck // deprecated, but still supported
		time.Sleep(time.Minute)
		if len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
			t.Error("the private endpoint has not been deleted yet")
		}
		_, err = ep.ConnectionString(endpoint.FormatGoDriver, nil)
		check(t, <-deleted)
		if wantNilOr(t, err, endpoint.CodeNotReady); err == nil {
			t.Error("the endpoint that the client has deleted has a connection string")
		}
	})
}

// An Endpoint comes from a service that was found while it was being created. Disconnect deletes only the private
// endpoint, and its name and IP address are then used for another cluster. After a Refresh, the Endpoint must
// not give the connection string of the deleted endpoint.
func TestNoConnectionStringWithAnEarlyServiceForAnotherCluster(t *testing.T) {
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
		check(t, ep.Refresh(t.Context(), nil))
		_, err := ep.ConnectionString(endpoint.FormatGoDriver, nil)
		if wantNilOr(t, err, endpoint.ErrMismatch, endpoint.CodeNotReady); err == nil {
			t.Error("the deleted endpoint has a connection string, and its host name leads to another cluster")
		}
	})
}

// The client disconnects an endpoint while a replica still shows it as ready. WaitUntilActive on an older Endpoint
// reads that replica and starts to confirm it. Another goroutine must not get a connection string from those reads.
func TestNoConnectionStringWhileADeletedEndpointIsBeingConfirmed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		replica := w.remember(func(client *endpoint.Client) { check(t, w.handle(client).Refresh(t.Context(), nil)) })
		client := replica.process()
		ep, start := w.handle(client), time.Now()
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		if replica.until = start.Add(110 * time.Second); !time.Now().Before(replica.until) {
			t.Fatal("Disconnect took longer than the replica lags:", time.Since(start))
		}
		waited := make(chan error, 1)
		go func() { waited <- ep.WaitUntilActive(t.Context(), nil) }()
		time.Sleep(10 * time.Second)
		_, err := ep.ConnectionString(endpoint.FormatGoDriver, nil)
		if err := <-waited; !errors.Is(err, endpoint.CodeNotReady) {
			t.Fatal("WaitUntilActive does not report the deletion:", err)
		}
		if wantNilOr(t, err, endpoint.CodeNotReady); err == nil {
			t.Error("the endpoint that the client has deleted has a connection string")
		}
	})
}

// Disconnect deletes only the private endpoint, and an Endpoint is later obtained for the registration. Refresh
// reads that registration, and Azure throttles its read for minutes. Meanwhile another team connects the name in
// another subnet with the same IP address. TiDB Cloud then fails the repeated read. The parts of two endpoints
// must not give a connection string.
func TestNoConnectionStringAfterAThrottledRefreshFails(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		var until time.Time
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case readsEndpoint(r, w.Spec) && time.Now().Before(until):
				return tooMany(r, "55")
			case strings.Contains(r.URL.Host, "tidbapi") && !until.IsZero() && time.Now().After(until):
				return answer(r, http.StatusServiceUnavailable, `{"code":503,"message":"unavailable"}`)
			}
			return w.Simulator.Do(r)
		})
		w.refuseUnregistrations()
		if client.Disconnect(t.Context(), w.Spec, nil) == nil {
			t.Fatal("the registration was deleted")
		}
		w.Simulator.ClearFaults()
		time.Sleep(time.Hour)
		ep, theirs, refreshed := w.handle(client), w.Spec, make(chan error, 1)
		theirs.SubnetID, theirs.MaxReplacements = w.subnet(simulator.VirtualNetwork{Name: "theirs"}), 1
		until = time.Now().Add(6 * time.Minute)
		go func() { refreshed <- ep.Refresh(t.Context(), nil) }()
		w.connect(theirs)
		if err := <-refreshed; !errors.Is(err, endpoint.ErrTemporary) {
			t.Fatal("Refresh does not report the outage:", err)
		}
		_, err := ep.ConnectionString(endpoint.FormatGoDriver, nil)
		if wantNilOr(t, err, endpoint.ErrMismatch, endpoint.CodeNotReady); err == nil {
			t.Error("the endpoint that the client has deleted has a connection string")
		}
	})
}

package regression

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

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
		if err := ep.Delete(ctx, nil); !errors.Is(err, endpoint.ErrInterrupted) || len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
			t.Fatalf("got %v, want an interruption after the private endpoint was deleted", err)
		}
		_, err = ep.ConnectionString(endpoint.FormatGoDriver, nil)
		wantCode(t, err, endpoint.CodeNotReady)
	})
}

// TiDB Cloud accepts an endpoint in 30 seconds, and reads lag by 90. Disconnect deletes the private endpoint
// before a list shows its registration, and runs out of time. Stale reads then show the endpoint as ready, but
// the client that deleted it must not give its connection string.
func TestNoConnectionStringForADeletedEndpointWhoseRegistrationWasNotListed(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, nic := range map[string]string{"generated interface name": "", "custom interface name": "orders-nic"} {
		addBubble(cases, name, func(t *testing.T) {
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
			wantCode(t, err, endpoint.CodeNotReady)
		})
	}
	cases.Run()
}

// Unregister is interrupted while TiDB Cloud deletes the registration. The endpoint is later replaced,
// and then deleted in Azure alone. Unregister must not report success while a registration remains.
func TestRepeatedUnregisterListsTheRegistrations(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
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
		w.wantNothingLeft()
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
		w.wantNothingLeft()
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
		time.Sleep(time.Hour)
		w.wantNothingLeft()
	})
}

// An endpoint is re-created, its old registration is deleted, and an Accept is interrupted after TiDB Cloud has
// carried it out. The caller rolls back while TiDB Cloud's reads lag. The name has not been reused, so Unregister
// must delete the registration that the same Endpoint has made.
func TestUnregisterAfterAnInterruptedAcceptOfARecreatedEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		w.createInAzure(w.Spec, w.ServiceID)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		ep := w.handle(w.process(w.on(registers).once().replace(canceling(cancel))))
		check(t, ep.Unregister(t.Context(), nil))
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{TiDBCloud: 30 * time.Second, Steady: true}))
		time.Sleep(time.Hour)
		if err := ep.Accept(ctx, nil); !errors.Is(err, context.Canceled) {
			t.Fatal("Accept was not interrupted:", err)
		}
		if err := ep.Unregister(t.Context(), nil); err != nil {
			t.Error("Unregister rejects the caller's own registration:", err)
		}
		w.wantClouds("tidb: Disconnected")
	})
}

// A repeated Unregister has nothing to do. It must not fail because its deadline leaves no time to confirm that.
func TestRepeatedUnregisterSucceedsWithinAShortDeadline(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		check(t, ep.Unregister(t.Context(), nil))
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		check(t, ep.Unregister(ctx, nil))
		w.wantClouds("tidb: Disconnected")
	})
}

// Accept is interrupted after TiDB Cloud has registered the endpoint, and TiDB Cloud's reads lag by a
// minute. The caller rolls back with Unregister, which must not succeed while the registration remains.
func TestUnregisterAfterAnInterruptedAccept(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		prepare func(testbed)
		clouds  string
	}{
		"one read of Azure misses the endpoint": {func(w testbed) { w.missOnce(w.Spec) }, "tidb: Disconnected"},
		"the private endpoint is deleted first": {func(w testbed) { w.deleteInAzure(w.Spec.EndpointID) }, ""},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}})
			ep := w.acceptInterrupted()
			test.prepare(w)
			check(t, ep.Unregister(t.Context(), nil))
			w.wantClouds(test.clouds)
		})
	}
	cases.Run()
}

func TestShortUnregisterWithoutAzureExpectsTheRegistrationOfAnInterruptedAccept(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		stale := w.emptyList().later()
		client, err := endpoint.NewClientWithoutAzure(w.process(stale, w.on(registers).replace(canceling(cancel))).TiDB(), nil)
		check(t, err)
		ep := w.handle(client)
		check(t, ep.Unregister(ctx, nil))
		w.deleteInAzure(w.Spec.EndpointID)
		address := w.createInAzure(w.Spec, w.ServiceID).PrivateIPAddress
		wantCode(t, ep.Accept(ctx, &endpoint.AcceptOptions{PrivateIPAddress: address}), endpoint.CodeCanceled)
		stale.enable(true)
		wantCode(t, ep.Unregister(w.within(time.Minute), nil), endpoint.CodeTimeout)
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

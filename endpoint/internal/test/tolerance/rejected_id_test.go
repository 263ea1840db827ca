package tolerance

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func TestPollerWhenUnknownIDGives400(t *testing.T) {
	inWorld(t, "poller", simulator.EndpointStateActive, func(t *testing.T, w *world) {
		e, err := w.find(w.ClientWithoutAzure)
		check(t, err)
		w.cloud.change = byID.getting(404).then(invalid)
		check(t, w.deleteWithPoller(e.Snapshot().Connection))
		w.require(truth.withdrawn, "the poller", w.Spec)
	})
}

// Somebody has deleted the registration in the console.
func TestRefreshWhenUnknownIDGives400(t *testing.T) {
	inWorld(t, "refresh", simulator.EndpointStateActive, func(t *testing.T, w *world) {
		e, err := w.find(w.ClientWithoutAzure)
		check(t, err)
		check(t, w.deleteWithPoller(e.Snapshot().Connection))
		w.cloud.change = byID.getting(404).then(invalid)
		check(t, e.Refresh(t.Context(), nil))
		if e.Status() != "" {
			t.Errorf("the status is %v", e.Status())
		}
	})
}

// A 400 alone never counts as a deletion.
func TestNoFalseWithdrawal(t *testing.T) {
	faults := map[string]func() change{
		"every request by ID gives 400":         func() change { return byID.then(invalid) },
		"reads give 400 during the deletion":    func() change { return readByID.inState("DELETING").and(after(20 * time.Second)).then(invalid) },
		"a proxy gives 400 during the deletion": func() change { return toTiDBCloud.and(after(20 * time.Second)).then(respond(400, "")) },
		"one read gives 400 while the list is stale": func() change {
			return all(readByID.inState("DELETING").and(once()).then(invalid), unlisted("DELETING"))
		},
		"lists omit what reads show as Deleting": func() change { return unlisted("DELETING") },
	}
	calls := map[string]func(*world, *endpoint.Endpoint) error{
		"Unregister": func(w *world, e *endpoint.Endpoint) error { return e.Unregister(w.t.Context(), nil) },
		"Disconnect": func(w *world, _ *endpoint.Endpoint) error { return w.Client.Disconnect(w.t.Context(), w.Spec, nil) },
		"the poller": func(w *world, e *endpoint.Endpoint) error { return w.deleteWithPoller(e.Snapshot().Connection) },
	}
	for name, fault := range faults {
		for call, withdraw := range calls {
			t.Run(name+"/"+call, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					slow := simulator.Options{Durations: simulator.Durations{ConnectionDeletion: 8 * time.Minute}}
					w := newWorld(t, difference{options: slow}, simulator.EndpointStateActive)
					e, err := w.find(w.ClientWithoutAzure)
					check(t, err)
					w.cloud.change = fault()
					if withdraw(w, e) == nil {
						w.require(truth.withdrawn, call, w.Spec)
					}
				})
			})
		}
	}
}

// An entry that stays and cannot be deleted is reported.
func TestRemainingEntryIsAnError(t *testing.T) {
	inWorld(t, "remaining", simulator.EndpointStateDiscovered, func(t *testing.T, w *world) {
		w.cloud.change = all(deletion.then(invalid), lingering(100*time.Hour, false))
		start := time.Now()
		if err := w.Client.Disconnect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrInvalidArgument) || time.Since(start) > 3*time.Minute {
			t.Errorf("got %v after %v, want ErrInvalidArgument within 3 minutes", err, time.Since(start))
		}
	})
}

// One wrong response and a stale list must not stop a withdrawal.
func TestOneWrongResponseIsRetried(t *testing.T) {
	inWorld(t, "NoWait", simulator.EndpointStateActive, func(t *testing.T, w *world) {
		e, err := w.find(w.ClientWithoutAzure)
		check(t, err)
		w.cloud.change = all(readByID.and(once()).then(invalid), unlisted("ACTIVE"))
		check(t, e.Unregister(t.Context(), &endpoint.UnregisterOptions{NoWait: true}))
	})
}

// Users test their error handling by injecting one 400.
func TestInjected400IsReported(t *testing.T) {
	for name, call := range map[string]func(w *world, e, byKey *endpoint.Endpoint) error{
		"Accept":  func(w *world, e, _ *endpoint.Endpoint) error { return e.Accept(w.t.Context(), nil) },
		"Refresh": func(w *world, e, _ *endpoint.Endpoint) error { return e.Refresh(w.t.Context(), nil) },
		"Verify": func(w *world, e, byKey *endpoint.Endpoint) error {
			return w.verify(byKey, e.Snapshot().PrivateIPAddress)
		},
		"the poller": func(w *world, e, _ *endpoint.Endpoint) error { return w.deleteWithPoller(e.Snapshot().Connection) },
	} {
		inWorld(t, name, simulator.EndpointStateDiscovered, func(t *testing.T, w *world) {
			e, err := w.find(w.Client)
			check(t, err)
			byKey, err := w.find(w.ClientWithoutAzure)
			check(t, err)
			w.cloud.change = request("GET", "/privateEndpointConnections").and(once()).then(invalid)
			if err := call(w, e, byKey); !errors.Is(err, endpoint.ErrInvalidArgument) {
				t.Errorf("%s returns %v, want ErrInvalidArgument", name, err)
			}
		})
	}
}

// A 400 for the caller's own mistake must not become "not found", which cleanups take for success.
func TestMistypedIDStaysInvalid(t *testing.T) {
	inWorld(t, "mistyped", simulator.EndpointStateActive, func(t *testing.T, w *world) {
		e, err := w.find(w.ClientWithoutAzure)
		check(t, err)
		group := e.Snapshot().Connection.NodeGroup
		w.cloud.change = request("", `/12345(/|\?|$)`).then(invalid)
		_, errRead := w.TiDB.GetPrivateEndpointConnection(t.Context(), group.Cluster, group.ID, "12345", nil)
		_, errDelete := w.TiDB.BeginDeletePrivateEndpointConnection(t.Context(), group.Cluster, group.ID, "12345", nil)
		spec := w.Spec
		spec.NodeGroup.Cluster = "12345"
		for _, err := range []error{errRead, errDelete, w.Client.Disconnect(t.Context(), spec, nil)} {
			if !errors.Is(err, tidbcloud.ErrInvalidArgument) || errors.Is(err, tidbcloud.ErrNotFound) {
				t.Errorf("want ErrInvalidArgument alone, got %v", err)
			}
		}
	})
}

// Only a second 400 and a successful list replace the first 400.
func TestFirstRejectionIsReturned(t *testing.T) {
	first, later := failWith(400, "49900001", "first"), failWith(400, "49900001", "later")
	for name, next := range map[string]func() change{
		"the second read succeeds":  func() change { return all() },
		"the second read gives 404": func() change { return readByID.then(notFound) },
		"the second read gives 503": func() change { return readByID.then(respond(503, "")) },
		"the list gives 400":        func() change { return registrations.then(later) },
		"the list gives 403":        func() change { return all(readByID.then(later), anyList.then(denied)) },
		"the list gives 404":        func() change { return all(readByID.then(later), anyList.then(notFound)) },
		"the list gives 500":        func() change { return all(readByID.then(later), anyList.then(internal)) },
	} {
		for reader, prepare := range readers {
			inWorld(t, name+"/"+reader, simulator.EndpointStateActive, func(t *testing.T, w *world) {
				read := prepare(w)
				w.cloud.change = all(next(), readByID.and(once()).then(first))
				err := read(t.Context())
				if endpoint.CodeOf(err) != endpoint.CodeInvalidArgument || !strings.Contains(err.Error(), ": first (") {
					t.Errorf("error = %v, want the first 400", err)
				}
			})
		}
	}
}

// readers prepare a call that reads the registration by its ID.
var readers = map[string]func(*world) func(context.Context) error{
	"Refresh": func(w *world) func(context.Context) error {
		e, err := w.find(w.ClientWithoutAzure)
		check(w.t, err)
		return func(ctx context.Context) error { return e.Refresh(ctx, nil) }
	},
	"Poll": func(w *world) func(context.Context) error {
		e, err := w.find(w.ClientWithoutAzure)
		check(w.t, err)
		c := e.Snapshot().Connection
		poller, err := w.TiDB.BeginDeletePrivateEndpointConnection(w.t.Context(), c.NodeGroup.Cluster, c.NodeGroup.ID, c.ID, nil)
		check(w.t, err)
		return func(ctx context.Context) error {
			_, err := poller.Poll(ctx)
			return err
		}
	},
}

func TestCancellationAfterRejection(t *testing.T) {
	for reader, prepare := range readers {
		inWorld(t, reader, simulator.EndpointStateActive, func(t *testing.T, w *world) {
			read := prepare(w)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			w.cloud.change = all(readByID.then(invalid), anyList.then(func(x *exchange) { cancel(); x.err = ctx.Err() }))
			if err := read(ctx); endpoint.CodeOf(err) != endpoint.CodeCanceled {
				t.Errorf("error = %v, want a cancellation", err)
			}
		})
	}
}

// A stale list can still contain a registration whose ID is already unknown.
func TestPollerWaitsForTheList(t *testing.T) {
	inWorld(t, "reads by ID give 400", simulator.EndpointStateActive, func(t *testing.T, w *world) {
		e, err := w.find(w.ClientWithoutAzure)
		check(t, err)
		w.cloud.change = readByID.then(invalid)
		check(t, w.deleteWithPoller(e.Snapshot().Connection))
		w.require(truth.withdrawn, "the poller", w.Spec)
	})
}

// The rate limit can postpone the second read or the list of a step. That is not an error of the endpoint.
func TestRateLimitAfterRejection(t *testing.T) {
	inWorld(t, "40 finalizers", "", func(t *testing.T, w *world) {
		states := map[string]string{}
		for i := range 40 {
			name := fmt.Sprint("app-", i)
			_, err := w.AddEndpoint(name, simulator.EndpointStateActive)
			check(t, err)
			states[name] = ""
		}
		w.cloud.change = byID.getting(404).then(invalid)
		for start := time.Now(); len(states) > 0; time.Sleep(30 * time.Second) {
			if time.Since(start) > time.Hour {
				t.Fatalf("%d endpoints remain", len(states))
			}
			for _, name := range slices.Sorted(maps.Keys(states)) {
				spec := w.Spec
				spec.EndpointID.Name = name
				result, err := w.Client.ReconcileDisconnect(t.Context(), spec, &endpoint.ReconcileOptions{State: states[name]})
				check(t, err)
				if states[name] = result.State; result.Action == endpoint.ActionNone {
					w.require(truth.gone, "ReconcileDisconnect", spec)
					delete(states, name)
				}
			}
		}
	})
}

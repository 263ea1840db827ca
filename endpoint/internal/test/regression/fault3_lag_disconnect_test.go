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
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Azure carries out the deletion, but its reads still show the endpoint when Disconnect ends. The
// error must not say that nothing was deleted, because only the registration remains.
func TestErrorAfterAnAcceptedDeletionWhileAzureLags(t *testing.T) {
	t.Parallel()
	requireTruth := func(w testbed, err error, code endpoint.Code) {
		wantCode(w.t, err, code)
		w.t.Helper()
		now := w.Simulator.Snapshot()
		if err == nil || len(now.PrivateEndpoints) != 0 || len(now.Connections) != 1 {
			w.t.Fatalf("the removal did not stop halfway: %v", err)
		}
		if strings.Contains(err.Error(), "nothing was deleted") || !strings.Contains(err.Error(), now.Connections[0].ID) {
			w.t.Errorf("only the registration remains, but the error is: %v", err)
		}
	}
	lagging := func(t *testing.T) testbed {
		w := newTestbed(t, simulator.Options{Record: true})
		w.connect(w.Spec)
		time.Sleep(10 * time.Minute)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 75 * time.Second, Steady: true}))
		return w
	}
	cases := testsize.Table(t)
	addBubble(cases, "the context ends", func(t *testing.T) {
		w := lagging(t)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		requireTruth(w, w.process().Disconnect(ctx, w.Spec, nil), endpoint.CodeTimeout)
	})
	addBubble(cases, "TiDB Cloud goes down", func(t *testing.T) {
		w := lagging(t)
		deletion := w.on(deletes)
		client := w.process(w.on(toTiDB, deletion.hasFired).respond(tidbUnavailable), deletion)
		requireTruth(w, client.Disconnect(t.Context(), w.Spec, nil), endpoint.CodeUnavailable)
	})
	cases.Run()
}

// Disconnect runs out of time just after an acceptance that TiDB Cloud's reads do not show yet. The error
// must not state that the endpoint has no registration.
func TestInterruptedDisconnectDoesNotDenyAnUnlistedRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}})
		w.acceptInterrupted()
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		err := w.Client.Disconnect(ctx, w.Spec, nil)
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Fatal("Disconnect was not interrupted:", err)
		}
		if time.Sleep(time.Hour); w.registrations() != 1 || strings.Contains(err.Error(), "is not registered") {
			t.Error("the registration remains, but the error is:", err)
		}
		w.wantClouds("tidb: FAILED")
	})
}

// TiDB Cloud accepts an endpoint quickly, and it is disconnected as soon as it is ready. Azure accepts the
// deletion and then fails it. The operation is too new to be read, and a replica that is older than the
// endpoint answers the next reads. Disconnect must not report success.
func TestFailedDeletionOfAYoungActiveEndpointWhileReadsLag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true, Durations: simulator.Durations{Approval: 5 * time.Second, Acceptance: 10 * time.Second}})
		created := time.Now()
		w.connect(w.Spec)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Operations: 30 * time.Second, Steady: true}))
		check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no luck"))
		err := w.clientMissingTheEndpointAfterADeletion(created.Add(115*time.Second)).Disconnect(t.Context(), w.Spec, nil)
		check(t, err)
		time.Sleep(time.Hour)
		w.wantNothingLeft()
	})
}

// An endpoint with a FAILED registration is re-created while Azure's reads lag. Azure accepts its deletion,
// which then fails, and Disconnect never sees the result of that operation. Stale reads show the gap between
// the two endpoints. Disconnect must not report success while the endpoint remains.
func TestUnseenFailureOfTheDeletionOfARecreatedEndpoint(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, disconnect := range map[string]func(testbed){
		"the operation cannot be polled": func(w testbed) {
			err := w.process(w.on(pathHas("/operation")).respond(azureUnavailable)).Disconnect(w.t.Context(), w.Spec, nil)
			check(w.t, err)
			w.wantNothingLeft()
		},
		"a short call continues another": func(w testbed) {
			client := w.process()
			for _, limit := range []time.Duration{5 * time.Second, 3 * time.Minute} {
				ctx, cancel := context.WithTimeout(w.t.Context(), limit)
				wantCode(w.t, client.Disconnect(ctx, w.Spec, nil), endpoint.CodeTimeout)
				cancel()
				time.Sleep(15 * time.Second)
			}
			w.wantClouds("tidb: Pending FAILED")
		},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			w.failAcceptance()
			time.Sleep(time.Hour)
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 115 * time.Second, Steady: true}))
			_, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
			check(t, err)
			time.Sleep(85 * time.Second)
			w.startCreating(w.Spec)
			time.Sleep(25 * time.Second)
			check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no"))
			disconnect(w)
		})
	}
	cases.Run()
}

// An endpoint was never accepted, so its DISCOVERED entry disappears when Disconnect deletes it in Azure.
// TiDB Cloud's list lags by 40 seconds, and the request to delete that entry gets a 403. Nothing remains, so
// Disconnect must succeed.
func TestDisconnectOfADiscoveredEndpointSucceedsWhileTheListLags(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, status := range map[string]int{"404 for a missing entry": http.StatusNotFound, "403 for a missing entry": http.StatusForbidden} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 40 * time.Second, Steady: true}})
			check(t, w.Simulator.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{NotFoundStatus: status}))
			w.createInAzure(w.Spec, w.ServiceID)
			time.Sleep(time.Hour)
			err := w.process().Disconnect(t.Context(), w.Spec, nil)
			w.wantNothingLeft()
			if err != nil {
				t.Errorf("nothing remains, but Disconnect fails with %s: %v", endpoint.CodeOf(err), err)
			}
		})
	}
	cases.Run()
}

// Azure carries out a deletion, but the response is lost. The next read is stale, and the repeated
// deletion is throttled beyond the deadline. The error must not claim that nothing was deleted.
func TestErrorAfterALostDeletionAndAStaleRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 75 * time.Second, Steady: true}})
		seen := w.connect(w.Spec)
		time.Sleep(time.Hour)
		lost := w.on(toAzure, deletes).replace(azureTimeout)
		client := w.process(w.on(toAzure, deletes, lost.hasFired).respond(retryAfter(120)), lost)
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		err := client.Disconnect(ctx, w.Spec, nil)
		wantCode(t, err, endpoint.CodeRateLimited)
		<-ctx.Done() // Azure finishes the first deletion
		if len(w.Simulator.Snapshot().PrivateEndpoints) != 0 || w.stateOf(seen.Connection.ID) != "ACTIVE" {
			t.Fatal("the deletion did not stop halfway:", err)
		}
		if !strings.Contains(err.Error(), seen.Connection.ID) || strings.Contains(err.Error(), "nothing was deleted") {
			t.Errorf("only the registration remains, but the error is: %v", err)
		}
		w.wantClouds("tidb: ACTIVE")
	})
}

// Azure accepts a deletion and ends it with RetryableError, once.
// Disconnect begins it again. It must do so too if the endpoint still reads Deleting for a few seconds.
func TestBusyDeletionIsBegunAgainWhileReadsLag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 5 * time.Second, Steady: true}})
		w.connect(w.Spec)
		check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodDelete, Path: "privateEndpoints/*", Kind: simulator.FaultKindRefuse, Code: "RetryableError", Later: true}))
		check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
		w.wantNothingLeft()
	})
}

// Another tool has just replaced the endpoint and its registration, and TiDB Cloud's reads lag.
func TestRemovalFindsTheCurrentRegistration(t *testing.T) {
	t.Parallel()
	const wait = 21 * time.Second
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 90 * time.Second, Steady: true}})
		old := w.connect(w.Spec)
		_, err := w.TiDB.BeginDeletePrivateEndpointConnection(t.Context(), w.Spec.NodeGroup.Cluster, w.Spec.NodeGroup.ID, old.Connection.ID, nil)
		check(t, err)
		w.deleteInAzure(w.Spec.EndpointID)
		created := w.createInAzure(w.Spec, w.ServiceID)
		for w.stateOf(old.Connection.ID) != "" {
			time.Sleep(time.Second)
		}
		w.register(w.Spec, created.PrivateIPAddress)
		time.Sleep(wait)
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		time.Sleep(time.Hour)
		w.wantNothingLeft()
	})
}

// An operator deletes an outdated registration and accepts the endpoint again. Disconnect starts while
// TiDB Cloud's reads, which lag by 65 seconds, still show the old registration.
func TestDisconnectAfterANewRegistrationWhileTiDBCloudLags(t *testing.T) {
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		address := w.createInAzure(w.Spec, w.ServiceID).PrivateIPAddress
		time.Sleep(time.Hour)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{TiDBCloud: 65 * time.Second, Steady: true}))
		w.unregister()
		w.register(w.Spec, address)
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		time.Sleep(time.Hour)
		w.wantNothingLeft()
	})
}

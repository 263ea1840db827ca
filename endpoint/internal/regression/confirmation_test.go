package regression

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The last look of a confirmation has read TiDB Cloud (FAILED) when its read of Azure is held up.
// Meanwhile another program repairs the endpoint. The working endpoint must not be deleted.
func TestReplacementSparesARepairedEndpoint(t *testing.T) {
	t.Parallel()
	for name, run := range map[string]func(*testing.T, *endpoint.Client, endpoint.Spec){
		"fleet":       func(t *testing.T, c *endpoint.Client, spec endpoint.Spec) { finish(t, c, fleetOf(t, spec)) },
		"saved fleet": func(t *testing.T, c *endpoint.Client, spec endpoint.Spec) { finishSaved(t, c, fleetOf(t, spec)) },
		"ConnectAll": func(t *testing.T, c *endpoint.Client, spec endpoint.Spec) {
			for range c.ConnectAll(t.Context(), []endpoint.Spec{spec}, nil) {
			}
		},
		"Connect": func(t *testing.T, c *endpoint.Client, spec endpoint.Spec) { _, _ = c.Connect(t.Context(), spec, nil) },
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Durations: simulator.Durations{Acceptance: 3 * time.Minute}})
			spec := w.failAcceptance()
			from := time.Now().Add(110 * time.Second)
			until := from.Add(630 * time.Second)
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if now := time.Now(); r.URL.Host == "management.azure.com" && now.After(from) && now.Before(until) {
					return tooMany(r, "60")
				}
				return w.Simulator.Do(r)
			})
			done := make(chan struct{})
			go func() { defer close(done); run(t, client, spec) }()
			time.Sleep(121 * time.Second)
			check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
			repaired := w.connect(w.Spec)
			if !time.Now().Before(until) || !w.works(repaired) {
				t.Fatal("the repair ended late", time.Since(until))
			}
			if <-done; !w.works(repaired) {
				t.Errorf("the repaired, working endpoint was deleted")
			}
		})
	}
	bubble(t, "worker stops during the step", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, from := fleetOf(t, w.failAcceptance()), time.Now().Add(110*time.Second)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if readsEndpoint(r, w.Spec) && time.Now().After(from) {
				stop()
				return nil, ctx.Err()
			}
			return w.Simulator.Do(r)
		})
		for {
			step, err := client.StepFleet(ctx, fleet, nil)
			if err != nil {
				break
			}
			time.Sleep(time.Until(step.Next))
		}
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		repaired := w.connect(w.Spec)
		time.Sleep(time.Hour)
		reload(t, fleet)
		w.resume(fleet)
		if finishSaved(t, w.process(), fleet); !w.works(repaired) {
			t.Errorf("the repaired endpoint, which had worked for an hour, was deleted")
		}
	})
}

// A member is removed just after its acceptance, and TiDB Cloud's reads lag by 110 seconds. Azure
// throttles one read.
func TestOldListDoesNotEndARemoval(t *testing.T) {
	t.Parallel()
	const skip = 6 // reads before the throttled one
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 110 * time.Second, Steady: true}})
		specs, ids := several(w.Spec, 2)
		reads, armed := 0, false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if armed && readsEndpoint(r, specs[0]) {
				if reads++; reads == skip+1 {
					return tooMany(r, "60")
				}
			}
			return w.Simulator.Do(r)
		})
		fleet := fleetOf(t, specs...)
		for next := stepOnce(t, client, fleet); w.registrations() < 2; next = stepOnce(t, client, fleet) {
			time.Sleep(time.Until(next))
		}
		mine := fleet.Members()[0].Endpoint.Connection.ID
		fleet.Remove(ids[0])
		armed = true
		finishSaved(t, client, fleet)
		time.Sleep(time.Hour)
		if _, member := fleet.Member(ids[0]); !member && w.stateOf(mine) != "" {
			t.Errorf("the member has left the fleet, and its registration is still %s", w.stateOf(mine))
		}
	})
}

// A Disconnect that found nothing ran out of time. Half an hour later another process creates the
// endpoint, and Disconnect is called again while Azure's reads lag by 30 seconds.
func TestDisconnectConfirmsAgainIfItHasTime(t *testing.T) {
	t.Parallel()
	const limit = 90 * time.Second
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 30 * time.Second, Steady: true}})
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		if err := w.Client.Disconnect(ctx, w.Spec, nil); err == nil {
			t.Fatal("the first call has finished")
		}
		time.Sleep(30 * time.Minute)
		w.startCreating(w.Spec)
		time.Sleep(25 * time.Second)
		start := time.Now()
		err := w.Client.Disconnect(t.Context(), w.Spec, nil)
		took := time.Since(start)
		if time.Sleep(time.Hour); err == nil && len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
			t.Errorf("Disconnect returned nil after %v, and the private endpoint remains", took)
		}
	})
}

// Azure accepts the deletion of a rejected endpoint and then fails it. One read misses the endpoint.
func TestFailedDeletionAndOneMissedRead(t *testing.T) {
	for name, finish := range map[string]func(*testing.T, *endpoint.Client, *endpoint.Fleet){"saved": finishSaved, "finalizer": nil} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Later: true}))
			if finish == nil {
				_, state := w.callUntil((*endpoint.Client).ReconcileDisconnect, w.Spec, "", endpoint.ActionDeleteEndpoint)
				time.Sleep(time.Minute)
				w.missOnce(w.Spec)
				result, err := w.finalized(w.Spec, state)
				if time.Sleep(time.Hour); err == nil && result.Message == "" && w.remains() != "" {
					t.Errorf("ReconcileDisconnect succeeds without a warning, and this remains: %s", w.remains())
				}
				return
			}
			fleet.Remove(w.Spec.EndpointID)
			for w.deletions() < 2 {
				time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
			}
			w.missOnce(w.Spec)
			finish(t, w.Client, fleet)
			if time.Sleep(time.Hour); fleet.Len() == 0 && w.remains() != "" {
				t.Errorf("the member has left the fleet without an error, and this remains: %s", w.remains())
			}
		})
	}
}

// An endpoint is removed right after its creation, while reads lag by less than ConfirmAfter. Azure
// accepts the deletion, which then fails. The removal does not report success.
func TestFailedDeletionWhileReadsLag(t *testing.T) {
	for _, how := range []string{"finalizer", "fleet", "Disconnect"} {
		bubble(t, how, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			created, deleted := time.Now(), false
			_, state := w.callUntil((*endpoint.Client).Reconcile, w.Spec, "", endpoint.ActionAccept)
			check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no"))
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				deleted = deleted || r.Method == http.MethodDelete
				if deleted && readsEndpoint(r, w.Spec) && time.Since(created) < 115*time.Second { // a lagging replica responds
					return answer(r, http.StatusNotFound, `{"error":{"code":"ResourceNotFound","message":"not found"}}`)
				}
				return w.Simulator.Do(r)
			})
			var result endpoint.Reconciliation
			var err error
			switch how {
			case "finalizer":
				for result.State = state; err == nil && result.Action != endpoint.ActionNone; time.Sleep(result.After) {
					result, err = client.ReconcileDisconnect(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: result.State})
				}
			case "fleet":
				fleet := fleetOf(t, w.Spec)
				fleet.Remove(w.Spec.ID())
				finishSaved(t, client, fleet)
				member, _ := fleet.Member(w.Spec.ID())
				err = member.Err
			default:
				err = client.Disconnect(t.Context(), w.Spec, nil)
			}
			w.wantNothingSilentlyLeft(result, err)
		})
	}
}

// A Disconnect is interrupted after both deletions. Later another process creates the endpoint again.
// The next Disconnect has no deadline, and Azure's reads lag by a minute.
func TestContinuedDisconnectFindsANewEndpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		w.connect(w.Spec)
		ctx, cancel := context.WithTimeout(t.Context(), 40*time.Second)
		defer cancel()
		if err := w.Client.Disconnect(ctx, w.Spec, nil); err == nil || w.deletions() != 2 {
			t.Fatalf("%d deletions and the error %v, want 2 and an interruption", w.deletions(), err)
		}
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: time.Minute, Steady: true}))
		time.Sleep(20 * time.Minute)
		w.startCreating(w.Spec)
		time.Sleep(30 * time.Second)
		start := time.Now()
		err := w.Client.Disconnect(t.Context(), w.Spec, nil)
		took := time.Since(start)
		if time.Sleep(time.Hour); err == nil && w.remains() != "" {
			t.Errorf("Disconnect succeeds after %v, and this remains: %s", took, w.remains())
		}
	})
}

// A new endpoint is disconnected just after its acceptance, while TiDB Cloud's reads lag by 90 seconds. The
// last read of the confirmation wrongly reports the service as not found. That read lists no registrations,
// so it must not complete the confirmation that there is none.
func TestOneMissingServiceDoesNotConfirmThatARegistrationIsGone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 90 * time.Second, Steady: true}})
		w.register(w.Spec, w.createInAzure(w.Spec, w.ServiceID).PrivateIPAddress)
		done := make(chan error, 1)
		go func() { done <- w.Client.Disconnect(t.Context(), w.Spec, nil) }()
		time.Sleep(100 * time.Second)
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Cloud: "tidbcloud", Method: http.MethodGet, Path: "privateLinkService",
			Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "49900004",
		}))
		check(t, <-done)
		if time.Sleep(time.Hour); w.remains() != "" {
			t.Error("Disconnect succeeds, and this remains:", w.remains())
		}
	})
}

// A new endpoint is disconnected just after its acceptance, while TiDB Cloud's reads lag by 90 seconds. At the
// end of the confirmation, the list of connections is wrongly reported as not found for 40 seconds. Those
// reads list nothing, so they must not complete the confirmation that there is no registration.
func TestMissingListDoesNotConfirmThatARegistrationIsGone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 90 * time.Second, Steady: true}})
		w.register(w.Spec, w.createInAzure(w.Spec, w.ServiceID).PrivateIPAddress)
		done := make(chan error, 1)
		go func() { done <- w.Client.Disconnect(t.Context(), w.Spec, nil) }()
		time.Sleep(100 * time.Second)
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Cloud: "tidbcloud", Method: http.MethodGet, Path: "privateEndpointConnections",
			Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "49900004", For: 40 * time.Second,
		}))
		check(t, <-done)
		if time.Sleep(time.Hour); w.remains() != "" {
			t.Error("Disconnect succeeds, and this remains:", w.remains())
		}
	})
}

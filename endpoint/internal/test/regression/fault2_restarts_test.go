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
	"github.com/tidb-azure/tidbprivatelink/internal/manage/prune"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The deadline of an audit leaves time for the interval, but not for the second reads that follow it. The audit
// must return its finding with the advice to look again, as it does if the deadline is shorter.
func TestAuditKeepsItsFindingsIfTheDeadlineEndsTheSecondRead(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.createInAzure(w.Spec, w.ServiceID)
		time.Sleep(time.Hour)
		client := w.process(w.on().respond(delayed(time.Second, w.Simulator.Do)))
		for _, timeout := range []time.Duration{time.Minute, 69 * time.Second} {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			audit, err := client.Audit(ctx, w.auditScope(), nil)
			cancel()
			check(t, err)
			wantFindings(t, audit, "tidb: NotRegistered")
		}
	})
}

// A finalizer has deleted one of two recorded endpoints when the object is wanted again. The result of
// the call that re-creates the endpoint is lost. The next finalizer, with the same spec, deletes it.
func TestUnfinishedRemovalAfterALostCreation(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		specs, _ := several(w.Spec, 2)
		spec, state := specs[1], w.reconciled(specs[1], w.reconciled(specs[0], ""))
		for w.deletions() < 3 {
			result, err := w.process().ReconcileDisconnect(t.Context(), spec, &endpoint.ReconcileOptions{State: state})
			check(t, err)
			state = result.State
			time.Sleep(result.After)
		}
		state = w.loseCreation(spec, state)
		time.Sleep(time.Hour)
		w.finalize(spec, state)
		w.wantNothingLeft()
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
		err := w.Client.Disconnect(ctx, w.Spec, nil)
		wantCode(t, err, endpoint.CodeTimeout)
		time.Sleep(30 * time.Minute)
		w.startCreating(w.Spec)
		time.Sleep(25 * time.Second)
		check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
		time.Sleep(time.Hour)
		w.wantNothingLeft()
	})
}

// A Disconnect is interrupted after both deletions. Later another process creates the endpoint again.
// The next Disconnect has no deadline, and Azure's reads lag by a minute.
func TestContinuedDisconnectFindsANewEndpoint(t *testing.T) {
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		ctx, cancel := context.WithTimeout(t.Context(), 40*time.Second)
		defer cancel()
		err := w.Client.Disconnect(ctx, w.Spec, nil)
		wantCode(t, err, endpoint.CodeTimeout)
		if w.deletions() != 2 {
			t.Fatalf("%d deletions and the error %v, want 2 and an interruption", w.deletions(), err)
		}
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: time.Minute, Steady: true}))
		time.Sleep(20 * time.Minute)
		w.startCreating(w.Spec)
		time.Sleep(30 * time.Second)
		check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
		time.Sleep(time.Hour)
		w.wantNothingLeft()
	})
}

// An endpoint is disconnected right after its creation. Azure accepts the deletion and then fails it, while
// a lagging replica shows neither the operation nor the endpoint. Disconnect runs out of time during its
// confirmation, and its error must not say that the private endpoint is deleted.
func TestInterruptedConfirmationClaimsNoDeletion(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		created := time.Now()
		w.createInAzure(w.Spec, w.ServiceID)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Operations: 30 * time.Second, Steady: true}))
		check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no"))
		client := w.clientMissingTheEndpointAfterADeletion(created.Add(115 * time.Second))
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		err := client.Disconnect(ctx, w.Spec, nil)
		if time.Sleep(time.Hour); !errors.Is(err, endpoint.ErrInterrupted) || len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
			t.Fatalf("got %v, want an interruption and a remaining endpoint", err)
		}
		wantText(t, err, "may remain in Azure")
		if strings.Contains(err.Error(), "has been deleted in Azure") {
			t.Errorf("the private endpoint remains, but the error says: %v", err)
		}
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}

// An endpoint is disconnected just after its acceptance, while Azure lags. The deletion fails, its operation
// is too new to be read, and the next read is older than the endpoint. The deadline passes while TiDB Cloud
// deletes the registration. The error must not say that the private endpoint has been deleted.
func TestInterruptedDisconnectDoesNotClaimAnUnprovenDeletion(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		created := time.Now()
		w.connectByHand(w.Spec)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Operations: 30 * time.Second, Steady: true}))
		check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no luck"))
		client := w.clientMissingTheEndpointAfterADeletion(created.Add(time.Minute))
		ctx, cancel := context.WithTimeout(t.Context(), 45*time.Second)
		defer cancel()
		err := client.Disconnect(ctx, w.Spec, nil)
		if time.Sleep(time.Hour); !errors.Is(err, context.DeadlineExceeded) || len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
			t.Fatalf("got %v, want a timeout and a remaining endpoint", err)
		}
		wantText(t, err, "may remain in Azure")
		if strings.Contains(err.Error(), "has been deleted in Azure") {
			t.Errorf("the private endpoint remains, but the error says: %v", err)
		}
		w.wantClouds("tidb: Disconnected")
	})
}

// Only the registration is left, and TiDB Cloud fails to delete it until Disconnect's deadline. The error
// must name the registration that remains, and must not claim that the private endpoint remains.
func TestInterruptedDisconnectOfALeftoverSaysWhichSideRemains(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, status := range []int{http.StatusConflict, http.StatusServiceUnavailable} {
		addBubble(cases, fmt.Sprint(status), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			leftover := w.connect(w.Spec).Connection.ID
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: status, Times: -1}))
			ctx, cancel := context.WithTimeout(t.Context(), 220*time.Second)
			defer cancel()
			err := w.process().Disconnect(ctx, w.Spec, nil)
			if !errors.Is(err, endpoint.ErrInterrupted) {
				t.Fatal("Disconnect was not interrupted:", err)
			}
			if text := err.Error(); !strings.Contains(text, "still has its registration "+leftover) || strings.Contains(text, "remains in Azure") {
				t.Error("only the registration remains, but the error is:", text)
			}
		})
	}
	cases.Run()
}

// A replacement deletes the private endpoint, and the deadline passes while TiDB Cloud fails to delete
// the registration. ConnectAll must report the remaining registration, as Connect does.
func TestInterruptedReplacementSaysWhichSideRemains(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, call := range []string{"Connect", "ConnectAll"} {
		addBubble(cases, call, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.failAcceptance()
			w.refuseUnregistrations()
			ctx, cancel := context.WithTimeout(t.Context(), 145*time.Second)
			defer cancel()
			var err error
			if call == "Connect" {
				_, err = w.process().Connect(ctx, spec, nil)
			} else {
				for result := range w.process().ConnectAll(ctx, []endpoint.Spec{spec}, nil) {
					err = result.Err
				}
			}
			if !errors.Is(err, context.DeadlineExceeded) || len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
				t.Fatal("the replacement was not interrupted after the deletion in Azure:", err)
			}
			if !strings.Contains(err.Error(), "TiDB Cloud still has its registration") {
				t.Error("only the registration remains, and the error is:", err)
			}
		})
	}
	cases.Run()
}

// An endpoint from the portal, made with the service's alias, is
// rejected. Connect may replace it, and is interrupted after it has deleted the registration. The next
// call must continue.
func TestReplacementOfAnAliasIsRepeated(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.createInAzure(w.Spec, w.alias(w.ServiceID.String()))
		w.connect(w.Spec)
		w.reject(w.Spec)
		w.Spec.MaxReplacements = 1
		ctx, end := context.WithCancel(t.Context())
		defer end()
		deletion := w.on(deletes)
		dying := w.process(w.on(deletion.hasFired).before(end), deletion)
		if _, err := dying.Connect(ctx, w.Spec, nil); !errors.Is(err, context.Canceled) {
			t.Fatalf("the first call gives %v, want it interrupted", err)
		}
		time.Sleep(10 * time.Minute)
		if _, err := w.process().Connect(t.Context(), w.Spec, nil); err != nil {
			t.Errorf("the next call does not finish the replacement: %v", err)
		}
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Somebody has deleted the private endpoint in Azure, and
// Connect may replace it. Its process ends just after it has asked Azure for the new one. Connect may
// be called again after any interruption, and must continue.
func TestReplacementOfADeletedEndpointIsRepeated(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		w.Spec.MaxReplacements = 1
		ctx, end := context.WithCancel(t.Context())
		defer end()
		dying := w.process(w.on(puts).after(end))
		if _, err := dying.Connect(ctx, w.Spec, nil); !errors.Is(err, context.Canceled) {
			t.Fatalf("the first call gives %v, want it interrupted", err)
		}
		if _, err := w.process().Connect(t.Context(), w.Spec, nil); err != nil {
			t.Errorf("the next call does not finish the replacement: %v", err)
		}
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// A run is interrupted after it has created an endpoint, and the user undoes it with --delete while
// Azure's reads lag by a minute. The listed endpoint must be reported as missing.
func TestDeletingAFleetAfterAnInterruptedRunWhileReadsLag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: time.Minute, Steady: true}})
		specs := []endpoint.Spec{w.Spec}
		w.callUntil((*endpoint.Client).Reconcile, w.shop().Members(t.Context(), specs)[0].Spec, "", endpoint.ActionCreateEndpoint)
		time.Sleep(30 * time.Second)
		w.pruneFile(prune.Scope{Listed: specs, DeleteListed: true}, "missing")
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}

// An endpoint is removed and then wanted again. The result of the call that creates it is lost. A
// second removal with the same spec deletes it.
func TestSecondRemovalAfterALostCreation(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		removed, err := w.finalized(w.Spec, w.reconciled(w.Spec, ""))
		check(t, err)
		wantWarning(t, removed, "")
		state := w.loseCreation(w.Spec, removed.State)
		time.Sleep(time.Hour)
		w.finalize(w.Spec, state)
		w.wantNothingLeft()
	})
}

func TestShortDisconnectConfirmsADeletionWhoseResultItHasMissed(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no"))
		client := w.clientMissingTheEndpointAfterADeletion(time.Now().Add(100 * time.Second))
		wantCode(t, client.Disconnect(w.within(time.Second), w.Spec, nil), endpoint.CodeTimeout)
		wantCode(t, client.Disconnect(w.within(90*time.Second), w.Spec, nil), endpoint.CodeTimeout)
		w.wantClouds("tidb: Disconnected")
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		w.wantNothingLeft()
	})
}

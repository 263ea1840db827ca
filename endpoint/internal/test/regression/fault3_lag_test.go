package regression

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The host name of a leftover registration works through another endpoint, which has its IP address. The first list
// of TiDB Cloud omits that endpoint's registration. One wrong read must not make the leftover safe to delete.
func TestAuditSparesAHostNameAfterOneListOmitsTheEndpointWithItsAddress(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Backend: pipeBackend}, func(t *testing.T, w testbed) {
		old, renamed := w.leaveRegistration()
		replica := w.remember(func(client *endpoint.Client) {
			service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
			check(t, err)
			_, err = service.NewListEndpointsPager(nil).NextPage(t.Context())
			check(t, err)
		})
		w.connect(renamed)
		time.Sleep(time.Hour)
		replica.lagFor(30 * time.Second)
		audit, err := replica.process().Audit(t.Context(), w.auditScope(), nil)
		check(t, err)
		w.wantHostNameKept(audit, old)
	})
}

// A new endpoint gets the IP address of a leftover registration, and is accepted just before the audit. Azure's
// reads lag by less than the audit's interval, so the first read misses the new endpoint. The old host name is
// about to work again, so Audit must not mark its registration as safe to delete.
func TestAuditSparesAHostNameWhileAzureDoesNotShowTheAcceptedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Backend: pipeBackend, Record: true})
		old, renamed := w.leaveRegistration()
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 45 * time.Second, Steady: true}))
		time.Sleep(time.Hour)
		w.connectByHand(renamed)
		time.Sleep(5 * time.Second)
		audit, err := w.Client.Audit(t.Context(), w.auditScope(), nil)
		check(t, err)
		time.Sleep(5 * time.Minute)
		w.wantHostNameKept(audit, old)
	})
}

// Azure's reads lag for longer than the audit's interval, so both reads miss an endpoint that has just been accepted.
func TestAuditDoesNotMarkANewRegistrationSafeToDelete(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.register(w.Spec, w.createInAzure(w.Spec, w.activeService(w.Spec)).PrivateIPAddress)
		client := w.process(w.on(readsEndpoint(w.Spec)).respond(azureNotFound), w.on(listsEndpoints).respond(noEndpoints))
		audit, err := client.Audit(t.Context(), w.auditScope(), nil)
		check(t, err)
		if f := audit.Findings; len(f) != 1 || f[0].Kind != endpoint.FindingKindNoPrivateEndpoint || len(f[0].SafeToDelete) > 0 {
			t.Errorf("got %+v, want one missing private endpoint and nothing that is safe to delete", f)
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
		removal := w.on().later()
		client := w.process(
			removal,
			w.on(readsEndpoint(specs[0]), removal.hasFired, skipping(skip)).once().respond(retryAfter(60)),
		)
		fleet := fleetOf(t, specs...)
		for next := stepOnce(t, client, fleet); w.registrations() < 2; next = stepOnce(t, client, fleet) {
			time.Sleep(time.Until(next))
		}
		fleet.Remove(ids[0])
		removal.enable(true)
		finishSaved(t, client, fleet)
		time.Sleep(time.Hour)
		wantMembers(t, fleet, "pe-1: ready")
		w.wantClouds("pe-1: Approved ACTIVE")
	})
}

// An endpoint is removed right after its creation, while reads lag by less than ConfirmAfter. Azure
// accepts the deletion, which then fails. The removal does not report success.
func TestFailedDeletionWhileReadsLag(t *testing.T) {
	cases := testsize.Table(t)
	for _, how := range []string{"finalizer", "fleet", "Disconnect"} {
		addBubble(cases, how, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			created := time.Now()
			_, state := w.callUntil((*endpoint.Client).Reconcile, w.Spec, "", endpoint.ActionAccept)
			check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no"))
			client := w.clientMissingTheEndpointAfterADeletion(created.Add(115 * time.Second))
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
				check(t, err)
			default:
				err = client.Disconnect(t.Context(), w.Spec, nil)
			}
			check(t, err)
			w.wantNothingLeft()
		})
	}
	cases.Run()
}

// Stale reads of both clouds show a deleted endpoint as ready. Connecting creates a new endpoint.
func TestConnectJustAfterARemoval(t *testing.T) {
	t.Parallel()
	start := func(t *testing.T) (testbed, *replica) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		return w, w.rememberReady()
	}
	cases := testsize.Table(t)
	addBubble(cases, "Connect", func(t *testing.T) {
		w, stale := start(t)
		client := stale.process()
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		stale.lagFor(30 * time.Second)
		connected, err := client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		w.wantWorking(connected.Snapshot())
		w.wantClouds("tidb: Approved ACTIVE")
	})
	addBubble(cases, "Reconcile", func(t *testing.T) {
		w, stale := start(t)
		result, err := w.finalized(w.Spec, "")
		check(t, err)
		wantWarning(t, result, "")
		stale.lagFor(30 * time.Second)
		for result.Action = ""; result.Action != endpoint.ActionNone; time.Sleep(result.After) {
			result, err = stale.process().Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: result.State})
			check(t, err)
		}
		w.wantWorking(result.Endpoint)
		w.wantClouds("tidb: Approved ACTIVE")
	})
	addBubble(cases, "fleet", func(t *testing.T) {
		w, stale := start(t)
		fleet := fleetOf(t, w.Spec)
		finish(t, w.Client, fleet)
		fleet.Remove(w.Spec.ID())
		finish(t, w.Client, fleet)
		time.Sleep(time.Second)
		stale.lagFor(30 * time.Second)
		check(t, fleet.Set(w.Spec))
		finishSaved(t, stale.process(), fleet)
		member, _ := fleet.Member(w.Spec.ID())
		check(t, member.Err)
		w.wantWorking(member.Endpoint)
		wantMembers(t, fleet, "tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
	cases.Run()
}

// Stale reads show the deletion of a predecessor while Azure fails to delete the current endpoint.
func TestFailedDeletionOfARecreatedEndpoint(t *testing.T) {
	t.Parallel()
	removals := map[string]func(testbed){
		"Disconnect": func(w testbed) {
			check(w.t, w.process().Disconnect(w.t.Context(), w.Spec, nil))
			w.wantNothingLeft()
		},
		"ReconcileDisconnect": func(w testbed) {
			// A known limit: a later call cannot poll the operation, so only a second removal finds the endpoint.
			w.finalize(w.Spec, "")
			w.wantClouds("tidb: Pending")
			w.finalize(w.Spec, "")
			w.wantNothingLeft()
		},
	}
	cases := testsize.Table(t)
	for name, remove := range removals {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			w.connect(w.Spec)
			time.Sleep(time.Hour)
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 115 * time.Second, Steady: true}))
			_, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
			check(t, err)
			time.Sleep(100 * time.Second)
			w.startCreating(w.Spec)
			time.Sleep(10 * time.Second)
			check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodDelete, Path: w.Spec.EndpointID.String(), Kind: simulator.FaultKindRefuse, Later: true}))
			remove(w)
		})
	}
	cases.Run()
}

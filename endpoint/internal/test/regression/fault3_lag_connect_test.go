package regression

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Azure accepts the deletion of an endpoint that is being replaced, but its reads still show the
// endpoint when the context ends. The error must not say that nothing was deleted.
func TestErrorOfAReplacementWhileAzureLags(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		spec := w.failAcceptance()
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 75 * time.Second, Steady: true}))
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
		defer cancel()
		_, err := w.process().Connect(ctx, spec, nil)
		wantCode(t, err, endpoint.CodeTimeout)
		if len(w.Simulator.Snapshot().PrivateEndpoints) != 0 {
			t.Fatalf("the replacement did not stop halfway: %v", err)
		}
		wantText(t, err, "may be gone")
		if strings.Contains(err.Error(), "nothing was deleted") {
			t.Errorf("the private endpoint was deleted, but the error is: %v", err)
		}
		w.wantClouds("tidb: FAILED")
	})
}

// The response to Unregister's deletion is lost, the retry fails, and reads lag.
// The client has deleted the registration, so its next Connect must not report it as ready.
func TestConnectAfterALostUnregistrationWhileReadsLag(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		client       func(testbed) *endpoint.Client
		lag, timeout time.Duration
		code         endpoint.Code
	}{
		"throttled retry": {testbed.losingUnregistration, 90 * time.Second, 30 * time.Second, endpoint.CodeRateLimited},
		"denied retry":    {testbed.losingUnregistrationSlowly, 110 * time.Second, 90 * time.Second, endpoint.CodePermissionDenied},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, laggingBy(test.lag))
			client := test.client(w)
			ep, err := client.Connect(t.Context(), w.Spec, nil)
			check(t, err)
			time.Sleep(time.Hour)
			w.interruptUnregister(ep, test.timeout, test.code)
			_, err = client.Connect(t.Context(), w.Spec, nil)
			wantCode(t, err, endpoint.CodeUnusable)
			w.wantClouds("tidb: Disconnected")
		})
	}
	cases.Run()
}

// The client deletes a registration, and reads lag by 90 seconds. Its next Connect gets stale reads, and
// Azure then throttles the read of the network interface. Connect must still confirm the stale reads.
func TestThrottledConnectStillDistrustsADeletedRegistration(t *testing.T) {
	t.Parallel()
	withTestbed(t, laggingBy(90*time.Second), func(t *testing.T, w testbed) {
		throttled := w.on(readsInterface).later().times(4).respond(retryAfter(55))
		client := w.process(throttled)
		ep, err := client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		time.Sleep(time.Hour)
		w.interruptUnregister(ep, 30*time.Second, endpoint.CodeTimeout)
		throttled.enable(true)
		_, err = client.Connect(t.Context(), w.Spec, nil)
		wantCode(t, err, endpoint.CodeUnusable)
		w.wantClouds("tidb: Disconnected")
	})
}

// The client deletes a registration, which takes TiDB Cloud ten minutes. Its next Connect gets one stale
// read of the registration. It must neither update the tags nor report the deleted registration as ready.
func TestTagUpdateDoesNotReviveADeletedRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{
			ReadLag:   simulator.ReadLag{TiDBCloud: 30 * time.Second, Steady: true},
			Durations: simulator.Durations{ConnectionDeletion: 10 * time.Minute},
		})
		w.connect(w.Spec)
		time.Sleep(time.Hour)
		client := w.process(w.forbid(puts))
		w.interruptUnregister(w.handle(client), 10*time.Second, endpoint.CodeTimeout)
		spec := w.Spec
		spec.Tags, spec.UpdateTags = map[string]string{"team": "sales"}, true
		_, err := client.Connect(t.Context(), spec, nil)
		wantCode(t, err, endpoint.CodeUnusable)
		w.wantClouds("tidb: Disconnected")
	})
}

// A rejected endpoint with a custom network interface name is replaced, and the new endpoint gets another
// address. For a minute after the deletion, reads of the interface show the old one. Connect must register
// the address of the new endpoint.
func TestReplacementDoesNotRegisterItsPredecessorsAddress(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec, other := w.Spec, withAnotherName(w.Spec)
		spec.CustomNetworkInterfaceName, spec.MaxReplacements = "orders-nic", 1
		w.createInAzure(other, w.ServiceID)
		w.connect(spec)
		w.deleteInAzure(other.EndpointID) // frees a lower address
		stale := w.remember(func(client *endpoint.Client) { w.handle(client) })
		w.reject(spec)
		time.Sleep(time.Hour)
		deletion := w.on(toAzure, deletes)
		client := w.process(deletion, stale.serve(readsInterface, deletion.firedWithin(time.Minute)))
		_, err := client.Connect(t.Context(), spec, nil)
		check(t, err)
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Two programs connect one spec, and only the first may replace. Azure carries out its deletion of the
// broken endpoint, but a gateway reports a timeout 50 seconds later. Meanwhile, the second program creates
// the endpoint. The first program's reads of both clouds lag by up to 90 seconds. It must
// not delete the new endpoint.
func TestRetriedDeletionOfAReplacementSparesTheNewEndpoint(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for status, damage := range map[string]func(testbed){
		"Rejected":     func(w testbed) { w.reject(w.Spec) },
		"Disconnected": func(w testbed) { w.unregister() },
	} {
		addBubble(cases, status, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.MaxReplacements = 1
			w.connect(spec)
			damage(w)
			time.Sleep(time.Hour)
			stale := w.remember(func(client *endpoint.Client) { w.handle(client) })
			var theirs string
			done := make(chan error, 1)
			lost := w.on(toAzure, deletes).once().replace(func(r *http.Request) (*http.Response, error) {
				time.AfterFunc(15*time.Second, func() { // the deletion has finished by then
					_, err := w.process().Connect(t.Context(), w.Spec, nil)
					done <- err
				})
				time.Sleep(50 * time.Second)
				created, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil)
				check(t, err)
				theirs = created.NetworkInterfaceID
				return azureTimeout(r)
			})
			lagging := lost.firedWithin(90 * time.Second)
			client := w.process(lost, stale.serve(toAzure, lagging), w.on(listsRegistrations, lagging).respond(noRegistrations))
			_, first := client.Connect(t.Context(), spec, nil)
			second := <-done
			if now, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil); err != nil || now.NetworkInterfaceID != theirs {
				t.Fatalf("the second program's endpoint is gone after %d deletions, and its Connect returns %v", w.deletions(), second)
			}
			check(t, first)
			check(t, second)
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// Connect replaces a Pending endpoint that has a FAILED registration, and the new endpoint gets another
// address. After the creation, reads of Azure come from a replica that shows the old endpoint until 110
// seconds after its deletion. Connect must register the address of the new endpoint.
func TestReplacementDoesNotRegisterTheAddressOfAPendingPredecessor(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, c := range map[string]struct {
		nic string
		lag time.Duration
	}{
		"current reads":            {"", 0},
		"custom interface name":    {"orders-nic", 110 * time.Second},
		"generated interface name": {"", 110 * time.Second},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.Spec.CustomNetworkInterfaceName = c.nic
			other := withAnotherName(w.Spec)
			w.createInAzure(other, w.ServiceID)
			spec := w.failAcceptance()
			w.deleteInAzure(spec.EndpointID)
			w.startCreating(spec)
			time.Sleep(time.Hour)
			w.deleteInAzure(other.EndpointID) // frees a lower address
			stale := w.remember(func(client *endpoint.Client) { w.handle(client) })
			deletion, creation := w.on(toAzure, deletes), w.on(puts)
			client := w.process(
				deletion,
				creation,
				stale.serve(toAzure, creation.hasFired, deletion.firedWithin(c.lag)).enable(c.lag > 0),
			)
			_, err := client.Connect(t.Context(), spec, nil)
			check(t, err)
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// A client disconnects an endpoint with a custom interface name. Then it and another process both connect
// the endpoint again. A stale read shows the deleted registration as ACTIVE, and Azure throttles the client's
// wait for the new endpoint for ten minutes. Connect must not return the registration that it has deleted.
func TestLongWaitForAzureDoesNotReviveADeletedRegistration(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.Spec.CustomNetworkInterfaceName = "orders-nic"
		old := w.connect(w.Spec).Connection
		time.Sleep(time.Hour)
		stale, throttled := w.rememberReady().serve(toTiDB).later(), w.on(readsEndpoint(w.Spec)).later().respond(retryAfter(60))
		client := w.process(stale, throttled)
		start := time.Now()
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		stale.enableFor(110*time.Second - time.Since(start))
		done := make(chan error, 1)
		go func() {
			_, err := w.process().Connect(t.Context(), w.Spec, nil)
			done <- err
		}()
		time.Sleep(5 * time.Second)
		time.AfterFunc(6*time.Second, func() { throttled.enableFor(594 * time.Second) })
		again, err := client.Connect(t.Context(), w.Spec, nil)
		check(t, <-done)
		check(t, err)
		if got := again.Snapshot().Connection; got.ID == old.ID {
			t.Errorf("Connect reports registration %s with host %s as ready, which the client has deleted", got.ID, got.Host)
		}
		w.wantWorking(again.Snapshot())
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

func TestTagUpdateFailsOnlyIfItIsNotFoundAgainAndAgain(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		working, spec := w.connect(ofTeam("old", w.Spec)), ofTeam("new", w.Spec)
		spec.UpdateTags = true
		wantCode(t, w.connectBy("Connect", w.process(w.on(puts).respond(azureNotFound)), spec), endpoint.CodeNotFound)
		w.wantWorking(working)
		w.wantTag("team", "old")

		check(t, w.connectBy("Connect", w.process(w.on(puts).once().respond(azureNotFound)), spec))
		w.wantWorking(working)
		w.wantTag("team", "new")
	})
}

func TestStaleReadDoesNotReviveARegistrationThatSomebodyDeletes(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		c := w.connect(w.Spec).Connection
		old := w.rememberReady()
		_, err := w.TiDB.BeginDeletePrivateEndpointConnection(t.Context(), c.NodeGroup.Cluster, c.NodeGroup.ID, c.ID, nil)
		check(t, err)
		const lag = 20 * time.Second // only the list is current
		client := w.process(old.serve(toAzure).enableFor(lag), w.on(reads(c.ID)).enableFor(lag).rewrite(`"DELETING"`, `"ACTIVE"`))
		wantCode(t, w.connectBy("Connect", client, w.Spec), endpoint.CodeUnusable)
		w.wantClouds("tidb: Disconnected")
	})
}

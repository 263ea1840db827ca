package regression

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The last check of a confirmation has read TiDB Cloud (FAILED) when its read of Azure is throttled.
// Meanwhile another client repairs the endpoint. The working endpoint must not be deleted.
func TestReplacementSparesARepairedEndpoint(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, run := range map[string]func(*testing.T, *endpoint.Client, endpoint.Spec){
		"fleet": func(t *testing.T, c *endpoint.Client, spec endpoint.Spec) {
			fleet := fleetOf(t, spec)
			finish(t, c, fleet)
			wantMembers(t, fleet, "tidb: ready")
		},
		"saved fleet": func(t *testing.T, c *endpoint.Client, spec endpoint.Spec) {
			fleet := fleetOf(t, spec)
			finishSaved(t, c, fleet)
			wantMembers(t, fleet, "tidb: ready")
		},
		"ConnectAll": func(t *testing.T, c *endpoint.Client, spec endpoint.Spec) {
			for result := range c.ConnectAll(t.Context(), []endpoint.Spec{spec}, nil) {
				check(t, result.Err)
			}
		},
		"Connect": func(t *testing.T, c *endpoint.Client, spec endpoint.Spec) {
			_, err := c.Connect(t.Context(), spec, nil)
			check(t, err)
		},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Durations: simulator.Durations{Acceptance: 3 * time.Minute}})
			spec := w.failAcceptance()
			end := time.Now().Add(740 * time.Second)
			client := w.process(w.on(toAzure, startingIn(111*time.Second), until(end)).respond(retryAfter(60)))
			done := make(chan struct{})
			go func() { defer close(done); run(t, client, spec) }()
			time.Sleep(121 * time.Second)
			w.disconnect(w.Spec)
			repaired := w.connect(w.Spec)
			if !time.Now().Before(end) || !w.works(repaired) {
				t.Fatal("the repair ended late", time.Since(end))
			}
			<-done
			w.wantWorking(repaired)
		})
	}
	addBubble(cases, "worker stops during the step", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.failAcceptance())
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		client := w.process(w.on(readsEndpoint(w.Spec), startingIn(111*time.Second)).respond(canceling(stop)))
		for {
			step, err := client.StepFleet(ctx, fleet, nil)
			if err != nil {
				break
			}
			time.Sleep(time.Until(step.Next))
		}
		w.disconnect(w.Spec)
		repaired := w.connect(w.Spec)
		time.Sleep(time.Hour)
		reload(t, fleet)
		w.resume(fleet)
		finishSaved(t, w.process(), fleet)
		w.wantWorking(repaired)
		wantMembers(t, fleet, "tidb: ready")
	})
	cases.Run()
}

// A replacement deletes the private endpoint, and Azure then throttles the client for five minutes. After
// three minutes, another team uses the name in its own subnet. Connect must fail with a mismatch, and the
// error must say that the registration of the deleted endpoint remains.
func TestMismatchDuringAReplacementNamesTheRegistrationThatRemains(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, name := range []string{"same cluster", "another cluster"} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, theirs := w.failAcceptance(), w.inAnotherNetwork()
			registration := w.Simulator.Snapshot().Connections[0].ID
			_, other := w.another(simulator.Cluster{})
			deletion := w.on(deletes)
			client := w.process(w.on(toAzure, deletion.firedWithin(5*time.Minute)).respond(retryAfter(60)), deletion)
			done := w.startConnect(client, spec)
			for len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
				time.Sleep(time.Second)
			}
			if time.Sleep(3 * time.Minute); name == "same cluster" {
				w.createInAzure(theirs, w.ServiceID)
			} else {
				w.createInAzure(theirs, w.alias(other.ServiceID))
			}
			err := <-done
			if !errors.Is(err, endpoint.ErrMismatch) {
				t.Fatal("want a mismatch, got", err)
			}
			if w.stateOf(registration) == "" || !strings.Contains(err.Error(), registration) {
				t.Errorf("Connect has deleted its endpoint and left registration %s, and the error is: %v", registration, err)
			}
		})
	}
	cases.Run()
}

// Terraform has re-created an endpoint at another address, and Connect uses its only replacement to delete
// the old registration. The response is lost, and the retries are throttled. Meanwhile,
// somebody accepts the endpoint in the console, and that acceptance fails. Connect must keep the endpoint
// and report ErrUnusable, as it does when the response arrives.
func TestLostUnregistrationCountsAsAReplacement(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct{ lost, missed bool }{
		"the response arrives": {},
		"the response is lost": {lost: true},
		"the response is lost, and one read misses the endpoint": {lost: true, missed: true},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, old, theirs := w.recreateAtAnotherAddress()
			check(t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no luck"))
			accepted := w.on(w.whileState(old, "")).once().before(func() { w.register(spec, recreatedAddress) })
			lost := w.on(deletes, pathHas(old)).enable(test.lost).replace(tidbTimeout)
			client := w.process(
				accepted,
				w.on(readsEndpoint(spec), accepted.hasFired).enable(test.missed).once().respond(azureNotFound),
				w.on(deletes, pathHas(old), lost.hasFired).enable(test.lost).respond(retryAfter(60)),
				lost,
			)
			_, err := client.Connect(t.Context(), spec, nil)
			if now, readErr := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil); readErr != nil || now.NetworkInterfaceID != theirs.NetworkInterfaceID {
				t.Error("Connect has deleted Terraform's endpoint in a second replacement")
			}
			if !errors.Is(err, endpoint.ErrUnusable) {
				t.Errorf("got %v, want ErrUnusable", err)
			}
			w.wantClouds("tidb: Approved FAILED")
		})
	}
	cases.Run()
}

// Connect deletes a rejected endpoint, and Azure then throttles it. Meanwhile, somebody else creates and
// accepts the new endpoint, and that acceptance fails. Connect may replace twice, so it must succeed.
func TestReplacementContinuesAfterAnotherProgramsAcceptanceFails(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec := w.Spec
		spec.MaxReplacements = 2
		w.connect(spec)
		w.reject(spec)
		check(t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no luck"))
		deletion := w.on(toAzure, deletes).once().before(func() { time.AfterFunc(15*time.Second, func() { w.connectByHand(spec) }) })
		client := w.process(w.on(toAzure, deletion.firedWithin(150*time.Second)).respond(retryAfter(60)), deletion)
		_, err := client.Connect(t.Context(), spec, nil)
		check(t, err)
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Azure throttles the last reads before the replacement of a Failed endpoint that has a custom interface
// name. Meanwhile, an operator disconnects the endpoint and connects it again. The replacement must
// not delete the working endpoint.
func TestThrottledReplacementSparesARepairedEndpointWithACustomInterface(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const confirmingReads = 7
		w := newTestbed(t, simulator.Options{})
		w.Spec.CustomNetworkInterfaceName = "orders-nic"
		spec := w.failAcceptance()
		client, throttled := w.throttledTwice(confirmingReads)
		done := w.startConnect(client, spec)
		<-throttled
		w.disconnect(w.Spec)
		repaired := w.connect(w.Spec)
		if !w.works(repaired) || w.deletions() != 2 {
			t.Fatal("the repair did not end while Azure was throttling")
		}
		check(t, <-done)
		w.wantWorking(repaired)
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Connect is about to replace an endpoint that was deleted only in Azure, and TiDB Cloud throttles its check
// of the API key's role. Meanwhile an operator disconnects the endpoint and connects it again. Connect must
// return the new registration, because the host name of the old one no longer exists.
func TestThrottledRoleCheckDoesNotReviveADeletedRegistration(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec := w.Spec
		spec.MaxReplacements = 1
		old := w.connect(spec).Connection
		w.deleteInAzure(spec.EndpointID)
		time.Sleep(time.Hour)

		throttled := make(chan struct{})
		client := w.process(
			w.on(validates).once().before(func() { close(throttled) }),
			w.on(validates).lasting(8*time.Minute).respond(retryAfter(60)),
		)
		var ep *endpoint.Endpoint
		done := make(chan error, 1)
		go func() {
			var err error
			ep, err = client.Connect(t.Context(), spec, nil)
			done <- err
		}()
		<-throttled
		w.disconnect(w.Spec)
		current := w.connect(w.Spec).Connection
		check(t, <-done)
		if got := ep.Snapshot().Connection; got.ID != current.ID {
			t.Errorf("Connect returned registration %s with host %s, want %s with host %s; %s was deleted", got.ID, got.Host, current.ID, current.Host, old.ID)
		}
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

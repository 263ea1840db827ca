package regression

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Disconnect deletes a working endpoint, and Azure then throttles the client for five minutes. After three
// minutes, Terraform creates the endpoint again. The old registration remains and no longer works, so the
// error must name it and must not say that nothing was deleted.
func TestErrorAfterADeletionAndARecreationNamesTheRegistration(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		registration := w.connect(w.Spec).Connection.ID
		deletion := w.on(deletes)
		client := w.process(w.on(toAzure, deletion.firedWithin(5*time.Minute)).respond(retryAfter(60)), deletion)
		done := w.startDisconnect(client, w.Spec)
		time.Sleep(3 * time.Minute)
		w.createInAzure(w.Spec, w.ServiceID)
		err := <-done
		wantCode(t, err, endpoint.CodeChangeNotApplied)
		if strings.Contains(err.Error(), "nothing was deleted") || w.stateOf(registration) == "" || !strings.Contains(err.Error(), registration) {
			t.Errorf("Disconnect has deleted the working endpoint and left registration %s, and the error is: %v", registration, err)
		}
		w.wantClouds("tidb: Pending ACTIVE")
	})
}

// Disconnect deletes the registration of a rejected endpoint, and its next request is held up. Meanwhile,
// another process replaces the endpoint. Disconnect deletes the new private endpoint, and one read wrongly
// reports the service as not found. Disconnect must not succeed while the new registration remains.
func TestEarlierUnregistrationDoesNotProveThatANewRegistrationIsGone(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		w.reject(w.Spec)
		time.Sleep(time.Hour)
		spec := w.Spec
		spec.MaxReplacements = 1
		unregistration, deletion := w.on(toTiDB, deletes), w.on(toAzure, deletes)
		client := w.process(
			w.on(unregistration.hasFired).once().before(func() { w.connect(spec) }),
			w.on(readsService, deletion.hasFired).once().respond(tidbNotFound),
			unregistration,
			deletion,
		)
		wantCode(t, client.Disconnect(t.Context(), w.Spec, nil), endpoint.CodeChangeNotApplied)
		w.wantClouds("tidb: ACTIVE")
	})
}

// Azure deletes a private endpoint for Disconnect, but its response is slow and its reads lag. Another
// goroutine checks the endpoint with the same client, which must not report the deleted endpoint as ready.
func TestEndpointIsNotReadyWhileTheResponseToItsDeletionIsSlow(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, code := range map[string]endpoint.Code{"Connect": "", "WaitUntilActive": endpoint.CodeNotReady} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: time.Minute, Steady: true}})
			ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
			check(t, err)
			time.Sleep(time.Hour)
			seen := ep.Snapshot()
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindDelayReply, Delay: 45 * time.Second}))
			done := w.startDisconnect(w.Client, w.Spec)
			time.Sleep(30 * time.Second)
			if len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
				t.Fatal("the private endpoint has not been deleted")
			}
			if name == "Connect" {
				ep, err = w.Client.Connect(t.Context(), w.Spec, nil)
			} else {
				err = ep.WaitUntilActive(t.Context(), nil)
			}
			wantCode(t, err, code)
			if name == "Connect" && ep.Snapshot().Connection.ID == seen.Connection.ID {
				t.Error("the endpoint that the client has deleted is reported as ready")
			}
			check(t, <-done)
		})
	}
	cases.Run()
}

// One request of a deletion or a replacement takes ten minutes. Meanwhile, the endpoint is deleted and
// another team reuses its name. Whichever request it is, the other team keeps its endpoint.
func TestNameReusedDuringASlowRequest(t *testing.T) {
	testsize.SkipIfShortOrRace(t)
	t.Parallel()
	calls := map[string]func(testbed) func(*endpoint.Client) error{
		"Disconnect": func(w testbed) func(*endpoint.Client) error {
			spec := w.Spec
			spec.PrivateIPAddress = w.connect(spec).PrivateIPAddress
			return func(client *endpoint.Client) error { return client.Disconnect(w.t.Context(), spec, nil) }
		},
		"replacement": func(w testbed) func(*endpoint.Client) error {
			spec := w.failAcceptance()
			return func(client *endpoint.Client) error {
				_, err := client.Connect(w.t.Context(), spec, nil)
				return err
			}
		},
	}
	for name, prepare := range calls {
		for slow, more := 1, true; more; slow++ {
			more = false
			bubble(t, fmt.Sprint(name, ", request ", slow), func(t *testing.T) {
				w := newTestbed(t, simulator.Options{})
				call, theirs := prepare(w), w.inAnotherNetwork()
				var seen endpoint.EndpointSnapshot
				err := call(w.process(w.on(skipping(slow - 1)).once().handle(func(r *http.Request, next wire) (*http.Response, error) {
					if more = !deletes(r); more {
						w.disconnect(w.Spec)
						seen = w.connect(theirs)
					}
					return next(r)
				})))
				if !more {
					check(t, err) // the last run reaches the deletion undisturbed
					return
				}
				wantCode(t, err, endpoint.CodeMismatch)
				w.wantWorking(seen)
			})
		}
	}
}

// The role may not read network interfaces, so only the registration shows an endpoint's address. TiDB Cloud
// throttles Disconnect's role check for nine minutes. Meanwhile, the endpoint is deleted, and five minutes later a
// neighbor connects one with the same names at another address. Disconnect must compare the address again.
func TestThrottledRoleCheckSparesASuccessorWithAnotherAddress(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Durations: simulator.Durations{Acceptance: time.Minute}}, func(t *testing.T, w testbed) {
		theirs := w.Spec
		theirs.CustomNetworkInterfaceName = "orders-nic"
		mine := theirs
		mine.PrivateIPAddress = w.connect(theirs).PrivateIPAddress
		time.Sleep(time.Hour)
		client := w.process(
			w.on(readsInterface).respond(azureDenied),
			w.on(validates).enableFor(9*time.Minute).respond(retryAfter(60)),
		)
		done := w.startDisconnect(client, mine)
		time.Sleep(time.Second)
		w.disconnect(theirs)
		w.createInAzure(withAnotherName(w.Spec), w.ServiceID) // takes the old address
		time.Sleep(5 * time.Minute)
		successor := w.connect(theirs)
		if successor.PrivateIPAddress == mine.PrivateIPAddress {
			t.Fatal("the successor has the same address")
		}
		wantCode(t, <-done, endpoint.CodeMismatch)
		w.wantWorking(successor)
		w.wantClouds("renamed: Pending DISCOVERED; tidb: Approved ACTIVE")
	})
}

// Azure rejects the token of a deletion, and the new sign-in takes almost four minutes. Meanwhile the
// endpoint is deleted, and two minutes later another team reuses its name in another subnet. The deletion
// must not be sent again without a read, so the other team keeps its endpoint.
func TestNameReusedDuringASlowSignIn(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, start := range map[string]func(testbed, *endpoint.Client, endpoint.Spec) <-chan error{
		"Disconnect":  testbed.startDisconnect,
		"replacement": testbed.startConnect,
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, theirs := w.failAcceptance(), w.inAnotherNetwork()
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindExpireCredentials}))
			signIn, rejected := &stalledSignIn{TokenCredential: w.AzureCredential}, make(chan struct{})
			w.AzureCredential = signIn
			client := w.process(w.on(deletes).once().handle(func(r *http.Request, next wire) (*http.Response, error) {
				defer close(rejected)
				signIn.until = time.Now().Add(230 * time.Second)
				return next(r)
			}))
			done := start(w, client, spec)
			<-rejected
			w.deleteInAzure(spec.EndpointID)
			time.Sleep(130 * time.Second)
			created := w.createInAzure(theirs, w.ServiceID)
			if !time.Now().Before(signIn.until) {
				t.Fatal("the name was reused after the sign-in")
			}
			err := <-done
			wantCode(t, err, endpoint.CodeMismatch)
			if now, readErr := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil); readErr != nil || now.NetworkInterfaceID != created.NetworkInterfaceID {
				t.Errorf("the other team's endpoint was deleted, and the call returns %v", err)
			}
			w.wantClouds("tidb: Pending FAILED")
		})
	}
	cases.Run()
}

// Azure throttles the reads of a Disconnect whose spec has a static IP address. Meanwhile, the endpoint is
// removed, and three minutes later somebody connects one with the same name and another address. The
// registration that was read before the throttling does not prove that address, so Disconnect must spare it.
func TestThrottledDisconnectSparesASuccessorWithAnotherAddress(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, nic := range map[string]string{"generated interface name": "", "custom interface name": "orders-nic"} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.Spec.CustomNetworkInterfaceName = nic
			ours := w.Spec
			ours.PrivateIPAddress = "10.0.0.99"
			w.connect(ours)
			client, throttled := w.throttledTwice(0)
			done := w.startDisconnect(client, ours)
			<-throttled
			deleted := time.Now()
			w.disconnect(ours)
			time.Sleep(time.Until(deleted.Add(3 * time.Minute)))
			theirs := w.connect(w.Spec)
			if !w.works(theirs) || w.deletions() != 2 {
				t.Fatal("the new endpoint did not work while Azure was throttling")
			}
			wantCode(t, <-done, endpoint.CodeMismatch)
			w.wantWorking(theirs)
		})
	}
	cases.Run()
}

// A caller who may not read network interfaces disconnects an endpoint with a static IP address. Azure
// throttles the first read for eight minutes. Meanwhile the endpoint is removed, and three minutes later a
// neighbor connects the name with another address. The registration that was read before the throttling
// does not prove the address of the neighbor's endpoint, so that endpoint must stay.
func TestRegistrationReadBeforeThrottlingDoesNotProveTheAddress(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Durations: simulator.Durations{Acceptance: 2 * time.Minute}}, func(t *testing.T, w testbed) {
		ours := w.Spec
		ours.PrivateIPAddress = "10.0.0.50"
		w.connect(ours)
		client := w.process(
			w.on(readsInterface).respond(azureDenied),
			w.on(readsEndpoint(ours)).enableFor(8*time.Minute).respond(retryAfter(60)),
		)
		done := w.startDisconnect(client, ours)
		time.Sleep(10 * time.Second)
		w.disconnect(ours)
		time.Sleep(3 * time.Minute)
		theirs := w.connect(w.Spec)
		if !w.works(theirs) || w.deletions() != 2 {
			t.Fatal("the neighbor's endpoint did not work while Azure was throttling")
		}
		wantCode(t, <-done, endpoint.CodeMismatch)
		w.wantWorking(theirs)
	})
}

// Disconnect waits for a deletion that another tool has started, and Azure throttles its next read for
// eight minutes. Meanwhile a neighbor reuses the name for an endpoint that connects by alias to another
// service with the same name, and registers it there. That endpoint must stay.
func TestDisconnectSparesAnAliasThatAppearsWhileItWaitsForAzure(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Durations: simulator.Durations{Acceptance: 2 * time.Minute}}, func(t *testing.T, w testbed) {
		first := w.alias(w.connect(w.Spec).ServiceID)
		second, ids := w.another(simulator.Cluster{})
		alias := w.alias(ids.ServiceID)
		_, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
		check(t, err)
		client := w.process(
			w.on(readsEndpoint(w.Spec), skipping(1)).enableFor(8*time.Minute).respond(retryAfter(60)),
			w.on().rewrite(alias.Name, first.Name),
		)
		done := w.startDisconnect(client, w.Spec)
		time.Sleep(3 * time.Minute)
		w.createInAzure(second, alias)
		theirs := w.connect(second)
		if !w.works(theirs) || w.deletions() != 1 {
			t.Fatal("the neighbor's endpoint did not work while Azure was throttling")
		}
		wantCode(t, <-done, endpoint.CodeMismatch)
		w.wantWorking(theirs)
		w.wantClouds("tidb: Approved ACTIVE ACTIVE")
	})
}

// Azure fails a deletion with 503 for a minute and then carries it out, while its reads lag by 110 seconds.
// A concurrent Connect on the same client must not count its earlier reads as proof that the endpoint is ready.
func TestRetriedDeletionRestartsAConcurrentConfirmation(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 110 * time.Second, TiDBCloud: 110 * time.Second, Steady: true}}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		time.Sleep(time.Hour)
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: 50 * time.Second,
		}))
		done := w.startDisconnect(w.Client, w.Spec)
		time.Sleep(2 * time.Second)
		ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		w.wantWorking(ep.Snapshot())
		check(t, <-done)
	})
}

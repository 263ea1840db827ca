package regression

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An old host name works through another endpoint, which has its IP address. The first list shows the old
// registration correctly, and the second shows it without its host name, or without its real address. One
// wrong response must not make the registration safe to delete.
func TestAuditSparesAHostNameAfterOneIncompleteSecondList(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, change := range map[string]func(map[string]any){
		"no host name":    func(c map[string]any) { delete(c, "host") },
		"no address":      func(c map[string]any) { delete(c, "privateIpAddress") },
		"another address": func(c map[string]any) { c["privateIpAddress"] = "10.0.0.99" },
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Backend: pipeBackend})
			old, renamed := w.leaveRegistration()
			w.connect(renamed)
			time.Sleep(time.Hour)
			client := w.process(w.on(listsRegistrations, startingIn(time.Minute)).once().edit(func(body string) string {
				var list map[string]any
				check(t, json.Unmarshal([]byte(body), &list))
				entries, _ := list["privateEndpointConnections"].([]any)
				for _, entry := range entries {
					if c, _ := entry.(map[string]any); c["privateEndpointConnectionId"] == old.ID {
						change(c)
						changed, err := json.Marshal(list)
						check(t, err)
						return string(changed)
					}
				}
				return body
			}))
			audit, err := client.Audit(t.Context(), w.auditScope(), nil)
			check(t, err)
			w.wantHostNameKept(audit, old)
		})
	}
	cases.Run()
}

// One response about the endpoint service has a wrong resource ID. The audit must not call the
// registration of a working endpoint safe to delete because of that single read.
func TestAuditSparesAWorkingEndpointAfterOneWrongServiceRead(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		seen := w.connect(w.Spec)
		_, other := w.another(simulator.Cluster{})
		client := w.process(w.wrongServiceID(other.ServiceID))
		audit := w.audit(client, w.Spec.NodeGroup.Cluster)
		w.wantWorking(seen)
		wantFindings(t, audit, "tidb: NoPrivateEndpoint; tidb: NotRegistered")
	})
}

// A rejected endpoint is registered with a cluster that the API key can read. One response of TiDB Cloud hides that
// from the audit, which must not advise deleting the endpoint in Azure alone, because its registration would remain.
func TestAuditRereadsTheRegistrationOfADeadEndpointWithoutACluster(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, findings := range map[string]string{
		"one empty list":            "tidb: Dead",
		"one denied list":           "tidb: Dead",
		"one service without an ID": "tidb: Dead, safe in azure, safe in tidbcloud",
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			other, _ := w.another(simulator.Cluster{})
			registration := w.connect(w.Spec).Connection.ID
			w.reject(w.Spec)
			time.Sleep(time.Hour)
			scope := endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.EndpointID.SubscriptionID}, ClusterIDs: []string{other.NodeGroup.Cluster}}
			if name == "one service without an ID" {
				scope.ClusterIDs = append(scope.ClusterIDs, w.Spec.NodeGroup.Cluster)
			}
			client := w.process(
				w.on(pathHas("/clusters/-/")).enable(name == "one empty list").once().replace(noRegistrations),
				w.on(pathHas("/clusters/-/")).enable(name == "one denied list").once().replace(tidbDenied),
				w.on(readsService, pathHas(w.Spec.NodeGroup.Cluster)).enable(name == "one service without an ID").once().replace(unreadyService),
			)
			audit, err := client.Audit(t.Context(), scope, nil)
			check(t, err)
			w.wantClouds("tidb: Rejected ACTIVE")
			wantFindings(t, audit, findings)
			for _, f := range audit.Findings {
				if len(f.SafeToDelete) > 0 && f.Connection.ID != registration {
					t.Errorf("%s, safe to delete in %v, without a cluster or its registration: %s", f.Kind, f.SafeToDelete, f.Remedy)
				}
			}
		})
	}
	cases.Run()
}

// The first reads of an audit miss a working endpoint in Azure, and show a wrong resource ID for its service. Every
// later response is correct, so the audit must not call the registration safe to delete.
func TestAuditRereadsTheServiceWhenAMissingEndpointAppears(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		seen := w.connect(w.Spec)
		_, other := w.another(simulator.Cluster{})
		w.missOnce(w.Spec)
		client := w.process(
			w.on(listsEndpoints).enableFor(30*time.Second).respond(noEndpoints),
			w.on(readsService).enableFor(30*time.Second).rewrite(w.ServiceID.String(), other.ServiceID),
		)
		audit, err := client.Audit(t.Context(), w.auditScope(), nil)
		check(t, err)
		w.wantActive(seen.Connection.ID)
		wantFindings(t, audit, "tidb: NoPrivateEndpoint")
	})
}

// One response gives the service of a rejected endpoint a wrong resource ID. Audit has listed the registration, so it
// must not advise deleting the endpoint in Azure alone, which would leave that registration.
func TestAuditKeepsTheRegistrationOfADeadEndpointAfterOneWrongServiceID(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		registration := w.connect(w.Spec).Connection.ID
		w.reject(w.Spec)
		time.Sleep(time.Hour)
		audit := w.audit(w.process(w.wrongServiceID(w.ServiceID.String()+"-other")), w.Spec.NodeGroup.Cluster)
		wantFindings(t, audit, "tidb: Dead; tidb: NoPrivateEndpoint")
		for _, f := range audit.Findings {
			if len(f.SafeToDelete) > 0 && f.Connection.ID != registration {
				t.Errorf("%s, safe to delete in %v, without its registration: %s", f.Kind, f.SafeToDelete, f.Remedy)
			}
		}
	})
}

// Azure accepts the deletion of a rejected endpoint and then fails it. One read misses the endpoint.
func TestFailedDeletionAndOneMissedRead(t *testing.T) {
	cases := testsize.Table(t)
	for name, finish := range map[string]func(*testing.T, *endpoint.Client, *endpoint.Fleet){"saved": finishSaved, "finalizer": nil} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			w.reject(w.Spec)
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Later: true}))
			if finish == nil {
				_, state := w.callUntil((*endpoint.Client).ReconcileDisconnect, w.Spec, "", endpoint.ActionDeleteEndpoint)
				time.Sleep(time.Minute)
				w.missOnce(w.Spec)
				w.finalize(w.Spec, state)
				w.wantNothingLeft()
				return
			}
			fleet.Remove(w.Spec.EndpointID)
			for w.deletions() < 2 {
				time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
			}
			w.missOnce(w.Spec)
			finish(t, w.Client, fleet)
			time.Sleep(time.Hour)
			wantNoMembers(t, fleet)
		})
	}
	cases.Run()
}

// An endpoint is accepted in the console while TiDB Cloud's reads lag by a minute. Unregister sees its Pending
// connection and starts to confirm the empty list. One read of Azure that misses the endpoint must not end
// that confirmation with success.
func TestUnregisterKeepsConfirmingAfterOneMissedRead(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, skip := range []int{0, 1, 3} {
		addBubble(cases, fmt.Sprint("read ", skip+1), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}})
			created := w.createInAzure(w.Spec, w.ServiceID)
			ep := w.handle(w.Client)
			w.register(w.Spec, created.PrivateIPAddress)
			check(t, w.Simulator.InjectFault(simulator.Fault{
				Method: http.MethodGet, Path: w.Spec.EndpointID.String(), Skip: skip,
				Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceNotFound",
			}))
			check(t, ep.Unregister(t.Context(), nil))
			w.wantClouds("tidb: Disconnected")
		})
	}
	cases.Run()
}

// The read that ends a creation omits the subnet. Nobody has reused the name, so Accept must accept the endpoint
// that CreateEndpoint has just returned.
func TestAcceptAfterACreationWhoseLastReadOmitsTheSubnet(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		client, omit := w.clientOmittingOnce()
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		omit("subnet")
		ep, err := service.CreateEndpoint(t.Context(), w.Spec, nil)
		check(t, err)
		if err := ep.Accept(t.Context(), nil); err != nil {
			t.Error("Accept rejects the caller's own endpoint:", err)
		}
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Disconnect is still confirming that a connection is Rejected when one read misses the private endpoint
// and the context ends. No deletion was sent, so the error must not say that the endpoint is deleted.
func TestErrorAfterOneMissedReadClaimsNoDeletion(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		w.reject(w.Spec)
		time.Sleep(time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), 6*time.Second)
		defer cancel()
		time.AfterFunc(4*time.Second, func() { w.missOnce(w.Spec) })
		err := w.process().Disconnect(ctx, w.Spec, nil)
		if !errors.Is(err, context.DeadlineExceeded) || w.deletions() > 0 {
			t.Fatalf("got %v after %d deletions, want a timeout before any deletion", err, w.deletions())
		}
		wantText(t, err, "may remain in Azure")
		if strings.Contains(err.Error(), "has been deleted in Azure") {
			t.Errorf("the private endpoint remains, but the error says: %v", err)
		}
		w.wantClouds("tidb: Rejected ACTIVE")
	})
}

// Azure reports that the deletion has failed, the next read misses the private endpoint, and then Azure
// is unavailable. The error must not say that the endpoint is deleted.
func TestErrorAfterAFailedDeletionAndAMissedRead(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no luck"))
		deletion := w.on(deletes)
		client := w.process(
			deletion,
			w.on(readsEndpoint(w.Spec), deletion.hasFired).once().respond(azureNotFound),
			w.on(readsEndpoint(w.Spec), deletion.hasFired).respond(azureUnavailable),
		)
		err := client.Disconnect(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrTemporary) || len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
			t.Fatalf("got %v, want a temporary error and a remaining endpoint", err)
		}
		wantText(t, err, "may remain in Azure")
		if strings.Contains(err.Error(), "has been deleted in Azure") {
			t.Errorf("the private endpoint remains, but the error says: %v", err)
		}
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Disconnect is confirming that a connection is Rejected when somebody deletes the registration. One read
// misses the private endpoint, and the deadline passes while Disconnect waits for TiDB Cloud. No deletion
// was sent to Azure, so the error must not say that the private endpoint is deleted.
func TestErrorWhileWaitingForTiDBCloudClaimsNoDeletionInAzure(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		registration := w.connect(w.Spec).Connection
		w.reject(w.Spec)
		time.Sleep(time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		done := make(chan error, 1)
		go func() { done <- w.process().Disconnect(ctx, w.Spec, nil) }()
		time.Sleep(4 * time.Second)
		_, err := w.TiDB.BeginDeletePrivateEndpointConnection(t.Context(), registration.NodeGroup.Cluster, registration.NodeGroup.ID, registration.ID, nil)
		check(t, err)
		w.missOnce(w.Spec)
		err = <-done
		if time.Sleep(time.Hour); !errors.Is(err, context.DeadlineExceeded) || len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
			t.Fatalf("got %v, want a timeout and a remaining endpoint", err)
		}
		wantText(t, err, "may remain in Azure")
		if strings.Contains(err.Error(), "has been deleted in Azure") {
			t.Error("the private endpoint remains, but the error is:", err)
		}
		w.wantClouds("tidb: Disconnected")
	})
}

// TiDB Cloud has an outage. It fails the deletion of a rejected endpoint's registration, and then reports
// the endpoint service as not found once. The deadline passes before the next read. The error must not say
// that the registration is deleted.
func TestErrorAfterAFailedUnregistrationAndAMissedService(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		registration := w.connect(w.Spec).Connection.ID
		w.reject(w.Spec)
		time.Sleep(time.Hour)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		deletion := w.on(deletes).respond(tidbUnavailable)
		missed := w.on(readsService, deletion.hasFired).once().respond(func(r *http.Request) (*http.Response, error) {
			time.AfterFunc(2*time.Second, cancel)
			return tidbNotFound(r)
		})
		err := w.process(deletion, missed).Disconnect(ctx, w.Spec, nil)
		if !errors.Is(err, context.Canceled) || w.stateOf(registration) != "ACTIVE" {
			t.Fatalf("got %v, want an interruption and a remaining registration", err)
		}
		wantText(t, err, "may have been deleted")
		if strings.Contains(err.Error(), "has already been deleted") {
			t.Error("the registration remains, but the error is:", err)
		}
		w.wantClouds("tidb: Rejected ACTIVE")
	})
}

// TiDB Cloud is unavailable until Disconnect's deadline, and the last read of Azure misses the private
// endpoint. No deletion was sent to Azure, so the error must not say that the endpoint has been deleted.
func TestErrorDuringAnOutageAndOneMissedReadClaimsNoDeletion(t *testing.T) {
	t.Parallel()
	wantNoClaim := func(w testbed, code endpoint.Code, clouds string, err error) {
		w.t.Helper()
		wantCode(w.t, err, code)
		w.wantClouds(clouds)
		wantText(w.t, err, "may remain in Azure")
		if strings.Contains(err.Error(), "has been deleted in Azure") {
			w.t.Errorf("the private endpoint remains, but the error says: %v", err)
		}
	}
	cases := testsize.Table(t)
	addBubble(cases, "throttled before the deletion of a working endpoint", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		validation := w.on(validates).once().respond(func(r *http.Request) (*http.Response, error) {
			w.missOnce(w.Spec)
			return retryAfter(30)(r)
		})
		wantNoClaim(w, endpoint.CodeRateLimited, "tidb: Approved ACTIVE", w.process(validation, w.on(toTiDB, gets, validation.hasFired).respond(retryAfter(30))).Disconnect(ctx, w.Spec, nil))
	})
	addBubble(cases, "failing unregistration of a rejected endpoint", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.reject(w.Spec)
		time.Sleep(time.Hour)
		w.refuseUnregistrations()
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		deletion := w.on(deletes)
		missed := w.on(readsEndpoint(w.Spec), deletion.hasFired).before(func() {
			w.missOnce(w.Spec)
			time.AfterFunc(time.Second, cancel)
		})
		wantNoClaim(w, endpoint.CodeCanceled, "tidb: Rejected ACTIVE", w.process(deletion, missed).Disconnect(ctx, w.Spec, nil))
	})
	cases.Run()
}

// Unregister follows Accept while TiDB Cloud's reads lag, so its first list omits the registration. A proxy
// then responds instead of TiDB Cloud. Those responses must not confirm that there is no registration.
func TestProxyDoesNotConfirmThatARegistrationIsGone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}})
		w.createInAzure(w.Spec, w.ServiceID)
		ep := w.handle(w.Client)
		check(t, ep.Accept(t.Context(), nil))
		w.proxyAfterOneRead("tidbcloud")
		wantCode(t, ep.Unregister(t.Context(), nil), endpoint.CodeUnavailable)
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Disconnect deletes the private endpoint and may not delete the registration. One stale read still shows
// the endpoint, and a proxy then responds instead of Azure. Those responses must not confirm the stale read.
func TestProxyDoesNotConfirmThatADeletedEndpointIsReady(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, name := range []string{"WaitUntilActive", "Accept", "CreateEndpoint"} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			stale := w.rememberReady()
			client := stale.process()
			service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
			check(t, err)
			ep := w.handle(client)
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden}))
			if err := client.Disconnect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrPermission) || len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
				t.Fatalf("got %v, want a denial after the private endpoint was deleted", err)
			}
			stale.lagFor(time.Second)
			w.proxyAfterOneRead("azure")
			if name == "CreateEndpoint" {
				_, err = service.CreateEndpoint(t.Context(), w.Spec, nil)
			} else {
				err = w.call(ep, name)
			}
			wantCode(t, err, endpoint.CodeUnavailable)
			w.wantClouds("tidb: ACTIVE")
		})
	}
	cases.Run()
}

// A client has connected an endpoint, which Terraform later re-creates at the same address. When the client
// connects again, one list omits the old registration. The client remembers the first network interface, so
// it must keep the new endpoint and register it.
func TestIncompleteListDoesNotEraseTheRememberedInterface(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, omissions := range map[string]int{"complete lists": 0, "one incomplete list": 1} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, incomplete := w.Spec, w.emptyList().later()
			spec.MaxReplacements = 1
			client := w.process(incomplete)
			_, err := client.Connect(t.Context(), spec, nil)
			check(t, err)
			w.deleteInAzure(spec.EndpointID)
			theirs := w.createInAzure(spec, w.ServiceID)
			time.Sleep(time.Hour)
			incomplete.enable(omissions > 0)
			connected, err := client.Connect(t.Context(), spec, nil)
			if check(t, err); connected.Snapshot().NetworkInterfaceID != theirs.NetworkInterfaceID {
				t.Error("Connect has deleted the endpoint that Terraform had created")
			}
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// Azure wrongly reports a working endpoint as not found for 90 seconds, starting with the request to
// delete it. Azure has accepted no deletion, so Disconnect must confirm that the endpoint is gone.
func TestDeletionThatAzureRejectsAsNotFoundIsConfirmed(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		deletion := w.on(deletes)
		client := w.process(
			deletion,
			w.on(pathHas(w.Spec.EndpointID.String()), deletion.firedWithin(90*time.Second)).respond(azureError(http.StatusNotFound, "ResourceGroupNotFound")),
		)
		err := client.Disconnect(t.Context(), w.Spec, nil)
		check(t, err)
		time.Sleep(time.Hour)
		w.wantNothingLeft()
	})
}

// A Disconnect times out while TiDB Cloud deletes the registration. Another process then connects the
// endpoint again, and it is later deleted only in Azure. A second Disconnect with a short deadline gets one
// list that omits the new registration. It must not report success while that registration remains.
func TestContinuedDisconnectFindsANewRegistrationAfterOneIncompleteList(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		incomplete bool
		code       endpoint.Code
		clouds     string
	}{
		"complete lists":      {},
		"one incomplete list": {true, endpoint.CodeChangeNotApplied, "tidb: ACTIVE"},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			incomplete := w.emptyList().later()
			client := w.process(incomplete)
			within := func(d time.Duration) error {
				ctx, cancel := context.WithTimeout(t.Context(), d)
				defer cancel()
				return client.Disconnect(ctx, w.Spec, nil)
			}
			if err := within(25 * time.Second); !errors.Is(err, context.DeadlineExceeded) {
				t.Fatalf("got %v, want a timeout", err)
			}
			time.Sleep(10 * time.Minute)
			w.connect(w.Spec)
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(10 * time.Minute)
			incomplete.enable(test.incomplete)
			wantCode(t, within(3*time.Minute+50*time.Second), test.code)
			w.wantClouds(test.clouds)
		})
	}
	cases.Run()
}

// A failed update leaves a working endpoint in the provisioning state Failed. A repair might interrupt
// it, so neither CreateEndpoint nor a Connect with one incorrect list may send one.
func TestWorkingEndpointIsNotRepaired(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, call := range []string{"CreateEndpoint", "Connect"} {
		addBubble(cases, call, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no luck"))
			tagged := w.Spec
			tagged.Tags, tagged.UpdateTags = map[string]string{"team": "orders"}, true
			if _, err := w.process().Connect(t.Context(), tagged, nil); w.Simulator.Snapshot().PrivateEndpoints[0].ProvisioningState != "Failed" {
				t.Fatal("the update did not fail:", err)
			}
			client, before := w.process(w.emptyList().enable(call == "Connect")), len(w.Simulator.Journal())
			service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
			check(t, err)
			if call == "Connect" {
				_, err = client.Connect(t.Context(), w.Spec, nil)
			} else {
				_, err = service.CreateEndpoint(t.Context(), w.Spec, nil)
			}
			check(t, err)
			for _, entry := range w.Simulator.Journal()[before:] {
				if entry.Method == http.MethodPut {
					t.Error("the working endpoint was repaired")
				}
			}
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// One wrong response must not hide the endpoint through which an old host name works, or is about to work.
func TestAuditSparesAHostNameAfterOneWrongResponse(t *testing.T) {
	t.Parallel()
	const connection = "manualPrivateLinkServiceConnections"
	wrongService := func(w testbed, _ endpoint.Spec) []*fault {
		return []*fault{w.wrongServiceID(w.ServiceID.String() + "-other")}
	}
	incompleteRead := func(w testbed, spec endpoint.Spec) []*fault {
		return []*fault{w.on(readsEndpoint(spec)).once().omit(connection)}
	}
	cases := testsize.Table(t)
	for name, test := range map[string]hostNameTest{
		"wrong service ID": {before: connectAndWait, faults: wrongService, findings: "renamed: NoPrivateEndpoint; renamed: NotRegistered; tidb: NoPrivateEndpoint"},
		"wrong service ID, not accepted yet": {
			before: createAndWait, faults: wrongService, after: connectAndWait,
			findings: "renamed: NotRegistered; tidb: NoPrivateEndpoint",
		},
		"read without the connection": {
			before: registerWrongAddressAndWait, faults: incompleteRead,
			findings: "renamed: WrongAddress; tidb: NoPrivateEndpoint",
		},
		"read without the connection, alias": {
			before: createByAlias, faults: incompleteRead, after: connectAndWait,
			findings: "tidb: NoPrivateEndpoint",
		},
		"first Azure list without the connection": {
			before: createAndWait, after: connectAndWait,
			faults: func(w testbed, _ endpoint.Spec) []*fault {
				return []*fault{w.on(listsEndpoints).once().omit(connection)}
			},
			findings: "tidb: NoPrivateEndpoint",
		},
		"empty second Azure list": {
			before: registerWrongAddress, after: func(testbed, endpoint.Spec) { time.Sleep(time.Hour) },
			faults: func(w testbed, _ endpoint.Spec) []*fault {
				return []*fault{w.on(listsEndpoints, startingIn(time.Minute)).once().respond(noEndpoints)}
			},
			findings: "tidb: NoPrivateEndpoint",
		},
	} {
		addBubble(cases, name, test.run)
	}
	cases.Run()
}

// A new endpoint is disconnected just after its acceptance, while TiDB Cloud's reads lag by 90 seconds. The last
// reads of the confirmation wrongly get a 404. They list nothing, so they do not confirm that there is no registration.
func TestNotFoundDoesNotConfirmThatARegistrationIsGone(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for resource, duration := range map[string]time.Duration{"privateLinkService": 0, "privateEndpointConnections": 40 * time.Second} {
		addBubble(cases, resource, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 90 * time.Second, Steady: true}})
			w.register(w.Spec, w.createInAzure(w.Spec, w.ServiceID).PrivateIPAddress)
			done := make(chan error, 1)
			go func() { done <- w.Client.Disconnect(t.Context(), w.Spec, nil) }()
			time.Sleep(100 * time.Second)
			check(t, w.Simulator.InjectFault(simulator.Fault{
				Cloud: "tidbcloud", Method: http.MethodGet, Path: resource, For: duration,
				Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "49900004",
			}))
			check(t, <-done)
			w.wantNothingLeft()
		})
	}
	cases.Run()
}

func TestDisconnectDoesNotTakeAProxyForADeletedCluster(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.leaveRegistration()
		client := w.process(w.on(aboutRegistrations).respond(proxyNotFound))
		wantCode(t, client.Disconnect(t.Context(), w.Spec, nil), endpoint.CodeUnavailable)
		w.wantOnlyARegistration()
	})
}

func TestFinalizerPostponesARateLimitedSecondReadOfARejectedID(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		id := w.connect(w.Spec).Connection.ID
		rejected := w.on(reads(id), w.whileState(id, "")).respond(fixture.Respond(http.StatusBadRequest, `{"code":49900001,"message":"invalid ID"}`))
		limited := w.on(reads(id), rejected.hasFired).once().respond(keyLimitReached)
		o, client := w.newObject(), w.process(limited, rejected)
		for result := o.callOnce(finalizerCall, client); result.Action != endpoint.ActionNone; result = o.callOnce(finalizerCall, client) {
			time.Sleep(result.After)
		}
		w.wantNothingLeft()
	})
}

func TestProxyPageWithStatus200LeavesNoHalfConnection(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		connected := w.connect(w.Spec)
		client := w.process(w.on(toTiDB, not(gets)).respond(fixture.Respond(http.StatusOK, "<html>Blocked by policy</html>")))
		wantCode(t, client.Disconnect(t.Context(), w.Spec, nil), endpoint.CodeUnavailable)
		w.wantWorking(connected)
	})
}

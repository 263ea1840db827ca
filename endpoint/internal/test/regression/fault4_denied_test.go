package regression

import (
	"context"
	"encoding/json"
	"errors"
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

// Azure's lists leave out what the caller may not read, with status 200. An
// endpoint that is not listed, and whose own read is denied, is not known to be missing.
func TestAuditOfWhatAListHides(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		narrow := w.process(w.unreadable(w.Spec)...)
		w.connect(w.Spec)
		w.addOrphan(w.Spec)

		audit, err := narrow.Audit(t.Context(), endpoint.AuditScope{SubscriptionIDs: []string{w.Spec.SubnetID.SubscriptionID}, ClusterIDs: []string{w.Spec.NodeGroup.Cluster}}, nil)
		wantCode(t, err, endpoint.CodePermissionDenied)
		wantFindings(t, audit, "orphan: NoPrivateEndpoint")
	})
}

// A lock stops a removal, and the process is restarted. Later, a lost step retries the removal and
// deletes the private endpoint. After one step with Resumed, Release must not drop the member on the
// strength of its outdated error.
func TestReleaseAfterARestartAndALostRetry(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, restart := range map[string]bool{"same process": false, "restart after Remove": true} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			lock, err := w.Simulator.AddLock(w.Spec.EndpointID.String(), "CanNotDelete")
			check(t, err)
			fleet.Remove(w.Spec.EndpointID)
			if restart {
				reload(t, fleet)
				w.resume(fleet)
			}
			finishSaved(t, w.Client, fleet)
			check(t, w.Simulator.RemoveLock(lock))
			time.Sleep(time.Hour)
			saved, err := json.Marshal(fleet)
			check(t, err)
			_, err = w.process().StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: time.Hour})
			check(t, err)
			check(t, json.Unmarshal(saved, fleet))
			if time.Sleep(time.Minute); restart {
				time.Sleep(4 * time.Minute)
			}
			w.wantOnlyARegistration()
			w.resume(fleet)
			wantReleaseIgnored(t, fleet, w.Spec.EndpointID)
			finishSaved(t, w.Client, fleet)
			w.wantConnected(fleet, false)
		})
	}
	cases.Run()
}

// A cluster is paused after its member was connected, and the
// connection is rejected. Connect deletes nothing that the cluster could not take again. A fleet that
// checks again must behave as Connect does.
func TestFleetReplacesNothingOfAPausedCluster(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.Spec.MaxReplacements = 1
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		_, err := w.TiDB.BeginPauseCluster(t.Context(), w.Spec.NodeGroup.Cluster, nil)
		check(t, err)
		w.reject(w.Spec)
		time.Sleep(24 * time.Hour)
		_, err = w.process().Connect(t.Context(), w.Spec, nil)
		wantCode(t, err, endpoint.CodeClusterPaused)
		if w.deletions() > 0 {
			t.Fatalf("Connect has sent %d deletions and gives %v", w.deletions(), err)
		}
		fleet.LookNow()
		finishSaved(t, w.Client, fleet)
		if n := w.deletions(); n > 0 {
			t.Errorf("the fleet has sent %d deletions, and then says: %v", n, fleet.Members()[0].Err)
		}
		wantMembers(t, fleet, "tidb: ClusterPaused")
		w.wantClouds("tidb: Rejected ACTIVE")
	})
}

// A fleet has had a member, and continues with a key that may only read.
// A new member of the same node group is refused before anything is created, however the group is spelled.
func TestFleetChecksTheRoleOfANewKey(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet, second := fleetOf(t, w.Spec), w.Spec
		finishSaved(t, w.Client, fleet)
		second.EndpointID.Name, second.NodeGroup.ID = "second", ""
		check(t, fleet.Set(second))
		finishSaved(t, w.client(w.Simulator.AddAPIKey(simulator.RoleOrganizationMember)), fleet)
		if len(w.Simulator.Snapshot().PrivateEndpoints) > 1 {
			t.Error("the fleet has created a private endpoint that its key may not register: it has kept the answer for another key")
		}
		wantMembers(t, fleet, "second: PermissionDenied; tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// The cluster of an Endpoint is deleted. Delete must skip the side that is gone and remove the private
// endpoint. An ErrNotFound looks as if nothing were left.
func TestDeleteAfterTheClusterWasDeleted(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		_, err = w.TiDB.BeginDeleteCluster(t.Context(), w.Spec.NodeGroup.Cluster, nil)
		check(t, err)
		time.Sleep(time.Hour)
		err = ep.Delete(t.Context(), nil)
		check(t, err)
		w.wantNothingLeft()
	})
}

// The API key loses its role just after Disconnect has deleted the private endpoint. The caller tries
// again while Azure's reads lag. The second error must not say that the connection still works.
func TestRepeatedDisconnectDoesNotCallADeletedEndpointWorking(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		time.Sleep(time.Hour)
		deletion, stale := w.on(toAzure, deletes), w.rememberReady().serve(toAzure).later()
		client := w.process(deletion, stale, w.on(toTiDB, not(gets), deletion.hasFired).respond(tidbDenied))
		start := time.Now()
		if err := client.Disconnect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrPermission) || len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
			t.Fatal("the first call did not stop halfway:", err)
		}
		stale.enableFor(90*time.Second - time.Since(start))
		err := client.Disconnect(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrPermission) {
			t.Fatal("the second call was not denied:", err)
		}
		wantText(t, err, "has been deleted in Azure")
		if strings.Contains(err.Error(), "still works") {
			t.Error("the client has deleted the private endpoint, but says:", err)
		}
		w.wantClouds("tidb: ACTIVE")
	})
}

// A cluster was deleted, and Azure has an outage from the moment that Disconnect tries to delete the
// cluster's endpoint. The error must not say that the private endpoint has been deleted.
func TestErrorOfADeletedClustersRemovalDuringAnOutage(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, status := range map[string]int{"outage": http.StatusServiceUnavailable, "throttling": http.StatusTooManyRequests} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			_, err := w.TiDB.BeginDeleteCluster(t.Context(), w.Spec.NodeGroup.Cluster, nil)
			check(t, err)
			time.Sleep(time.Hour)

			deletion := w.on(deletes)
			err = w.process(deletion, w.on(toAzure, deletion.hasFired).respond(azureError(status, "ServerBusy"))).Disconnect(t.Context(), w.Spec, nil)
			if !errors.Is(err, endpoint.ErrTemporary) || len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
				t.Fatal("the deletion did not fail as planned:", err)
			}
			wantText(t, err, "may remain in Azure")
			if strings.Contains(err.Error(), "the private endpoint has been deleted") {
				t.Error("the private endpoint remains, but the error is:", err)
			}
			w.wantClouds("tidb: Disconnected")
		})
	}
	cases.Run()
}

// One cloud starts to deny every request after the first deletion. In either order of deletion, the
// error says which side remains.
func TestErrorSaysWhichSideRemains(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, test := range []struct {
		name         string
		dead         bool // the registration is deleted first
		denied, want string
	}{
		{"working, TiDB Cloud denies", false, "/v1beta1/", "TiDB Cloud still has its registration"},
		{"working, Azure denies", false, "/subscriptions/", "TiDB Cloud still has its registration"},
		{"dead, TiDB Cloud denies", true, "/v1beta1/", "the private endpoint remains in Azure"},
		{"dead, Azure denies", true, "/subscriptions/", "the private endpoint remains in Azure"},
	} {
		for name, remove := range removers() {
			addBubble(cases, test.name+"/"+name, func(t *testing.T) {
				w := newTestbed(t, simulator.Options{})
				fleet := fleetOf(t, w.Spec)
				finish(t, w.Client, fleet)
				if test.dead {
					w.reject(w.Spec)
				}
				deletion := w.on(deletes).after(func() {})
				denied := fixture.Respond(http.StatusForbidden, `{"code":7,"error":{"code":"AuthorizationFailed","message":"denied"}}`)
				client := w.process(w.on(pathHas(test.denied), deletion.hasFired).respond(denied), deletion)
				err := remove(t, client, fleet)
				wantCode(t, err, endpoint.CodePermissionDenied)
				wantText(t, err, test.want)
			})
		}
	}
	cases.Run()
}

// Nothing is deleted until TiDB Cloud has confirmed the API key's role, whatever it responds instead.
func TestRoleCheckFailsClosed(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for status, code := range map[int]endpoint.Code{
		0:                              endpoint.CodeUnavailable,
		http.StatusUnauthorized:        endpoint.CodeAuthenticationFailed,
		http.StatusNotFound:            endpoint.CodeUnavailable,
		http.StatusInternalServerError: endpoint.CodeUnavailable,
		http.StatusNotImplemented:      endpoint.CodeRequestRejected,
		http.StatusServiceUnavailable:  endpoint.CodeUnavailable,
	} {
		for name, remove := range removers() {
			addBubble(cases, http.StatusText(status)+"/"+name, func(t *testing.T) {
				w := newTestbed(t, simulator.Options{})
				fleet := fleetOf(t, w.Spec)
				finish(t, w.Client, fleet)
				response := fixture.Respond(status, `{}`)
				if status == 0 {
					response = connectionReset
				}
				client := w.process(w.on(validates).respond(response))
				wantCode(t, remove(t, client, fleet), code)
				w.wantDeletions(0)
			})
		}
	}
	cases.Run()
}

// An endpoint was accepted a moment ago, and TiDB Cloud's list does not show that yet. A Disconnect
// with a read-only API key must delete nothing, because it cannot delete the registration.
func TestReadOnlyKeyDeletesNothingWhileTheListLags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 30 * time.Second, Steady: true}})
		reader := w.client(w.Simulator.AddAPIKey(simulator.RoleProjectViewer, w.Simulator.Account().ProjectID))
		w.createInAzure(w.Spec, w.ServiceID)
		check(t, w.handle(w.Client).Accept(t.Context(), nil))
		err := reader.Disconnect(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrPermission) {
			t.Fatal("Disconnect returns", err)
		}
		w.wantDeletions(0)
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Connect starts with a read-only API key while a cloud is still deleting an earlier endpoint. As at any
// other time, it must check the key before it creates a private endpoint that it cannot register.
func TestReadOnlyKeyCreatesNothingAfterWaitingForADeletion(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, prepare := range map[string]func(testbed){
		"nothing is being deleted": func(testbed) {},
		"TiDB Cloud is deleting the registration": func(w testbed) {
			old := w.connect(w.Spec).Connection
			w.deleteInAzure(w.Spec.EndpointID)
			_, err := w.TiDB.BeginDeletePrivateEndpointConnection(w.t.Context(), old.NodeGroup.Cluster, old.NodeGroup.ID, old.ID, nil)
			check(w.t, err)
		},
		"Azure is deleting the private endpoint": func(w testbed) {
			w.connect(w.Spec)
			w.unregister()
			_, err := w.Azure.BeginDeletePrivateEndpoint(w.t.Context(), w.Spec.EndpointID, nil)
			check(w.t, err)
		},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			prepare(w)
			_, err := w.client(w.Simulator.AddAPIKey(simulator.RoleProjectViewer, w.Simulator.Account().ProjectID)).Connect(t.Context(), w.Spec, nil)
			if !errors.Is(err, endpoint.ErrPermission) {
				t.Fatalf("got %v, want ErrPermission", err)
			}
			w.wantNothingLeft()
		})
	}
	cases.Run()
}

// Disconnect deletes the registration of a rejected endpoint. The response is lost, the retry gets 403,
// and reads lag by 110 seconds. The error must not claim that nothing was deleted.
func TestErrorAfterALostUnregistrationWhoseRetryIsDenied(t *testing.T) {
	t.Parallel()
	withTestbed(t, laggingBy(110*time.Second), func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		w.reject(w.Spec)
		time.Sleep(time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), 210*time.Second)
		defer cancel()
		err := w.losingUnregistrationSlowly().Disconnect(ctx, w.Spec, nil)
		wantCode(t, err, endpoint.CodePermissionDenied)
		if w.deletions() != 1 {
			t.Fatal("Disconnect was not interrupted after its first deletion:", err)
		}
		wantText(t, err, "unknown whether TiDB Cloud has deleted")
		if strings.Contains(err.Error(), "nothing was deleted") {
			t.Error("only the private endpoint remains, and the error is:", err)
		}
		w.wantClouds("tidb: Disconnected")
	})
}

// The API key may only read, so a removal must not delete Azure's
// side alone. TiDB Cloud fails once, just when it is asked about the key's role.
func TestFleetWithAReadersKeyCutsNothing(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		specs, ids := several(w.Spec, 20)
		fleet := fleetOf(t, specs...)
		finishSaved(t, w.Client, fleet)
		reader := w.client(w.Simulator.AddAPIKey(simulator.RoleProjectViewer, w.Simulator.Account().ProjectID))
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Method: http.MethodPost, Path: "privateEndpointConnections", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable,
		}))
		fleet.Remove(ids...)
		finishSaved(t, reader, fleet)
		for _, id := range ids {
			member, _ := fleet.Member(id)
			wantCode(t, member.Err, endpoint.CodePermissionDenied)
		}
		w.wantDeletions(0)
	})
}

// The API key loses sight of a cluster after the client has read its endpoint service. The endpoint still
// works, so it must not be deleted, and the removal must not succeed while the registration remains.
func TestRemovalKeepsAWorkingEndpointOfAClusterThatBecomesInvisible(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, name := range []string{"Delete", "Disconnect"} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
			check(t, err)
			seen := ep.Snapshot()
			time.Sleep(time.Hour)
			if name == "Delete" {
				w.hideCluster()
				err = ep.Delete(t.Context(), nil)
			} else {
				err = w.process(w.on(readsEndpoint(w.Spec)).once().before(w.hideCluster)).Disconnect(t.Context(), w.Spec, nil)
			}
			wantCode(t, err, endpoint.CodeMismatch)
			time.Sleep(time.Hour)
			w.wantWorking(seen)
		})
	}
	cases.Run()
}

// Azure fails the first deletion of a removal, which then continues with the API key of another
// organization. That key cannot see the cluster, so the working endpoint is kept and the removal fails.
func TestResumedRemovalKeepsAWorkingEndpointOfAHiddenCluster(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	addBubble(cases, "ReconcileDisconnect", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		state := w.reconciled(w.Spec, "")
		seen := w.connect(w.Spec)
		w.refuseOneDeletion()
		result, err := w.process().ReconcileDisconnect(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: state})
		check(t, err)
		client := w.inAnotherOrganization()
		for i := 0; i < 100 && err == nil && result.Action != endpoint.ActionNone; i++ {
			time.Sleep(result.After)
			result, err = client.ReconcileDisconnect(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: result.State})
		}
		wantCode(t, err, endpoint.CodeMismatch)
		w.wantWorking(seen)
	})
	addBubble(cases, "Fleet", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		seen := w.connect(w.Spec)
		w.refuseOneDeletion()
		fleet.Remove(w.Spec.ID())
		time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		finishSaved(t, w.inAnotherOrganization(), fleet)
		w.wantWorking(seen)
		wantMembers(t, fleet, "tidb: removing Mismatch")
	})
	cases.Run()
}

// An endpoint is accepted and rejected at once, and TiDB Cloud does not list it yet. A read-only API key
// cannot delete the registration, so Disconnect must not delete the private endpoint either.
func TestReadOnlyKeyKeepsARejectedEndpointWhileTheListLags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 30 * time.Second, Steady: true}})
		reader := w.client(w.Simulator.AddAPIKey(simulator.RoleProjectViewer, w.Simulator.Account().ProjectID))
		w.connectByHand(w.Spec)
		w.reject(w.Spec)
		err := reader.Disconnect(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrPermission) {
			t.Fatal("Disconnect returns", err)
		}
		w.wantDeletions(0)
		w.wantClouds("tidb: Rejected FAILED")
	})
}

// A cluster is deleted, and its dead endpoint is removed from the
// fleet. Azure asks once to wait for 17 seconds. A removal must skip what is gone, even the cluster.
func TestThrottledRemovalOfADeletedCluster(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finish(t, w.Client, fleet)
		_, err := w.TiDB.BeginDeleteCluster(t.Context(), w.Spec.NodeGroup.Cluster, nil)
		check(t, err)
		time.Sleep(time.Hour)
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Method: http.MethodDelete, Path: "privateEndpoints/*", Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, Code: "TooManyRequests", RetryAfter: 17 * time.Second,
		}))
		fleet.Remove(w.Spec.EndpointID)
		finish(t, w.Client, fleet)
		wantNoMembers(t, fleet)
		w.wantNothingLeft()
	})
}

// Each member of a paused cluster needs most of the five requests that the reserve leaves.
func TestMembersDoNotStarveEachOtherOfRequests(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		specs, _ := several(w.Spec, 3)
		for i := range specs {
			other, ids := w.another(simulator.Cluster{})
			specs[i].NodeGroup = other.NodeGroup
			_, err := w.TiDB.BeginPauseCluster(t.Context(), ids.ClusterID, nil)
			check(t, err)
		}
		time.Sleep(time.Hour)
		client := w.process(w.on().respond(delayed(300*time.Millisecond, w.Simulator.Do)))
		fleet := fleetOf(t, specs...)
		for end := time.Now().Add(2 * time.Hour); time.Now().Before(end); {
			step, err := client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{Reserve: 95})
			if check(t, err); step.Failed == len(specs) {
				wantMembers(t, fleet, "pe-0: ClusterPaused; pe-1: ClusterPaused; pe-2: ClusterPaused")
				return
			}
			time.Sleep(max(time.Until(step.Next), time.Second))
		}
		t.Errorf("the members have no result after two hours: %+v", fleet.Members())
	})
}

// The final warning names every private endpoint that Azure denied access to.
func TestFinalizerWarnsAboutEachDeniedEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		specs, _ := several(w.Spec, 2)
		state := ""
		for _, spec := range specs {
			state = w.reconciled(spec, state)
		}
		_, err := w.TiDB.BeginDeleteCluster(t.Context(), w.Spec.NodeGroup.Cluster, nil)
		check(t, err)
		time.Sleep(time.Hour)
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Code: "AuthorizationFailed", Times: -1}))
		result, err := w.finalized(specs[1], state)
		check(t, err)
		wantWarning(t, result, "Azure denies access")
		for _, pe := range w.Simulator.Snapshot().PrivateEndpoints {
			if !strings.Contains(result.Message, pe.ID) {
				t.Errorf("%s remains, but the result says only %q", pe.ID, result.Message)
			}
		}
		check(t, err)
		w.wantClouds("pe-0: Disconnected; pe-1: Disconnected")
	})
}

// Audit may not read the endpoint that has the IP address, so it cannot rule out that the old host name works.
func TestAuditSparesAHostNameOfAnUnreadableEndpoint(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]hostNameTest{
		"connected":        {before: connectAndWait, code: endpoint.CodePermissionDenied, findings: "tidb: NoPrivateEndpoint"},
		"not accepted yet": {before: createAndWait, after: connectAndWait, findings: "tidb: NoPrivateEndpoint"},
	} {
		test.otherResourceGroup, test.faults = true, testbed.unreadable
		addBubble(cases, name, test.run)
	}
	cases.Run()
}

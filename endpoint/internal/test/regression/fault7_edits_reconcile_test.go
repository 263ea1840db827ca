package regression

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The spec gets another IP address before the endpoint is registered, and one read does not find the
// new network interface yet. The removal still deletes the endpoint.
func TestRemovalAfterAnAddressChangeAndAnUnreadInterface(t *testing.T) {
	t.Parallel()
	hide := func(w testbed) {
		check(w.t, w.Simulator.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: "/subscriptions/*/resourceGroups/*/providers/Microsoft.Network/networkInterfaces/*",
			Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceNotFound",
		}))
	}
	cases := testsize.Table(t)
	addBubble(cases, "Reconcile", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		var result endpoint.Reconciliation
		var err error
		for result.Action != endpoint.ActionCreateEndpoint {
			result, err = w.process().Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: result.State})
			check(t, err)
			time.Sleep(result.After)
		}
		spec.PrivateIPAddress = "10.0.0.99"
		hide(w)
		for err == nil && result.Action != endpoint.ActionNone {
			result, err = w.process().Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: result.State})
			time.Sleep(result.After)
		}
		wantCode(t, err, endpoint.CodeMismatch)
		w.finalize(spec, result.State)
		w.wantNothingLeft()
	})
	addBubble(cases, "fleet", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec, fleet := w.Spec, fleetOf(t, w.Spec)
		w.stepUntilCreating(fleet)
		spec.PrivateIPAddress = "10.0.0.99"
		check(t, fleet.Set(spec))
		hide(w)
		finish(t, w.Client, fleet)
		fleet.Remove(spec.ID())
		finish(t, w.Client, fleet)
		w.wantNothingLeft()
		wantNoMembers(t, fleet)
	})
	cases.Run()
}

// A cleanup record survives a creation whose response is lost.
func TestCleanupRecordDoesNotHideANewEndpoint(t *testing.T) {
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		state := w.reconciled(w.Spec, "")
		w.deleteInAzure(w.Spec.EndpointID)
		other, _ := w.another(simulator.Cluster{})
		w.connect(other)
		_, state = w.callUntil((*endpoint.Client).ReconcileDisconnect, w.Spec, state, endpoint.ActionUnregister)
		check(t, w.process().Disconnect(t.Context(), other, nil))
		time.Sleep(time.Hour)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, Steady: true}))
		check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindLoseReply}))
		result, err := w.process().Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: state})
		check(t, err)
		renamed := withAnotherName(w.Spec)
		w.finalizeWithWarning(renamed, w.reconciled(renamed, result.State), warnRecreated)
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}

// Only a registration is left. A removal with the wrong cluster finds nothing, so the caller corrects
// the cluster and calls again with the stored state. The registration is deleted.
func TestFinalizerWithACorrectedClusterDeletesTheRegistration(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		wrong, _ := w.another(simulator.Cluster{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		_, state := w.callUntil((*endpoint.Client).ReconcileDisconnect, wrong, "", endpoint.ActionNone)
		w.finalize(w.Spec, state)
		w.wantNothingLeft()
	})
}

// The finalizer has deleted the private endpoint when the spec's subnet changes and TiDB Cloud has an
// outage. The error names the registration that remains, as it does without the change.
func TestFinalizerErrorNamesTheRegistrationAfterASpecChange(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, edited := range []bool{false, true} {
		addBubble(cases, fmt.Sprint("edited ", edited), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, state := w.Spec, w.reconciled(w.Spec, "")
			registration := w.Simulator.Snapshot().Connections[0].ID
			_, state = w.callUntil((*endpoint.Client).ReconcileDisconnect, spec, state, endpoint.ActionDeleteEndpoint)
			time.Sleep(time.Minute)
			if edited {
				spec.SubnetID.Name = "other"
			}
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: -1}))
			_, err := w.finalized(spec, state)
			wantCode(t, err, endpoint.CodeUnavailable)
			wantText(t, err, "registration "+registration)
			w.wantClouds("tidb: ACTIVE")
		})
	}
	cases.Run()
}

// Only a registration is left. The caller reconciles with the wrong cluster, which creates an endpoint,
// and removes that endpoint. The caller then corrects the cluster and calls again with the stored state.
// The registration is deleted, as it is if the state records no endpoint.
func TestFinalizerWithACorrectedClusterAfterARecordedEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		wrong, _ := w.another(simulator.Cluster{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		_, state := w.callUntil((*endpoint.Client).ReconcileDisconnect, wrong, w.reconciled(wrong, ""), endpoint.ActionNone)
		w.finalize(w.Spec, state)
		w.wantNothingLeft()
	})
}

// A finalizer deletes a recorded endpoint and skips the spec's endpoint, because the spec has no cluster.
// Only a registration is left of that endpoint. A call with the corrected spec must delete it.
func TestFinalizerDeletesTheRegistrationOnceTheSpecHasACluster(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		state, renamed := w.reconciled(w.Spec, ""), withAnotherName(w.Spec)
		w.connect(renamed)
		w.deleteInAzure(renamed.EndpointID)
		time.Sleep(time.Hour)
		incomplete := renamed
		incomplete.NodeGroup = endpoint.NodeGroupID{}
		result, err := w.finalized(incomplete, state)
		check(t, err)
		wantWarning(t, result, warnNoCluster)
		w.finalize(renamed, result.State)
		w.wantNothingLeft()
	})
}

// The result of a re-creation in another subnet is lost. A stored result of the finalizer then shows the
// new endpoint, which the spec describes. If the spec becomes invalid, the finalizer must still delete
// that endpoint.
func TestFinalizerRecordsTheSpecsEndpointWhileItChecksAnOlderRecord(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		edited := w.Spec
		edited.SubnetID = w.secondSubnet()
		state := w.recreatedWithALostResult(edited)
		result, err := w.process().ReconcileDisconnect(t.Context(), edited, &endpoint.ReconcileOptions{State: state})
		if check(t, err); !endpoint.Judge(edited, result.Service, result.Endpoint).Described {
			t.Fatal("the result does not show the new endpoint")
		}
		time.Sleep(result.After)
		w.finalize(endpoint.Spec{}, result.State)
		w.wantNothingLeft()
	})
}

// The response to a creation is lost, and the subnet changes. Stale reads cause a second creation, which
// fails slowly, so the read after it shows the first endpoint. The record of that endpoint survives.
func TestSlowFailedCreationKeepsTheRecordOfTheFirst(t *testing.T) {
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		spec := w.Spec
		spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		time.Sleep(time.Hour)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, Steady: true}))
		check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindLoseReply}))
		result, err := w.process().Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{})
		check(t, err)
		time.Sleep(result.After)
		slow := w.process(w.on(puts).respond(delayed(30*time.Second, azureTimeout)))
		result, err = slow.Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: result.State})
		check(t, err)
		state := w.callUntilError((*endpoint.Client).Reconcile, spec, result.State, endpoint.CodeMismatch) // ErrMismatch, so the user picks a new name
		spec.EndpointID.Name = "renamed"
		w.finalize(spec, w.reconciled(spec, state))
		w.wantNothingLeft()
	})
}

// The finalizer has deleted the spec's private endpoint, which Connect made, when the spec is renamed.
func TestRenameDuringTheFinalizerLeavesNoHalf(t *testing.T) {
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(w.Spec)
		_, state := w.callUntil((*endpoint.Client).ReconcileDisconnect, w.Spec, "", endpoint.ActionDeleteEndpoint)
		renamed := w.Spec
		renamed.EndpointID.Name = "renamed"
		w.finalize(renamed, state)
		w.wantNothingLeft()
	})
}

// Reconcile has replaced its endpoint, and one stale read shows the predecessor. The object then moves
// to a new name and cluster, and the first cluster is deleted. Every result is stored.
func TestFinalizerAfterAStaleReadOfThePredecessor(t *testing.T) {
	cases := testsize.Table(t)
	for _, stale := range []bool{false, true} {
		addBubble(cases, fmt.Sprint("stale ", stale), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			moved, _ := w.another(simulator.Cluster{})
			moved.EndpointID.Name = "moved"
			spec := w.Spec
			spec.MaxReplacements = 1
			state := w.reconciled(spec, "")
			w.reject(spec)
			old := w.newReplica()
			replay := old.serve(readsEndpoint(spec)).later()
			client := w.process(replay, old.record())
			result, err := endpoint.Reconciliation{State: state}, error(nil)
			check(t, err)
			for ; result.Action != endpoint.ActionCreateEndpoint; time.Sleep(result.After) {
				result, err = client.Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: result.State})
				check(t, err)
			}
			replay.enable(stale) // about 20 seconds old
			result, err = client.Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: result.State})
			check(t, err)
			state = w.reconciled(moved, result.State)
			_, err = w.TiDB.BeginDeleteCluster(t.Context(), spec.NodeGroup.Cluster, nil)
			check(t, err)
			time.Sleep(time.Hour)
			w.finalize(moved, state)
			w.wantNothingLeft()
		})
	}
	cases.Run()
}

// The result of the call that creates an endpoint is lost. The finalizer reads the endpoint, and its
// stored result shows it, but Azure rejects the deletion. The spec then gets another name. The finalizer
// still deletes the first endpoint.
func TestFinalizerRemembersAnEndpointThatItCouldNotDelete(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, refusal := range map[string]struct {
		status int
		code   string
		want   error
	}{
		"locked":       {http.StatusConflict, "ScopeLocked", endpoint.ErrLocked},
		"throttled":    {http.StatusTooManyRequests, "TooManyRequests", nil},
		"server error": {http.StatusServiceUnavailable, "", nil},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			state := w.loseCreation(w.Spec, "")
			time.Sleep(time.Hour)
			check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: refusal.status, Code: refusal.code}))
			refused, err := w.process().ReconcileDisconnect(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: state})
			if !errors.Is(err, refusal.want) {
				t.Fatalf("the error is %v, want %v", err, refusal.want)
			}
			if !endpoint.Judge(w.Spec, refused.Service, refused.Endpoint).Described {
				t.Fatal("the result does not show the endpoint")
			}
			time.Sleep(time.Hour)
			w.finalize(withAnotherName(w.Spec), refused.State)
			w.wantNothingLeft()
		})
	}
	cases.Run()
}

// The response to a creation is lost, and so is the result of the call that registers the endpoint.
// Somebody deletes the private endpoint. A stored result then shows the registration, and the spec
// moves to another cluster. The finalizer must delete that registration.
func TestFinalizerDeletesARegistrationThatAStoredResultShowed(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		moved, _ := w.another(simulator.Cluster{})
		w.activeService(w.Spec)
		state := w.stateAfterOneCall(w.clientWithLostCreations(), w.Spec, "")
		time.Sleep(time.Minute)
		w.stateAfterOneCall(w.process(), w.Spec, state)
		if w.registrations() != 1 {
			t.Fatal("the lost call has not registered the endpoint")
		}
		time.Sleep(10 * time.Minute)
		w.deleteInAzure(w.Spec.EndpointID)
		state = w.callUntilError((*endpoint.Client).Reconcile, w.Spec, state, endpoint.CodeUnusable)

		w.finalize(moved, w.reconciled(moved, state))
		w.wantNothingLeft()
	})
}

// The spec loses its cluster before the object is deleted. The finalizer deletes the recorded endpoint,
// so its result does not say that this private endpoint was not checked.
func TestFinalizerDoesNotCallADeletedEndpointUnchecked(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec, state := w.Spec, w.reconciled(w.Spec, "")
		spec.NodeGroup = endpoint.NodeGroupID{}
		result, err := w.finalized(spec, state)
		check(t, err)
		wantWarning(t, result, warnNoCluster)
		w.wantNothingLeft()
		if strings.Contains(result.Message, "private endpoint "+spec.ID().String()+" was not checked") || !strings.Contains(result.Message, "the recorded endpoints were deleted") {
			t.Errorf("the endpoint was deleted, but the result says: %s", result.Message)
		}
	})
}

// The response to the creation is lost, and the stored state records that creation. The result of the
// acceptance is not stored. Somebody deletes the private endpoint, and the spec moves to another cluster, with a
// subnet that is mistyped at first. The finalizer deletes the registration at the first cluster.
func TestFinalizerRemembersTheNodeGroupOfACreationThatExpiredElsewhere(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		moved, _ := w.another(simulator.Cluster{})
		w.activeService(w.Spec)
		w.activeService(moved)
		state := w.stateAfterOneCall(w.clientWithLostCreations(), w.Spec, "")
		time.Sleep(time.Minute)
		w.callUntil((*endpoint.Client).Reconcile, w.Spec, state, endpoint.ActionAccept) // not stored
		time.Sleep(10 * time.Minute)
		w.deleteInAzure(w.Spec.EndpointID)
		mistyped := moved
		mistyped.SubnetID.Name = "missing"
		for range 2 {
			state = w.callUntilError((*endpoint.Client).Reconcile, mistyped, state, endpoint.CodeNotFound)
			time.Sleep(5 * time.Minute)
		}
		w.finalize(moved, w.reconciled(moved, state))
		w.wantNothingLeft()
	})
}

// The endpoint is deleted, and the spec moves to another subnet. The response to the creation is lost.
// The edit is undone, and one stale read shows the deleted endpoint. The object is then renamed. The
// finalizer deletes the endpoint in the second subnet.
func TestStaleReadOfAPredecessorKeepsTheRecordOfALostCreation(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, stale := range []bool{false, true} {
		addBubble(cases, fmt.Sprint("stale ", stale), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			state, moved := w.reconciled(w.Spec, ""), w.Spec
			moved.SubnetID, moved.EndpointID = w.secondSubnet(), w.Spec.ID()
			lagging := w.rememberReady()
			check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
			state = w.stateAfterOneCall(w.clientWithLostCreations(), moved, state)
			if stale {
				lagging.lagFor(time.Second)
			}
			state = w.stateAfterOneCall(lagging.process(), w.Spec, state)
			time.Sleep(time.Minute)
			state = w.callUntilError((*endpoint.Client).Reconcile, w.Spec, state, endpoint.CodeMismatch)
			renamed := withAnotherName(w.Spec)
			w.finalize(renamed, w.reconciled(renamed, state))
			w.wantNothingLeft()
		})
	}
	cases.Run()
}

// The endpoint has a custom interface name. It is deleted, and Reconcile creates it in another subnet.
// The edit is undone, and one stale read shows the deleted endpoint. The object is then renamed. The
// finalizer deletes the endpoint in the second subnet.
func TestStaleReadOfAPredecessorWithTheSameInterfaceNameKeepsTheRecord(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, nic := range []string{"", "orders-nic"} {
		addBubble(cases, "interface "+nic, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.Spec.CustomNetworkInterfaceName = nic
			state, moved := w.reconciled(w.Spec, ""), w.Spec
			moved.SubnetID, moved.EndpointID = w.secondSubnet(), w.Spec.ID()
			lagging := w.rememberReady()
			check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
			lagging.lagFor(30 * time.Second)
			_, state = w.callUntil((*endpoint.Client).Reconcile, moved, state, endpoint.ActionCreateEndpoint)
			state = w.stateAfterOneCall(lagging.process(), w.Spec, state)
			time.Sleep(time.Minute)
			state = w.callUntilError((*endpoint.Client).Reconcile, w.Spec, state, endpoint.CodeMismatch)
			renamed := withAnotherName(w.Spec)
			renamed.CustomNetworkInterfaceName = ""
			w.finalize(renamed, w.reconciled(renamed, state))
			w.wantNothingLeft()
		})
	}
	cases.Run()
}

// The object's first endpoint is not registered yet when the object is renamed. Somebody changes that
// endpoint's static address in place. The finalizer keeps the endpoint and warns about it.
func TestFinalizerReportsItsEndpointWithAnotherAddress(t *testing.T) {
	cases := testsize.Table(t)
	for name, nic := range map[string]string{"generated interface name": "", "custom interface name": "orders-nic"} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.PrivateIPAddress, spec.CustomNetworkInterfaceName = "10.0.0.50", nic
			_, state := w.callUntil((*endpoint.Client).Reconcile, spec, "", endpoint.ActionCreateEndpoint)
			renamed := withAnotherName(w.Spec)
			state = w.reconciled(renamed, state)
			poller, err := w.Azure.BeginCreatePrivateEndpoint(t.Context(), spec.EndpointID, privatelink.PrivateEndpointParameters{
				Location: "eastus2", SubnetID: spec.SubnetID, Service: w.ServiceID, PrivateIPAddress: "10.0.0.51", CustomNetworkInterfaceName: nic,
			}, nil)
			check(t, err)
			_, err = poller.PollUntilDone(t.Context(), nil)
			check(t, err)
			w.finalizeWithWarning(renamed, state, "has changed since")
			w.wantClouds("tidb: Pending DISCOVERED")
		})
	}
	cases.Run()
}

// A removal skips a former endpoint with a warning, and is canceled before it ends. The next removal
// reports the warning.
func TestWarningSurvivesACanceledFinalizer(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		renamed, state := w.recreatedAfterARename()
		for range 100 {
			result, err := w.process().ReconcileDisconnect(t.Context(), renamed, &endpoint.ReconcileOptions{State: state})
			check(t, err)
			if state = result.State; result.Endpoint.ID.Equal(renamed.EndpointID) {
				break // the removal has reached the spec's own endpoint
			}
			time.Sleep(result.After)
		}
		w.finalizeWithWarning(renamed, w.reconciled(renamed, state), warnRecreated)
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}

// An object is renamed and deleted at any point of its first connection. The finalizer leaves nothing.
func TestFinalizerAfterAnEarlyRenameLeavesNothing(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for n := 1; n < 10; n++ {
		addBubble(cases, fmt.Sprint("after call ", n), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: time.Minute, TiDBCloud: time.Minute, Steady: true}))
			time.Sleep(time.Hour)
			state, renamed := "", w.Spec
			renamed.EndpointID.Name = "renamed"
			for range n {
				result, err := w.process().Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: state})
				check(t, err)
				state = result.State
				time.Sleep(result.After)
			}
			w.finalize(renamed, state)
			w.wantNothingLeft()
		})
	}
	cases.Run()
}

// The subnet changes right after the creation. A stale read causes a second creation, which gets a 503.
func TestFailedCreationKeepsTheRecordOfTheFirst(t *testing.T) {
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		spec := w.Spec
		spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		time.Sleep(time.Hour)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 45 * time.Second, Steady: true}))
		_, state := w.callUntil((*endpoint.Client).Reconcile, w.Spec, "", endpoint.ActionCreateEndpoint)
		away := spec
		away.NodeGroup.ID = "1" // a typo, which is corrected at once
		result, err := w.process().Reconcile(t.Context(), away, &endpoint.ReconcileOptions{State: state})
		check(t, err)
		check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable}))
		state = w.callUntilError((*endpoint.Client).Reconcile, spec, result.State, endpoint.CodeRequestRejected)
		spec.EndpointID.Name = "renamed"
		w.finalize(spec, w.reconciled(spec, state))
		w.wantNothingLeft()
	})
}

// The object is renamed, and the result of the call that creates the new endpoint is lost. The cluster
// is then removed from the spec. The endpoint ID is unchanged, so the endpoint is reported.
func TestFinalizerWithoutAClusterReportsAnUnrecordedEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		renamed := withAnotherName(w.Spec)
		state := w.loseCreation(renamed, w.reconciled(w.Spec, ""))
		renamed.NodeGroup = endpoint.NodeGroupID{}
		w.finalizeWithWarning(renamed, state, warnNoCluster)
		w.wantClouds("renamed: Pending DISCOVERED")
	})
}

// Reconcile waits for the service of a new node group when the spec changes to the default one.
func TestReconcileFollowsASpecToTheDefaultNodeGroup(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec := w.Spec
		spec.NodeGroup.ID = w.addNodeGroup()
		last, err := w.Client.Reconcile(t.Context(), spec, nil)
		check(t, err)
		for spec.NodeGroup.ID = ""; last.Action != endpoint.ActionNone; {
			time.Sleep(last.After)
			last, err = w.process().Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: last.State})
			check(t, err)
		}
		if got := last.Endpoint.Connection.NodeGroup; got != w.Spec.NodeGroup {
			t.Errorf("the endpoint connects to %s, want %s", got, w.Spec.NodeGroup)
		}
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Reconcile re-creates a recorded endpoint, that result is lost, and the spec gets another name. The
// recorded spec still describes the endpoint, so the finalizer warns about it.
func TestFinalizerAfterALostRecreationAndARename(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec := w.Spec
		spec.MaxReplacements = 1
		state, renamed := w.reconciled(spec, ""), spec
		w.deleteInAzure(spec.EndpointID)
		state = w.loseCreation(spec, state)
		renamed.EndpointID.Name = "renamed"
		w.finalizeWithWarning(renamed, w.reconciled(renamed, state), warnRecreated)
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}

// The first deletion of a replacement is throttled, so nothing has changed yet. The user then sets
// MaxReplacements to 0 to keep the endpoint. Reconcile deletes nothing and returns ErrUnusable.
func TestDisablingReplacementsStopsOneThatHasDeletedNothing(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec := w.failAcceptance()
		throttled := w.on(deletes).respond(retryAfter(300))
		client := w.process(throttled)
		var result endpoint.Reconciliation
		var err error
		for calls := 0; throttled.fired() == 0; calls++ {
			if calls == 100 {
				t.Fatal("no call starts a replacement")
			}
			result, err = client.Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: result.State})
			check(t, err)
			time.Sleep(result.After)
		}
		spec.MaxReplacements = 0
		for calls := 0; calls < 100 && err == nil && result.Action != endpoint.ActionNone; calls++ {
			result, err = w.process().Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: result.State})
			time.Sleep(result.After)
		}
		if n := w.deletions(); n > 0 || !errors.Is(err, endpoint.ErrUnusable) {
			t.Errorf("with MaxReplacements 0, Reconcile has made %d deletions and returns %v", n, err)
		}
		w.wantClouds("tidb: Approved FAILED")
	})
}

// The endpoint is moved to another subnet and the spec is changed back. One stale read shows the first
// endpoint. The finalizer still deletes the second.
func TestFinalizerAfterAnUndoneSubnetChange(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		moved, state := w.Spec, w.reconciled(w.Spec, "")
		stale := w.rememberReady()
		moved.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		_, state = w.callUntil((*endpoint.Client).Reconcile, moved, state, endpoint.ActionCreateEndpoint)
		stale.lagFor(30 * time.Second)
		result, err := stale.process().Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: state})
		if check(t, err); !result.Endpoint.SubnetID.Equal(w.Spec.SubnetID) {
			t.Fatal("the read does not show the first endpoint")
		}
		time.Sleep(time.Hour)
		w.finalize(w.Spec, result.State)
		w.wantNothingLeft()
	})
}

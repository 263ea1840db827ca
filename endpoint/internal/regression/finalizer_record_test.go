package regression

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The spec moves from a named node group to the default one. A neighbor then replaces the endpoint at
// the named group. The spec does not describe the neighbor's endpoint, so the finalizer skips it.
func TestFinalizerSparesASuccessorAtTheFormerNodeGroup(t *testing.T) {
	for _, explicit := range []bool{true, false} {
		bubble(t, fmt.Sprint("default group by ID ", explicit), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			named, moved := w.Spec, w.Spec
			named.NodeGroup.ID = w.addNodeGroup()
			time.Sleep(time.Hour)
			if !explicit {
				moved.NodeGroup.ID = ""
			}
			state := w.callUntilError((*endpoint.Client).Reconcile, moved, w.reconciled(named, ""))
			check(t, w.process().Disconnect(t.Context(), named, nil))
			time.Sleep(24 * time.Hour)
			theirs := w.connect(named)
			if result, err := w.finalized(moved, state); !w.works(theirs) {
				t.Errorf("the finalizer has deleted a neighbor's working endpoint, and returns %v, %q", err, result.Message)
			}
		})
	}
}

// The object has adopted an endpoint whose interface is called "<name>-nic", and is renamed. A neighbor
// reuses the former name with the same convention. Its registration shows that it is another endpoint.
func TestFinalizerSparesASuccessorWithTheSameInterfaceName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		byHand, renamed := w.Spec, w.Spec
		byHand.CustomNetworkInterfaceName, renamed.EndpointID.Name = w.Spec.EndpointID.Name+"-nic", "renamed"
		ours := w.connect(byHand)
		state := w.reconciled(renamed, w.reconciled(w.Spec, ""))
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		time.Sleep(24 * time.Hour)
		theirs := w.connect(byHand)
		if result, err := w.finalized(renamed, state); !w.works(theirs) {
			t.Errorf("the state records registration %s, but the finalizer has deleted the working endpoint of %s, and returns %v, %q", ours.Connection.ID, theirs.Connection.ID, err, result.Message)
		}
	})
}

// The response to a creation is lost, and the subnet changes. Stale reads cause a second creation, which
// fails slowly, so the read after it shows the first endpoint. The record of that endpoint survives.
func TestSlowFailedCreationKeepsTheRecordOfTheFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		spec := w.Spec
		spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		time.Sleep(time.Hour)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, Steady: true}))
		check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindLoseReply}))
		result, err := w.process().Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{})
		check(t, err)
		time.Sleep(result.After)
		slow := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if r.Method != http.MethodPut {
				return w.Simulator.Do(r)
			}
			time.Sleep(30 * time.Second)
			return answer(r, http.StatusGatewayTimeout, `{"error":{"code":"GatewayTimeout","message":"no response in time"}}`)
		})
		result, err = slow.Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: result.State})
		check(t, err)
		state := w.callUntilError((*endpoint.Client).Reconcile, spec, result.State) // ErrMismatch, so the user picks a new name
		spec.EndpointID.Name = "renamed"
		w.wantNothingSilentlyLeft(w.finalized(spec, w.reconciled(spec, state)))
	})
}

// The finalizer has deleted the spec's private endpoint, which Connect made, when the spec is renamed.
func TestRenameDuringTheFinalizerLeavesNoHalf(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		_, state := w.callUntil((*endpoint.Client).ReconcileDisconnect, w.Spec, "", endpoint.ActionDeleteEndpoint)
		renamed := w.Spec
		renamed.EndpointID.Name = "renamed"
		w.wantNothingSilentlyLeft(w.finalized(renamed, state))
	})
}

// Reconcile has replaced its endpoint, and one stale read shows the predecessor. The object then moves
// to a new name and cluster, and the first cluster is deleted. Every result is stored.
func TestFinalizerAfterAStaleReadOfThePredecessor(t *testing.T) {
	for _, stale := range []bool{false, true} {
		bubble(t, fmt.Sprint("stale ", stale), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			moved, _ := w.another(simulator.Cluster{})
			moved.EndpointID.Name = "moved"
			spec := w.Spec
			spec.MaxReplacements = 1
			state := w.reconciled(spec, "")
			check(t, w.Simulator.RejectConnection(spec.EndpointID.String(), "no"))
			var old []byte // the last response that showed the predecessor
			replay := false
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if replay && readsEndpoint(r, spec) {
					return answer(r, http.StatusOK, string(old))
				}
				response, err := w.Simulator.Do(r)
				if err == nil && readsEndpoint(r, spec) && response.StatusCode == http.StatusOK {
					old, err = runtime.Payload(response)
				}
				return response, err
			})
			result, err := endpoint.Reconciliation{State: state}, error(nil)
			for ; result.Action != endpoint.ActionCreateEndpoint; time.Sleep(result.After) {
				result, err = client.Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: result.State})
				check(t, err)
			}
			replay = stale // about 20 seconds old
			result, err = client.Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: result.State})
			check(t, err)
			state = w.reconciled(moved, result.State)
			_, err = w.TiDB.BeginDeleteCluster(t.Context(), spec.NodeGroup.Cluster, nil)
			check(t, err)
			time.Sleep(time.Hour)
			w.wantNothingSilentlyLeft(w.finalized(moved, state))
		})
	}
}

func withAnotherName(spec endpoint.Spec) endpoint.Spec {
	spec.EndpointID.Name = "renamed"
	return spec
}

// A finalizer begins to delete a registration whose private endpoint is gone. The object is then wanted
// again under another name. A day later, a neighbor uses the former name. Every result is stored.
func TestFinalizerSparesTheSuccessorOfARegistrationThatItDeleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		state := w.callUntilError((*endpoint.Client).Reconcile, w.Spec, "") // ErrUnusable
		_, state = w.callUntil((*endpoint.Client).ReconcileDisconnect, w.Spec, state, endpoint.ActionUnregister)
		renamed := withAnotherName(w.Spec)
		state = w.reconciled(renamed, state)
		time.Sleep(24 * time.Hour)
		theirs := w.connect(w.Spec)
		if result, err := w.finalized(renamed, state); !w.works(theirs) {
			t.Errorf("the finalizer has deleted a neighbor's working endpoint, and returns %v, %q", err, result.Message)
		}
	})
}

// The state knows the interface and the registration of its endpoint, which somebody then deletes. Azure
// refuses to create it again, and the object is renamed. A day later, a neighbor uses the former name.
func TestRefusedRecreationKeepsTheRecordedInterface(t *testing.T) {
	for _, status := range []int{http.StatusServiceUnavailable} {
		bubble(t, fmt.Sprint(status), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			state := w.reconciled(w.Spec, "")
			check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
			check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindRefuse, Status: status, Times: -1}))
			state = w.callUntilError((*endpoint.Client).Reconcile, w.Spec, state)
			w.Simulator.ClearFaults()
			renamed := withAnotherName(w.Spec)
			state = w.reconciled(renamed, state)
			time.Sleep(24 * time.Hour)
			theirs := w.connect(w.Spec)
			if result, err := w.finalized(renamed, state); !w.works(theirs) {
				t.Errorf("the finalizer has deleted a neighbor's working endpoint, and returns %v, %q", err, result.Message)
			}
		})
	}
}

// A neighbor's Reconcile re-creates the endpoint with a former name, and pauses before its next call.
// The interface differs from the recorded one, so the finalizer skips the endpoint.
func TestFinalizerSparesASuccessorThatAnotherControllerCreated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		renamed, theirs := withAnotherName(w.Spec), w.Spec
		state := w.reconciled(renamed, w.reconciled(w.Spec, ""))
		w.deleteInAzure(w.Spec.EndpointID)
		theirs.MaxReplacements = 1
		w.callUntil((*endpoint.Client).Reconcile, theirs, "", endpoint.ActionCreateEndpoint)
		result, err := w.finalized(renamed, state)
		if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Errorf("the finalizer has deleted the neighbor's endpoint, and returns %v, %q", err, result.Message)
		}
	})
}

// A neighbor uses a former name in another subnet. Its connection is rejected while the finalizer
// confirms that the object's registration is outdated. The registration is deleted or reported.
func TestFinalizerReportsARegistrationWhoseCleanupItGivesUp(t *testing.T) {
	for _, n := range []int{6, 10} {
		bubble(t, fmt.Sprint("after call ", n), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			state, renamed, theirs := w.reconciled(w.Spec, ""), withAnotherName(w.Spec), w.Spec
			ours := w.Simulator.Snapshot().Connections[0].ID
			w.deleteInAzure(w.Spec.EndpointID)
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
			w.createInAzure(theirs, w.ServiceID)
			for range n {
				result, err := w.process().ReconcileDisconnect(t.Context(), renamed, &endpoint.ReconcileOptions{State: state})
				check(t, err)
				state = result.State
				time.Sleep(result.After)
			}
			check(t, w.Simulator.RejectConnection(theirs.EndpointID.String(), "no"))
			result, err := w.finalized(renamed, state)
			if now := w.stateOf(ours); now == "ACTIVE" && err == nil && result.Message == "" {
				t.Errorf("no error or warning, but registration %s is still %s", ours, now)
			}
		})
	}
}

// The object's first endpoint is not registered yet when the object is renamed. Somebody changes that
// endpoint's static address in place. It still has the recorded interface, so it is deleted or reported.
func TestFinalizerReportsItsEndpointWithAnotherAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		spec.PrivateIPAddress = "10.0.0.50"
		_, state := w.callUntil((*endpoint.Client).Reconcile, spec, "", endpoint.ActionCreateEndpoint)
		renamed := withAnotherName(w.Spec)
		state = w.reconciled(renamed, state)
		before, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil)
		check(t, err)
		spec.PrivateIPAddress = "10.0.0.51"
		if after := w.createInAzure(spec, w.ServiceID); after.NetworkInterfaceID != before.NetworkInterfaceID {
			t.Skip("the endpoint was not updated in place")
		}
		w.wantNothingSilentlyLeft(w.finalized(renamed, state))
	})
}

// The result of the call that creates an endpoint is lost. The finalizer reads the endpoint, and its
// stored result shows it, but Azure rejects the deletion. The spec then gets another name. The finalizer
// still deletes the first endpoint, or reports that it remains.
func TestFinalizerRemembersAnEndpointThatItCouldNotDelete(t *testing.T) {
	t.Parallel()
	for name, refusal := range map[string]struct {
		status int
		code   string
		want   error
	}{
		"locked":       {http.StatusConflict, "ScopeLocked", endpoint.ErrLocked},
		"throttled":    {http.StatusTooManyRequests, "TooManyRequests", nil},
		"server error": {http.StatusServiceUnavailable, "", nil},
	} {
		bubble(t, name, func(t *testing.T) {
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
			result, err := w.finalized(withAnotherName(w.Spec), refused.State)
			check(t, err)
			w.wantNothingSilentlyLeft(result, err)
		})
	}
}

// The response to a creation is lost, and so is the result of the call that registers the endpoint.
// Somebody deletes the private endpoint. A stored result then shows the registration, and the spec
// moves to another cluster. The finalizer must delete that registration or report it.
func TestFinalizerDeletesARegistrationThatAStoredResultShowed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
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
		state = w.callUntilError((*endpoint.Client).Reconcile, w.Spec, state)

		result, err := w.finalized(moved, w.reconciled(moved, state))
		check(t, err)
		w.wantNothingSilentlyLeft(result, err)
	})
}

// The spec loses its cluster before the object is deleted. The finalizer deletes the recorded endpoint,
// so its result does not say that this private endpoint was not checked.
func TestFinalizerDoesNotCallADeletedEndpointUnchecked(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec, state := w.Spec, w.reconciled(w.Spec, "")
		spec.NodeGroup = endpoint.NodeGroupID{}
		result, err := w.finalized(spec, state)
		check(t, err)
		if left := w.remains(); left != "" {
			t.Fatal(left, " remain")
		}
		if strings.Contains(result.Message, "private endpoint "+spec.ID().String()+" was not checked") || !strings.Contains(result.Message, "the recorded endpoints were deleted") {
			t.Errorf("the endpoint was deleted, but the result says: %s", result.Message)
		}
	})
}

// The response to the creation is lost, and the stored state records that creation. The result of the
// acceptance is not stored. Somebody deletes the private endpoint, and the spec moves to another cluster, with a
// subnet that is mistyped at first. The finalizer deletes or reports the registration at the first cluster.
func TestFinalizerRemembersTheNodeGroupOfACreationThatExpiredElsewhere(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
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
			state = w.callUntilError((*endpoint.Client).Reconcile, mistyped, state)
			time.Sleep(5 * time.Minute)
		}
		result, err := w.finalized(moved, w.reconciled(moved, state))
		if !errors.Is(err, endpoint.ErrMismatch) {
			check(t, err)
		}
		w.wantNothingSilentlyLeft(result, err)
	})
}

// The endpoint is deleted, and the spec moves to another subnet. The response to the creation is lost.
// The edit is undone, and one stale read shows the deleted endpoint. The object is then renamed. The
// finalizer deletes or reports the endpoint in the second subnet.
func TestStaleReadOfAPredecessorKeepsTheRecordOfALostCreation(t *testing.T) {
	t.Parallel()
	for _, stale := range []bool{false, true} {
		bubble(t, fmt.Sprint("stale ", stale), func(t *testing.T) {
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
			state = w.callUntilError((*endpoint.Client).Reconcile, w.Spec, state)
			renamed := withAnotherName(w.Spec)
			result, err := w.finalized(renamed, w.reconciled(renamed, state))
			check(t, err)
			w.wantNothingSilentlyLeft(result, err)
		})
	}
}

// secondSubnet adds a subnet to the testbed's network.
func (w testbed) secondSubnet() privatelink.SubnetID {
	w.t.Helper()
	network, _, _ := strings.Cut(w.Spec.SubnetID.String(), "/subnets/")
	added, err := w.Simulator.AddSubnet(network, "second", "10.9.0.0/24")
	check(w.t, err)
	id, err := privatelink.ParseSubnetID(added)
	check(w.t, err)
	return id
}

// The endpoint has a custom interface name. It is deleted, and Reconcile creates it in another subnet.
// The edit is undone, and one stale read shows the deleted endpoint. The object is then renamed. The
// finalizer deletes or reports the endpoint in the second subnet.
func TestStaleReadOfAPredecessorWithTheSameInterfaceNameKeepsTheRecord(t *testing.T) {
	t.Parallel()
	for _, nic := range []string{"", "orders-nic"} {
		bubble(t, "interface "+nic, func(t *testing.T) {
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
			state = w.callUntilError((*endpoint.Client).Reconcile, w.Spec, state)
			renamed := withAnotherName(w.Spec)
			renamed.CustomNetworkInterfaceName = ""
			result, err := w.finalized(renamed, w.reconciled(renamed, state))
			check(t, err)
			w.wantNothingSilentlyLeft(result, err)
		})
	}
}

// The state that recorded the endpoint of an earlier spec is truncated, so the finalizer cannot delete that endpoint.
func TestFinalizerWarnsOfADamagedState(t *testing.T) {
	t.Parallel()
	for _, reconciledAgain := range []bool{false, true} {
		bubble(t, fmt.Sprint("reconciled again ", reconciledAgain), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			renamed := w.Spec
			renamed.EndpointID.Name = "renamed"
			state := w.reconciled(renamed, w.reconciled(w.Spec, ""))[:256]
			if reconciledAgain {
				state = w.reconciled(renamed, state)
			}
			if result, err := w.finalized(renamed, state); err != nil || !strings.Contains(result.Message, "could not be decoded") {
				t.Errorf("got %v and the message %q, want success with a warning", err, result.Message)
			}
		})
	}
}

// The state is truncated, and the controller passes an empty spec because the object's subnet is invalid.
// The manual allows it to remove the finalizer after that call, so the call must warn about the lost records.
func TestFinalizerWithAnEmptySpecWarnsOfADamagedState(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		state := w.reconciled(w.Spec, "")
		result, err := w.finalized(endpoint.Spec{}, state[:len(state)/2])
		if !strings.Contains(fmt.Sprint(result.Message, err), "could not be decoded") {
			t.Errorf("%s remain, but the message is %q and the error is: %v", w.remains(), result.Message, err)
		}
	})
}

package regression

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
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

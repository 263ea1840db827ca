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

// The finalizer wants to delete its leftover registration, but TiDB Cloud is down. An administrator
// deletes it. A neighbor then registers the name, and loses its private endpoint.
func TestCleanupSparesANeighborsRegistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		renamed := withAnotherName(w.Spec)
		state := w.reconciled(w.Spec, "")
		ours := w.Simulator.Snapshot().Connections[0].ID
		w.deleteInAzure(w.Spec.EndpointID)
		other, _ := w.another(simulator.Cluster{})
		w.connect(other)
		w.refuseUnregistrations()
		state = w.callUntilError((*endpoint.Client).ReconcileDisconnect, renamed, state)
		w.Simulator.ClearFaults()
		check(t, w.process().Disconnect(t.Context(), other, nil))
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		neighbor := w.Spec
		neighbor.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		theirs := w.connect(neighbor).Connection.ID
		w.deleteInAzure(neighbor.EndpointID)
		if result, err := w.finalized(renamed, state); w.stateOf(theirs) == "" {
			t.Errorf("the state records registration %s, but the finalizer has deleted %s, and returns %v, %q", ours, theirs, err, result.Message)
		}
	})
}

// A cleanup record survives a creation whose response is lost.
func TestCleanupRecordDoesNotHideANewEndpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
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
		w.wantNothingSilentlyLeft(w.finalized(renamed, w.reconciled(renamed, result.State)))
	})
}

// The endpoint is deleted and created again in another subnet. The response is lost, and one stale read
// shows the predecessor. Later calls read the new endpoint and accept it. The object is then renamed.
func TestNewRecordGetsItsInterfaceDespiteAnOldOne(t *testing.T) {
	for _, stale := range []bool{false, true} {
		bubble(t, fmt.Sprint("stale ", stale), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
			state := w.reconciled(w.Spec, "")
			var old []byte // the last response that showed the predecessor
			var seen time.Time
			replay := false
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if replay && readsEndpoint(r, spec) {
					replay = false
					t.Log("the stale read is ", time.Since(seen), " old")
					return answer(r, http.StatusOK, string(old))
				}
				response, err := w.Simulator.Do(r)
				if r.Method == http.MethodPut {
					replay = stale
					return nil, simulator.ErrConnectionReset
				}
				if err == nil && readsEndpoint(r, spec) && response.StatusCode == http.StatusOK {
					old, err = runtime.Payload(response)
					seen = time.Now()
				}
				return response, err
			})
			check(t, client.Disconnect(t.Context(), w.Spec, nil))
			result, err := client.Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: state})
			check(t, err)
			_, state = w.callUntil((*endpoint.Client).Reconcile, spec, result.State, endpoint.ActionAccept)
			renamed := withAnotherName(spec)
			state = w.reconciled(renamed, state)
			check(t, w.process().Disconnect(t.Context(), spec, nil))
			time.Sleep(24 * time.Hour)
			theirs := w.connect(spec)
			if result, err := w.finalized(renamed, state); !w.works(theirs) {
				t.Errorf("the finalizer has deleted a neighbor's working endpoint, and returns %v, %q", err, result.Message)
			}
		})
	}
}

// A former name has a successor of another cluster, and the only registration here is a third party's.
func TestSuccessorCleanupComparesTheRecordedRegistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		renamed, neighbor := withAnotherName(w.Spec), w.Spec
		state := w.reconciled(renamed, w.reconciled(w.Spec, ""))
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		neighbor.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		theirs := w.connect(neighbor).Connection.ID
		w.deleteInAzure(neighbor.EndpointID)
		other, _ := w.another(simulator.Cluster{})
		neighbor.NodeGroup = other.NodeGroup
		w.connect(neighbor)
		if result, err := w.finalized(renamed, state); w.stateOf(theirs) == "" {
			t.Errorf("the finalizer has deleted a neighbor's registration, and returns %v, %q", err, result.Message)
		}
	})
}

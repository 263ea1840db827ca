package regression

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Azure fails every creation. The spec then gets a subnet that does not exist, and a day of reads shows
// no endpoint. A neighbor then uses the name in the first subnet. The finalizer leaves that endpoint alone.
func TestFinalizerSparesANeighborAfterACreationWithoutEffect(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.refuseCreations()
		state := w.callUntilError((*endpoint.Client).Reconcile, w.Spec, "")
		w.Simulator.ClearFaults()
		changed := w.Spec
		changed.SubnetID.Name = "missing"
		for range 24 {
			state = w.callUntilError((*endpoint.Client).Reconcile, changed, state)
			time.Sleep(time.Hour)
		}
		theirs := w.connect(w.Spec)
		state = w.callUntilError((*endpoint.Client).Reconcile, changed, state)
		if result, err := w.finalized(changed, state); !w.works(theirs) {
			t.Errorf("the finalizer has deleted a neighbor's working endpoint, and returns %v, %q", err, result.Message)
		}
	})
}

// Only a registration is left. A removal with the wrong cluster finds nothing, so the caller corrects
// the cluster and calls again with the stored state. The registration is deleted or reported.
func TestFinalizerWithACorrectedClusterDeletesTheRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		wrong, _ := w.another(simulator.Cluster{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		_, state := w.callUntil((*endpoint.Client).ReconcileDisconnect, wrong, "", endpoint.ActionNone)
		w.wantNothingSilentlyLeft(w.finalized(w.Spec, state))
	})
}

// The finalizer has deleted the private endpoint when the spec's subnet changes and TiDB Cloud has an
// outage. The error names the registration that remains, as it does without the change.
func TestFinalizerErrorNamesTheRegistrationAfterASpecChange(t *testing.T) {
	t.Parallel()
	for _, edited := range []bool{false, true} {
		bubble(t, fmt.Sprint("edited ", edited), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, state := w.Spec, w.reconciled(w.Spec, "")
			registration := w.Simulator.Snapshot().Connections[0].ID
			_, state = w.callUntil((*endpoint.Client).ReconcileDisconnect, spec, state, endpoint.ActionDeleteEndpoint)
			time.Sleep(time.Minute)
			if edited {
				spec.SubnetID.Name = "other"
			}
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: -1}))
			if _, err := w.finalized(spec, state); err == nil || !strings.Contains(err.Error(), "registration "+registration) {
				t.Errorf("%s remain, but the error is: %v", w.remains(), err)
			}
		})
	}
}

// Only a registration is left. The caller reconciles with the wrong cluster, which creates an endpoint,
// and removes that endpoint. The caller then corrects the cluster and calls again with the stored state.
// The registration is deleted or reported, as it is if the state records no endpoint.
func TestFinalizerWithACorrectedClusterAfterARecordedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		wrong, _ := w.another(simulator.Cluster{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		_, state := w.callUntil((*endpoint.Client).ReconcileDisconnect, wrong, w.reconciled(wrong, ""), endpoint.ActionNone)
		result, err := w.finalized(w.Spec, state)
		check(t, err)
		w.wantNothingSilentlyLeft(result, err)
	})
}

// A finalizer deletes a recorded endpoint and skips the spec's endpoint, because the spec has no cluster.
// Only a registration is left of that endpoint. A call with the corrected spec must delete it.
func TestFinalizerDeletesTheRegistrationOnceTheSpecHasACluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		state, renamed := w.reconciled(w.Spec, ""), withAnotherName(w.Spec)
		w.connect(renamed)
		w.deleteInAzure(renamed.EndpointID)
		time.Sleep(time.Hour)
		incomplete := renamed
		incomplete.NodeGroup = endpoint.NodeGroupID{}
		result, err := w.finalized(incomplete, state)
		check(t, err)
		result, err = w.finalized(renamed, result.State)
		if check(t, err); w.remains() != "" {
			t.Errorf("the removal with the corrected spec leaves %s, and reports %q", w.remains(), result.Message)
		}
	})
}

// The result of a re-creation in another subnet is lost. A stored result of the finalizer then shows the
// new endpoint, which the spec describes. If the spec becomes invalid, the finalizer must still delete
// or report that endpoint.
func TestFinalizerRecordsTheSpecsEndpointWhileItChecksAnOlderRecord(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		edited := w.Spec
		edited.SubnetID = w.secondSubnet()
		state := w.recreatedWithALostResult(edited)
		result, err := w.process().ReconcileDisconnect(t.Context(), edited, &endpoint.ReconcileOptions{State: state})
		if check(t, err); !endpoint.Judge(edited, result.Service, result.Endpoint).Described {
			t.Fatal("the result does not show the new endpoint")
		}
		time.Sleep(result.After)
		result, err = w.finalized(endpoint.Spec{}, result.State)
		check(t, err)
		w.wantNothingSilentlyLeft(result, err)
	})
}

// recreatedWithALostResult connects the testbed's endpoint and deletes it in both clouds. Reconcile then
// creates it with the edited spec, but that result is lost. It returns the last stored state.
func (w testbed) recreatedWithALostResult(edited endpoint.Spec) string {
	w.t.Helper()
	state := w.reconciled(w.Spec, "")
	check(w.t, w.process().Disconnect(w.t.Context(), w.Spec, nil))
	time.Sleep(time.Hour)
	state = w.loseCreation(edited, state)
	time.Sleep(time.Minute)
	return state
}

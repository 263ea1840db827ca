package regression

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An object moves to another cluster under a new name. That cluster is deleted, and somebody reuses the
// new name for a third cluster. The finalizer still deletes the object's first endpoint, or names it.
func TestFinalizerContinuesAfterAMismatchAtADeletedCluster(t *testing.T) {
	t.Parallel()
	for _, deleted := range []bool{false, true} {
		bubble(t, fmt.Sprint("cluster deleted ", deleted), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			moved, _ := w.another(simulator.Cluster{})
			theirs, _ := w.another(simulator.Cluster{})
			moved.EndpointID.Name, theirs.EndpointID.Name = "moved", "moved"
			state := w.reconciled(moved, w.reconciled(w.Spec, ""))
			if deleted {
				_, err := w.TiDB.BeginDeleteCluster(t.Context(), moved.NodeGroup.Cluster, nil)
				check(t, err)
				time.Sleep(time.Hour)
			}
			w.deleteInAzure(moved.EndpointID)
			neighbor := w.connect(theirs)

			result, err := w.finalized(moved, state)
			if !errors.Is(err, endpoint.ErrMismatch) { // the guide removes the finalizer after ErrMismatch
				check(t, err)
			}
			if !w.works(neighbor) {
				t.Error("the neighbor's endpoint no longer works")
			}
			told := fmt.Sprint(err, " ", result.Message)
			for _, pe := range w.Simulator.Snapshot().PrivateEndpoints {
				if strings.EqualFold(pe.ID, w.Spec.EndpointID.String()) && !strings.Contains(told, pe.ID) {
					t.Errorf("%s remains and is %s, but the last result says only: %s", w.Spec.EndpointID.Name, pe.ConnectionStatus, told)
				}
			}
		})
	}
}

// recreatedAfterARename returns a renamed spec and its state. The endpoint with the former name has
// since been re-created in Azure, so the finalizer leaves it and its registration with a warning.
func (w testbed) recreatedAfterARename() (renamed endpoint.Spec, state string) {
	state, renamed = w.reconciled(w.Spec, ""), w.Spec
	renamed.EndpointID.Name = "renamed"
	service, err := privatelink.ParsePrivateLinkServiceID(w.Simulator.Snapshot().PrivateEndpoints[0].Target)
	check(w.t, err)
	w.deleteInAzure(w.Spec.EndpointID)
	w.createInAzure(w.Spec, service)
	return renamed, state
}

// The finalizer skips a former endpoint with a warning, and the spec's name belongs to a neighbor. The
// last result still contains the warning.
func TestFinalizerKeepsItsWarningAfterAMismatch(t *testing.T) {
	t.Parallel()
	for _, taken := range []bool{false, true} {
		bubble(t, fmt.Sprint("name taken ", taken), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			renamed, state := w.recreatedAfterARename()
			if taken {
				theirs := renamed
				theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
				w.connect(theirs)
			}
			result, err := w.finalized(renamed, state)
			if !errors.Is(err, endpoint.ErrMismatch) {
				check(t, err)
			}
			if told := fmt.Sprint(err, " ", result.Message); !strings.Contains(told, w.Spec.EndpointID.String()) {
				t.Errorf("%s was skipped and %s remain, but the last result says only: %s", w.Spec.EndpointID.Name, w.remains(), told)
			}
		})
	}
}

// A removal skips a former endpoint with a warning, and is canceled before it ends. Some result of
// that removal, or of the next one, contains the warning.
func TestWarningSurvivesACanceledFinalizer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		renamed, state := w.recreatedAfterARename()
		for range 100 {
			result, err := w.process().ReconcileDisconnect(t.Context(), renamed, &endpoint.ReconcileOptions{State: state})
			check(t, err)
			if strings.Contains(result.Message, "re-created") {
				return
			}
			if state = result.State; result.Endpoint.ID.Equal(renamed.EndpointID) {
				break // the removal has reached the spec's own endpoint
			}
			time.Sleep(result.After)
		}
		result, err := w.finalized(renamed, w.reconciled(renamed, state))
		if left := w.remains(); left != "" && err == nil && result.Message == "" {
			t.Errorf("the finalizer succeeds without a warning, and leaves %s", left)
		}
	})
}

// A member's endpoint is deleted in Azure only, and its spec moves to another cluster. The fleet leaves
// no registration at the first cluster, whenever the member is removed.
func TestRemovalDuringAMoveLeavesNothing(t *testing.T) {
	t.Parallel()
	for n := range 24 {
		bubble(t, fmt.Sprint("after step ", n), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finish(t, w.Client, fleet)
			w.deleteInAzure(w.Spec.EndpointID)
			moved, _ := w.another(simulator.Cluster{})
			check(t, fleet.Set(moved))
			for range n {
				step, err := w.Client.StepFleet(t.Context(), fleet, nil)
				check(t, err)
				time.Sleep(time.Until(step.Next))
				reload(t, fleet)
			}
			fleet.Remove(moved.EndpointID)
			finishSaved(t, w.Client, fleet)
			if left := w.remains(); left != "" || fleet.Len() > 0 {
				t.Error(left, fleet.Members())
			}
		})
	}
}

// An object is renamed and deleted at any point of its first connection. The finalizer leaves nothing.
func TestFinalizerAfterAnEarlyRenameLeavesNothing(t *testing.T) {
	t.Parallel()
	for n := 1; n < 10; n++ {
		bubble(t, fmt.Sprint("after call ", n), func(t *testing.T) {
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
			result, err := w.finalized(renamed, state)
			if left := w.remains(); left != "" && err == nil && result.Message == "" {
				t.Error(left)
			}
		})
	}
}

// The spec is renamed right after the creation. Later a neighbor replaces the endpoint with the former name.
func TestFinalizerSparesTheSuccessorOfAnEndpointThatWasRenamedEarly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		_, state := w.callUntil((*endpoint.Client).Reconcile, w.Spec, "", endpoint.ActionCreateEndpoint)
		renamed := w.Spec
		renamed.EndpointID.Name = "renamed"
		state = w.reconciled(renamed, state)
		w.deleteInAzure(w.Spec.EndpointID) // as the audit advises
		time.Sleep(24 * time.Hour)
		theirs := w.connect(w.Spec)
		result, err := w.finalized(renamed, state)
		if !w.works(theirs) {
			t.Errorf("the finalizer has deleted a neighbor's working endpoint, and returns %v, %q", err, result.Message)
		}
	})
}

// TestFinalizerAfterALostAcceptanceAndAReusedName, but the lost acceptance is that of a replacement.
func TestFinalizerAfterALostSecondAcceptanceAndAReusedName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		spec.MaxReplacements = 1
		state, renamed, theirs := w.reconciled(spec, ""), spec, spec
		check(t, w.Simulator.RejectConnection(spec.EndpointID.String(), "no"))
		state, _ = w.callUntil((*endpoint.Client).Reconcile, spec, state, endpoint.ActionAccept)
		ours := w.Simulator.Snapshot().Connections[0].ID
		renamed.EndpointID.Name = "renamed"
		state = w.reconciled(renamed, state)
		w.deleteInAzure(spec.EndpointID)
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		w.createInAzure(theirs, w.ServiceID)
		result, err := w.finalized(renamed, state)
		if now := w.stateOf(ours); now != "" && err == nil && result.Message == "" {
			t.Errorf("no error or warning, but registration %s is still %s", ours, now)
		}
	})
}

// The subnet changes right after the creation. A stale read causes a second creation, which gets a 503.
func TestFailedCreationKeepsTheRecordOfTheFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		spec := w.Spec
		spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		time.Sleep(time.Hour)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 45 * time.Second, Steady: true}))
		_, state := w.callUntil((*endpoint.Client).Reconcile, w.Spec, "", endpoint.ActionCreateEndpoint)
		away := spec
		away.NodeGroup.ID = "1" // a typo, which is corrected at once
		result, _ := w.process().Reconcile(t.Context(), away, &endpoint.ReconcileOptions{State: state})
		check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable}))
		state = w.callUntilError((*endpoint.Client).Reconcile, spec, result.State)
		spec.EndpointID.Name = "renamed"
		w.wantNothingSilentlyLeft(w.finalized(spec, w.reconciled(spec, state)))
	})
}

func (w testbed) wantNothingSilentlyLeft(result endpoint.Reconciliation, err error) {
	w.t.Helper()
	if left := w.remains(); left != "" && err == nil && result.Message == "" {
		w.t.Errorf("the removal succeeds without a warning, and leaves %s", left)
	}
}

// The object is renamed, and the result of the call that creates the new endpoint is lost. The cluster
// is then removed from the spec. The endpoint ID is unchanged, so the endpoint is deleted or reported.
func TestFinalizerWithoutAClusterReportsAnUnrecordedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		renamed := withAnotherName(w.Spec)
		state := w.loseCreation(renamed, w.reconciled(w.Spec, ""))
		renamed.NodeGroup = endpoint.NodeGroupID{}
		result, err := w.finalized(renamed, state)
		if !errors.Is(err, endpoint.ErrInvalidArgument) {
			check(t, err)
		}
		w.wantNothingSilentlyLeft(result, err)
	})
}

// A replacement has deleted the private endpoint when the object is deleted and TiDB Cloud has an outage.
// The finalizer's error names the registration that remains, as the error of Reconcile does.
func TestFinalizerErrorNamesTheRegistrationOfAHalfFinishedReplacement(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.failAcceptance()
		registration := w.Simulator.Snapshot().Connections[0].ID
		_, state := w.callUntil((*endpoint.Client).Reconcile, spec, "", endpoint.ActionDeleteEndpoint)
		time.Sleep(time.Minute)
		if len(w.Simulator.Snapshot().PrivateEndpoints) != 0 || w.registrations() != 1 {
			t.Fatalf("the replacement did not stop halfway: %s remain", w.remains())
		}
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: -1}))
		if _, err := w.finalized(spec, state); err == nil || !strings.Contains(err.Error(), "registration "+registration) {
			t.Errorf("%s remain, but the error is: %v", w.remains(), err)
		}
	})
}

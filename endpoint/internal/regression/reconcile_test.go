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

// reconciled calls Reconcile until the endpoint is ready, and returns the state.
func (w testbed) reconciled(spec endpoint.Spec, state string) string {
	w.t.Helper()
	for range 500 {
		result, err := w.process().Reconcile(w.t.Context(), spec, &endpoint.ReconcileOptions{State: state})
		check(w.t, err)
		if state = result.State; result.Action == endpoint.ActionNone {
			return state
		}
		time.Sleep(result.After)
	}
	w.t.Fatal("Reconcile does not finish")
	return ""
}

// finalized calls ReconcileDisconnect until it is done or fails.
func (w testbed) finalized(spec endpoint.Spec, state string) (endpoint.Reconciliation, error) {
	w.t.Helper()
	for range 500 {
		result, err := w.process().ReconcileDisconnect(w.t.Context(), spec, &endpoint.ReconcileOptions{State: state})
		if state = result.State; err != nil || result.Action == endpoint.ActionNone {
			return result, err
		}
		time.Sleep(result.After)
	}
	w.t.Fatal("ReconcileDisconnect does not finish")
	return endpoint.Reconciliation{}, nil
}

// Somebody reuses a former name in another subnet. The object's old registration is deleted or reported.
func TestFinalizerLeavesNoRegistrationOfAReusedName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		state, renamed, theirs := w.reconciled(w.Spec, ""), w.Spec, w.Spec
		old := w.Simulator.Snapshot().Connections[0].ID
		renamed.EndpointID.Name = "renamed"
		state = w.reconciled(renamed, state)
		target := w.Simulator.Snapshot().PrivateEndpoints[0].Target
		w.deleteInAzure(w.Spec.EndpointID)
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		service, err := privatelink.ParsePrivateLinkServiceID(target)
		check(t, err)
		w.createInAzure(theirs, service)
		result, err := w.finalized(renamed, state)
		for _, c := range w.Simulator.Snapshot().Connections {
			if c.ID == old && err == nil && result.Message == "" {
				t.Errorf("no error or warning, but registration %s is still %s with address %s", c.ID, c.State, c.PrivateIPAddress)
			}
		}
	})
}

// The final warning names every private endpoint that Azure denied access to.
func TestFinalizerWarnsAboutEachDeniedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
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
		for _, pe := range w.Simulator.Snapshot().PrivateEndpoints {
			if err == nil && !strings.Contains(result.Message, pe.ID) {
				t.Errorf("%s remains, but the result says only %q", pe.ID, result.Message)
			}
		}
		check(t, err)
	})
}

// A tag update whose operation fails leaves the connection working, and Audit spares it.
func TestFailedTagUpdateKeepsTheConnection(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.inAnotherProject()
		seen := w.connect(spec)
		spec.Tags, spec.UpdateTags, spec.MaxReplacements = map[string]string{"a": "b"}, true, 1
		check(t, w.Simulator.FailNextOperation(spec.EndpointID.String(), "no"))
		w.reconciled(spec, "")
		audit, err := w.Client.Audit(t.Context(), endpoint.AuditScope{SubscriptionIDs: []string{spec.EndpointID.SubscriptionID}, ClusterIDs: []string{w.Spec.NodeGroup.Cluster}}, nil)
		check(t, err)
		if now := w.Simulator.Snapshot().Connections; w.deletions() > 0 || now[0].ID != seen.Connection.ID || len(audit.Findings) > 0 {
			t.Error(now, audit)
		}
	})
}

// remains describes what both clouds still have, or returns "".
func (w testbed) remains() string {
	now := w.Simulator.Snapshot()
	if len(now.PrivateEndpoints) == 0 && w.registrations() == 0 {
		return ""
	}
	return fmt.Sprintf("%d private endpoints and %d registrations", len(now.PrivateEndpoints), w.registrations())
}

// loseCreation calls Reconcile until a call starts a creation, and returns the state before that call.
func (w testbed) loseCreation(spec endpoint.Spec, state string) string {
	w.t.Helper()
	for range 100 {
		result, err := w.process().Reconcile(w.t.Context(), spec, &endpoint.ReconcileOptions{State: state})
		check(w.t, err)
		if time.Sleep(result.After); result.Action == endpoint.ActionCreateEndpoint {
			return state
		}
		state = result.State
	}
	w.t.Fatal("Reconcile creates nothing")
	return ""
}

// Reconcile re-creates a recorded endpoint, that result is lost, and the spec gets another name. The
// recorded spec still describes the endpoint, so the finalizer deletes it or warns about it.
func TestFinalizerAfterALostRecreationAndARename(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		spec.MaxReplacements = 1
		state, renamed := w.reconciled(spec, ""), spec
		w.deleteInAzure(spec.EndpointID)
		state = w.loseCreation(spec, state)
		renamed.EndpointID.Name = "renamed"
		result, err := w.finalized(renamed, w.reconciled(renamed, state))
		if left := w.remains(); left != "" && err == nil && result.Message == "" {
			t.Errorf("the finalizer succeeds without a warning, and leaves %s", left)
		}
	})
}

// An endpoint is removed and then wanted again. The result of the call that creates it is lost. A
// second removal with the same spec deletes it.
func TestSecondRemovalAfterALostCreation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		removed, err := w.finalized(w.Spec, w.reconciled(w.Spec, ""))
		check(t, err)
		state := w.loseCreation(w.Spec, removed.State)
		time.Sleep(time.Hour)
		result, err := w.finalized(w.Spec, state)
		if left := w.remains(); left != "" && err == nil && result.Message == "" {
			t.Errorf("ReconcileDisconnect succeeds without a warning, and leaves %s", left)
		}
	})
}

// The first deletion of a replacement is throttled, so nothing has changed yet. The user then sets
// MaxReplacements to 0 to keep the endpoint. Reconcile deletes nothing and returns ErrUnusable.
func TestDisablingReplacementsStopsOneThatHasDeletedNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.failAcceptance()
		throttled := false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if r.Method == http.MethodDelete {
				throttled = true
				return tooMany(r, "300")
			}
			return w.Simulator.Do(r)
		})
		var result endpoint.Reconciliation
		var err error
		for calls := 0; !throttled; calls++ {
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
	})
}

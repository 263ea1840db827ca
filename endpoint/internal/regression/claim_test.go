package regression

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// stepUntilCreating takes steps until Azure has a private endpoint.
func (w testbed) stepUntilCreating(fleet *endpoint.Fleet) {
	w.t.Helper()
	for range 100 {
		step, err := w.Client.StepFleet(w.t.Context(), fleet, nil)
		if check(w.t, err); len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
			return
		}
		time.Sleep(time.Until(step.Next))
	}
	w.t.Fatal("the fleet creates nothing")
}

// A finalizer has deleted one of two recorded endpoints when the object is wanted again. The result of
// the call that re-creates the endpoint is lost. The next finalizer, with the same spec, deletes it.
func TestUnfinishedRemovalAfterALostCreation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		specs, _ := several(w.Spec, 2)
		spec, state := specs[1], w.reconciled(specs[1], w.reconciled(specs[0], ""))
		for w.deletions() < 3 {
			result, err := w.process().ReconcileDisconnect(t.Context(), spec, &endpoint.ReconcileOptions{State: state})
			check(t, err)
			state = result.State
			time.Sleep(result.After)
		}
		state = w.loseCreation(spec, state)
		time.Sleep(time.Hour)
		result, err := w.finalized(spec, state)
		if left := w.remains(); left != "" && err == nil && result.Message == "" {
			t.Errorf("ReconcileDisconnect succeeds without a warning, and leaves %s", left)
		}
	})
}

// The fleet has re-created its endpoint when the spec gets another subnet, and one read misses the
// new endpoint. Remove still deletes it.
func TestRemoveAfterARecreationAndOneStaleRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, changed := fleetOf(t, w.Spec), w.Spec
		finish(t, w.Client, fleet)
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		fleet.LookNow()
		w.stepUntilCreating(fleet)
		changed.SubnetID.Name = "mistyped"
		check(t, fleet.Set(changed))
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: changed.EndpointID.String(), Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceNotFound",
		}))
		finish(t, w.Client, fleet)
		fleet.Remove(changed.ID())
		finish(t, w.Client, fleet)
		if left := w.remains(); left != "" {
			member, _ := fleet.Member(changed.ID())
			t.Errorf("Remove leaves %s: %v", left, member.Err)
		}
	})
}

// The endpoint was moved to another cluster by hand, and later deleted in Azure. The spec names that
// cluster. The finalizer deletes the spec's registration, as it does without a state.
func TestFinalizerDeletesTheRegistrationAtTheSpecsCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		state := w.reconciled(w.Spec, "")
		moved, _ := w.another(simulator.Cluster{})
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		w.connect(moved)
		w.deleteInAzure(moved.EndpointID)
		result, err := w.finalized(moved, state)
		if left := w.remains(); left != "" && err == nil && result.Message == "" {
			t.Errorf("ReconcileDisconnect succeeds without a warning, and leaves %s", left)
		}
	})
}

// The result of the call that registers the endpoint is lost, and the spec gets another name. Later a
// neighbor reuses the former name in another subnet. The old registration is deleted or reported.
func TestFinalizerAfterALostAcceptanceAndAReusedName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		state, renamed, theirs := "", w.Spec, w.Spec
		for {
			result, err := w.process().Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: state})
			if check(t, err); result.Action == endpoint.ActionAccept {
				break
			}
			state = result.State
			time.Sleep(result.After)
		}
		service, err := privatelink.ParsePrivateLinkServiceID(w.Simulator.Snapshot().PrivateEndpoints[0].Target)
		check(t, err)
		renamed.EndpointID.Name = "renamed"
		state = w.reconciled(renamed, state)
		w.deleteInAzure(w.Spec.EndpointID)
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		w.createInAzure(theirs, service)
		result, err := w.finalized(renamed, state)
		for _, c := range w.Simulator.Snapshot().Connections {
			if c.State == "ACTIVE" && err == nil && result.Message == "" {
				t.Errorf("no error or warning, but registration %s is still ACTIVE with address %s", c.ID, c.PrivateIPAddress)
			}
		}
	})
}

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
	bubble(t, "Reconcile", func(t *testing.T) {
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
		_, err = w.finalized(spec, result.State)
		if left := w.remains(); left != "" {
			t.Errorf("the finalizer leaves %s: %v", left, err)
		}
	})
	bubble(t, "fleet", func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec, fleet := w.Spec, fleetOf(t, w.Spec)
		w.stepUntilCreating(fleet)
		spec.PrivateIPAddress = "10.0.0.99"
		check(t, fleet.Set(spec))
		hide(w)
		finish(t, w.Client, fleet)
		fleet.Remove(spec.ID())
		finish(t, w.Client, fleet)
		if left := w.remains(); left != "" {
			member, _ := fleet.Member(spec.ID())
			t.Errorf("Remove leaves %s: %v", left, member.Err)
		}
	})
}

// clientWithOneUnreadyService returns a client whose first read of an endpoint service shows it as
// being created, and so without a resource ID.
func (w testbed) clientWithOneUnreadyService() *endpoint.Client {
	answered := false
	return w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		response, err := w.Simulator.Do(r)
		if err != nil || answered || response.StatusCode != http.StatusOK || !strings.HasSuffix(r.URL.Path, "/privateLinkService") {
			return response, err
		}
		answered = true
		check(w.t, response.Body.Close())
		return answer(r, http.StatusOK, `{"name":"`+strings.TrimPrefix(r.URL.Path, "/v1beta1/")+`","state":"CREATING","cloudProvider":"azure","regionId":"azure-eastus2"}`)
	})
}

// Reconcile adopts a working endpoint while one response shows its service without a resource ID. The
// spec is then renamed. The finalizer must delete the adopted endpoint, or warn about it.
func TestFinalizerDeletesAnEndpointAdoptedWithoutTheServiceID(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		client, state := w.clientWithOneUnreadyService(), ""
		for action := endpoint.ActionConfirm; action != endpoint.ActionNone; {
			result, err := client.Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: state})
			check(t, err)
			action, state = result.Action, result.State
			time.Sleep(result.After)
		}
		renamed := withAnotherName(w.Spec)
		result, err := w.finalized(renamed, w.reconciled(renamed, state))
		check(t, err)
		w.wantNothingSilentlyLeft(result, err)
	})
}

// A member becomes ready while one response shows its service without a resource ID. Its endpoint is then
// deleted in Azure, and the member moves to another cluster. The old registration must be deleted.
func TestMoveDeletesARegistrationAdoptedWithoutTheServiceID(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		fleet := fleetOf(t, w.Spec)
		if finish(t, w.clientWithOneUnreadyService(), fleet); !fleet.Members()[0].Ready {
			t.Fatalf("the member is not ready: %v", fleet.Members()[0].Err)
		}
		w.deleteInAzure(w.Spec.EndpointID)
		moved, _ := w.another(simulator.Cluster{})
		check(t, fleet.Set(moved))
		finishSaved(t, w.Client, fleet)
		check(t, fleet.Members()[0].Err)
		fleet.Remove(moved.ID())
		if finishSaved(t, w.Client, fleet); fleet.Len() > 0 {
			t.Fatalf("the removal failed: %v", fleet.Members()[0].Err)
		}
		if left := w.remains(); left != "" {
			t.Errorf("the removal succeeds, and leaves %s", left)
		}
	})
}

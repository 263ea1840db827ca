package regression

import (
	"context"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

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

// stateAfterOneCall calls Reconcile once and returns its state.
func (w testbed) stateAfterOneCall(client *endpoint.Client, spec endpoint.Spec, state string) string {
	w.t.Helper()
	result, err := client.Reconcile(w.t.Context(), spec, &endpoint.ReconcileOptions{State: state})
	check(w.t, err)
	return result.State
}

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
	return w.finalizedBy(func() *endpoint.Client { return w.process() }, spec, state)
}

// finalizedBy is like finalized, with a function that returns the client for each call.
func (w testbed) finalizedBy(client func() *endpoint.Client, spec endpoint.Spec, state string) (endpoint.Reconciliation, error) {
	w.t.Helper()
	for range 500 {
		result, err := client().ReconcileDisconnect(w.t.Context(), spec, &endpoint.ReconcileOptions{State: state})
		if state = result.State; err != nil || result.Action == endpoint.ActionNone {
			return result, err
		}
		time.Sleep(result.After)
	}
	w.t.Fatal("ReconcileDisconnect does not finish")
	return endpoint.Reconciliation{}, nil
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

type reconciler func(*endpoint.Client, context.Context, endpoint.Spec, *endpoint.ReconcileOptions) (endpoint.Reconciliation, error)

// callUntil calls until a result has the action, and returns the states before and after that call.
func (w testbed) callUntil(call reconciler, spec endpoint.Spec, state string, action endpoint.Action) (before, after string) {
	w.t.Helper()
	for range 100 {
		result, err := call(w.process(), w.t.Context(), spec, &endpoint.ReconcileOptions{State: state})
		if check(w.t, err); result.Action == action {
			return state, result.State
		}
		state = result.State
		time.Sleep(result.After)
	}
	w.t.Fatal("no call returns ", action)
	return "", ""
}

// callUntilError calls until a call fails with the code, and returns its state.
func (w testbed) callUntilError(call reconciler, spec endpoint.Spec, state string, code endpoint.Code) string {
	w.t.Helper()
	for range 100 {
		result, err := call(w.process(), w.t.Context(), spec, &endpoint.ReconcileOptions{State: state})
		if state = result.State; err != nil {
			wantCode(w.t, err, code)
			return state
		}
		time.Sleep(result.After)
	}
	w.t.Fatal("no call fails")
	return ""
}

// finalize runs the finalizer, which must succeed without a warning.
func (w testbed) finalize(spec endpoint.Spec, state string) {
	w.t.Helper()
	w.finalizeWithWarning(spec, state, "")
}

// finalizeWithWarning runs the finalizer, which must succeed with a warning that contains the text.
func (w testbed) finalizeWithWarning(spec endpoint.Spec, state, warning string) {
	w.t.Helper()
	last, err := w.finalized(spec, state)
	check(w.t, err)
	wantWarning(w.t, last, warning)
}

// Parts of the warnings with which a finalizer reports what it has kept.
const (
	warnRecreated       = "has been re-created since the last reconciliation. Delete it if it is not needed. " + mayBeInUse
	warnNameReused      = "another private endpoint now has"
	warnRegisteredAgain = "was registered again"
	warnNoCluster       = "the spec has no cluster"
)

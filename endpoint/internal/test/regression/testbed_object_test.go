package regression

import (
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// object is what a controller stores between calls: a spec and the state of the last result.
type object struct {
	w     testbed
	spec  endpoint.Spec
	state string
}

// newObject returns an object with the testbed's spec and no state.
func (w testbed) newObject() *object { return &object{w: w, spec: w.Spec} }

// reconcile calls Reconcile until the endpoint is ready.
func (o *object) reconcile() {
	o.w.t.Helper()
	o.state = o.w.reconciled(o.spec, o.state)
}

// rename gives the spec another name and reconciles it. The former endpoint remains.
func (o *object) rename() {
	o.w.t.Helper()
	o.spec = withAnotherName(o.spec)
	o.reconcile()
}

func (o *object) callUntil(call reconciler, action endpoint.Action) {
	o.w.t.Helper()
	_, o.state = o.w.callUntil(call, o.spec, o.state, action)
}

func (o *object) callUntilError(call reconciler, code endpoint.Code) {
	o.w.t.Helper()
	o.state = o.w.callUntilError(call, o.spec, o.state, code)
}

// loseAcceptance calls Reconcile until it registers the endpoint, and does not store that result.
func (o *object) loseAcceptance() {
	o.w.t.Helper()
	o.state, _ = o.w.callUntil(reconcileCall, o.spec, o.state, endpoint.ActionAccept)
}

// failCreations calls Reconcile until it gives up, while Azure fails every creation.
func (o *object) failCreations() {
	o.w.t.Helper()
	o.w.refuseCreations()
	o.callUntilError(reconcileCall, endpoint.CodeUnavailable)
	o.w.clearFaults()
}

// failUnregistrations calls until a call gives up, while TiDB Cloud fails every deletion.
func (o *object) failUnregistrations(call reconciler) {
	o.w.t.Helper()
	o.w.refuseUnregistrations()
	o.callUntilError(call, endpoint.CodeUnavailable)
	o.w.clearFaults()
}

// failHourly requires that Reconcile fails with the code once an hour.
func (o *object) failHourly(hours int, code endpoint.Code) {
	o.w.t.Helper()
	for range hours {
		o.callUntilError(reconcileCall, code)
		time.Sleep(time.Hour)
	}
}

// callOnce makes one successful call, and returns its result.
func (o *object) callOnce(call reconciler, client *endpoint.Client) endpoint.Reconciliation {
	o.w.t.Helper()
	result, err := call(client, o.w.t.Context(), o.spec, &endpoint.ReconcileOptions{State: o.state})
	check(o.w.t, err)
	o.state = result.State
	return result
}

// finalize runs the finalizer, and compares its error code and its warning. Both may be empty.
func (o *object) finalize(code endpoint.Code, warning string) {
	o.w.t.Helper()
	result, err := o.w.finalized(o.spec, o.state)
	wantCode(o.w.t, err, code)
	wantWarning(o.w.t, result, warning)
}

// wantFinalizerToSpare runs the finalizer, which must leave a working endpoint and nothing else.
func (o *object) wantFinalizerToSpare(theirs endpoint.EndpointSnapshot, code endpoint.Code, warning string) {
	o.w.t.Helper()
	o.finalize(code, warning)
	o.w.wantWorking(theirs)
	o.w.wantClouds("tidb: Approved ACTIVE")
}

var reconcileCall, finalizerCall reconciler = (*endpoint.Client).Reconcile, (*endpoint.Client).ReconcileDisconnect

package regression

import (
	"context"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// stepOnce takes a step and returns the time of the next one.
func stepOnce(t *testing.T, client *endpoint.Client, fleet *endpoint.Fleet) time.Time {
	t.Helper()
	step, err := client.StepFleet(t.Context(), fleet, nil)
	check(t, err)
	return step.Next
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

// callUntilError calls until a call fails, and returns its state.
func (w testbed) callUntilError(call reconciler, spec endpoint.Spec, state string) string {
	w.t.Helper()
	for range 100 {
		result, err := call(w.process(), w.t.Context(), spec, &endpoint.ReconcileOptions{State: state})
		if state = result.State; err != nil {
			return state
		}
		time.Sleep(result.After)
	}
	w.t.Fatal("no call fails")
	return ""
}

package data

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// savedState is a Reconciliation.State and the simulator state at the same moment.
type savedState struct {
	Simulator json.RawMessage
	State     string
}

type reconciler func(context.Context, endpoint.Spec, *endpoint.ReconcileOptions) (endpoint.Reconciliation, error)

// callUntilDone repeats a call until it has no action left, and passes each state to each.
func callUntilDone(t *testing.T, call reconciler, s endpoint.Spec, state string, each func(state string)) string {
	t.Helper()
	for range 300 {
		result, err := call(t.Context(), s, &endpoint.ReconcileOptions{State: state})
		check(t, err)
		state = result.State
		if each(state); result.Action == endpoint.ActionNone {
			return state
		}
		time.Sleep(result.After)
	}
	t.Fatal("the calls did not finish")
	return ""
}

// TestWriteStates saves each state while an endpoint is connected, renamed and then deleted.
func TestWriteStates(t *testing.T) {
	skipUnlessWriting(t)
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Record: true, Seed: 47}})
		var all []savedState
		record := func(state string) { all = append(all, savedState{save(t, clouds.Simulator), state}) }
		state := callUntilDone(t, clouds.Client.Reconcile, spec(clouds, "before"), "", record)
		state = callUntilDone(t, clouds.Client.Reconcile, spec(clouds, "after"), state, record)
		callUntilDone(t, clouds.Client.ReconcileDisconnect, spec(clouds, "after"), state, record)
		write(t, "states.json.gz", all)
	})
}

// Only the state records the endpoint with the earlier name, so a state that is not loaded leaves it behind.
func TestFinalizersContinue(t *testing.T) {
	all := read[[]savedState](t, "states.json.gz")
	if len(all) == 0 {
		t.Fatal("no saved states")
	}
	for i, saved := range all {
		t.Run(fmt.Sprint("after call ", i), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				clouds := load(t, saved.Simulator)
				callUntilDone(t, clouds.Client.ReconcileDisconnect, spec(clouds, "after"), saved.State, func(string) {})
				if left := connections(t, clouds.Simulator); len(left) > 0 {
					t.Errorf("the finalizer left %+v", left)
				}
			})
		})
	}
}

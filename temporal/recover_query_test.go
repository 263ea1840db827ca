package temporal

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

func TestStateQueryRequiresEveryEdit(t *testing.T) {
	t.Parallel()
	e := play(t, time.Hour)
	e.update(time.Minute, UpdateSet, []endpoint.Spec{spec("a"), spec("b"), spec("c")})
	e.update(2*time.Minute, UpdateRemove, []EndpointID{spec("a").ID()})
	e.update(3*time.Minute, UpdateRelease, []EndpointID{spec("b").ID()})
	e.update(4*time.Minute, UpdateLookNow, []EndpointID{})
	e.update(5*time.Minute, UpdatePause, true)
	e.run(time.Hour)

	for _, arguments := range [][]any{nil, {2}, {3}} { // clients of earlier releases pass no number
		var state State
		value, err := e.QueryWorkflow(queryState, arguments...)
		if err == nil {
			err = value.Get(&state)
		}
		if err != nil || !state.Paused {
			t.Errorf("with %v: got %+v and %v, want the last state", arguments, state, err)
		}
	}
	const want = "the worker could replay only 3 of 4 changes"
	if _, err := e.QueryWorkflow(queryState, 4); err == nil || err.Error() != want {
		t.Errorf("got %v, want %q", err, want)
	}
}

package runner

import (
	"strconv"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

func TestUnfinishedCallsAreBounded(t *testing.T) {
	t.Parallel()
	var store unfinishedCalls
	numbered := func(i int) call { return call{spec: model.Spec{Owner: strconv.Itoa(i)}} }
	for i := range maxCallsPerResource + 1 {
		store.keep("ORDERS", unfinishedCall{call: numbered(i)})
		store.keep("ORDERS", unfinishedCall{call: numbered(i)})
	}
	for i := range maxCallsPerResource + 1 {
		if _, found := store.find("Orders", numbered(i)); found != (i > 0) {
			t.Errorf("call %d was found: %t; want only the oldest call to be dropped", i, found)
		}
		store.drop("orders", numbered(i))
	}
	if len(store.calls) != 0 {
		t.Errorf("%d resources remain without a call", len(store.calls))
	}

	for i := range 3 * maxResources {
		if store.keep(strconv.Itoa(i), unfinishedCall{}); len(store.calls) > maxResources {
			t.Fatalf("the store has %d resources", len(store.calls))
		}
	}
}

func TestCallRepeatsOnlyTheSameRequest(t *testing.T) {
	t.Parallel()
	goals := []decide.Goal{decide.Connecting(), decide.Accepting(), decide.Accepting().At("10.0.0.4"), decide.Unregistering(), decide.Unregistering().NoWait(true)}
	for i, a := range goals {
		for j, b := range goals {
			if got := (call{request: a.Request()}).repeats(unfinishedCall{call: call{request: b.Request()}}); got != (i == j) {
				t.Errorf("goal %d repeats goal %d: %t", i, j, got)
			}
		}
	}
}

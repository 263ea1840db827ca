package loader

import (
	"encoding/json"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// savedReconciliation is a result of Reconcile and the simulator state at the same moment.
type savedReconciliation struct {
	State, Spec, Result json.RawMessage
	Action              string
	Looks               int
}

// reconcile calls Reconcile until the endpoint is ready. It passes each result through JSON.
func reconcile(t *testing.T, clouds *endpointtest.Clouds, s endpoint.Spec, last endpoint.Reconciliation, each func(endpoint.Reconciliation)) endpoint.Reconciliation {
	t.Helper()
	for range 300 {
		time.Sleep(last.After)
		result, err := clouds.Client.Reconcile(t.Context(), s, &endpoint.ReconcileOptions{Previous: &last})
		check(t, err)
		each(result)
		if result.Action == endpoint.ActionNone {
			return result
		}
		last = endpoint.Reconciliation{}
		check(t, json.Unmarshal(encode(t, result), &last))
	}
	t.Fatalf("Reconcile did not finish: %+v", last)
	return last
}

// TestWriteReconciliations saves each result of Reconcile while it creates an endpoint and
// then replaces it after a rejection.
func TestWriteReconciliations(t *testing.T) {
	dir := outputDir(t)
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Record: true, Seed: 46}})
		s := spec(clouds, "orders")
		s.MaxReplacements = 1
		var all []savedReconciliation
		record := func(result endpoint.Reconciliation) {
			all = append(all, savedReconciliation{save(t, clouds.Simulator), encode(t, s), encode(t, result), string(result.Action), result.Looks})
			t.Log(len(all)-1, result.Action)
		}
		ready := reconcile(t, clouds, s, endpoint.Reconciliation{}, record)
		check(t, clouds.Simulator.RejectConnection(s.ID().String(), "no"))
		reconcile(t, clouds, s, ready, record)
		write(t, dir, "reconciliations.json.gz", all)
	})
}

func TestReconciliationsContinue(t *testing.T) {
	forEachRecord(t, "reconciliations.json.gz", continueReconciliation)
}

func continueReconciliation(t *testing.T, i int, saved savedReconciliation) {
	t.Run(fmt.Sprint(i, " ", saved.Action), func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			clouds := load(t, saved.State)
			var s endpoint.Spec
			var last endpoint.Reconciliation
			check(t, json.Unmarshal(saved.Spec, &s))
			check(t, json.Unmarshal(saved.Result, &last))
			if string(last.Action) != saved.Action || last.Looks != saved.Looks {
				t.Fatalf("loaded %+v, want action %s and %d reads", last, saved.Action, saved.Looks)
			}
			before := connections(t, clouds.Simulator)["orders"]
			reconcile(t, clouds, s, last, func(endpoint.Reconciliation) {})
			after := connections(t, clouds.Simulator)
			if len(after) != 1 || !after["orders"].works() {
				t.Errorf("connections = %+v, want one that works", after)
			}
			if before.works() && after["orders"] != before {
				t.Errorf("a working connection changed from %+v to %+v", before, after["orders"])
			}
		})
	})
}

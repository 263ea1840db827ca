package regression

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Reconcile waits for the service of a new node group when the spec changes to the default one.
func TestReconcileFollowsASpecToTheDefaultNodeGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		spec.NodeGroup.ID = w.addNodeGroup()
		last, err := w.Client.Reconcile(t.Context(), spec, nil)
		check(t, err)
		for spec.NodeGroup.ID = ""; last.Action != endpoint.ActionNone; {
			time.Sleep(last.After)
			last, err = w.process().Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{State: last.State})
			check(t, err)
		}
		if got := last.Endpoint.Connection.NodeGroup; got != w.Spec.NodeGroup {
			t.Errorf("the endpoint connects to %s, want %s", got, w.Spec.NodeGroup)
		}
	})
}

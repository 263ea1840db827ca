package reconcile_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// TiDB Cloud's status for a deleted resource is not documented, so no removal may depend on a 404.
func TestRemovalsDoNotDependOnA404(t *testing.T) {
	t.Parallel()
	deleteCluster := func(t *testing.T, m *managed) {
		_, err := m.TiDB.BeginDeleteCluster(t.Context(), m.Cluster.ClusterID, nil)
		fixture.Check(t, err)
		time.Sleep(time.Hour)
	}
	disconnect := func(t *testing.T, m *managed) { fixture.Check(t, m.Client.Disconnect(t.Context(), m.Spec, nil)) }
	finalize := func(_ *testing.T, m *managed) { m.deleting = true; m.mustSettle() }
	reject := func(t *testing.T, m *managed) {
		m.Spec.MaxReplacements = 1
		fixture.Check(t, m.Sim.RejectConnection(m.Spec.EndpointID.String(), "no"))
	}
	type steps = []func(*testing.T, *managed)
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		steps steps
		left  int
	}{
		"Disconnect":                           {steps{disconnect}, 0},
		"ReconcileDisconnect":                  {steps{finalize}, 0},
		"Disconnect, cluster deleted":          {steps{deleteCluster, disconnect}, 0},
		"ReconcileDisconnect, cluster deleted": {steps{deleteCluster, finalize}, 0},
		"replacement by Connect":               {steps{reject, func(t *testing.T, m *managed) { m.Connect(t) }}, 1},
		"replacement by Reconcile":             {steps{reject, func(_ *testing.T, m *managed) { m.mustSettle() }}, 1},
	} {
		for _, status := range []int{http.StatusNotFound, http.StatusInternalServerError, http.StatusForbidden} {
			if status == http.StatusForbidden && strings.HasSuffix(name, "cluster deleted") {
				continue // the same response as for a cluster that the API key may not see
			}
			cases.Add(fmt.Sprint(name, " ", status), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					m := newManaged(t, fixture.Options{})
					m.mustSettle()
					fixture.Check(t, m.Sim.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{NotFoundStatus: status}))
					for _, step := range test.steps {
						step(t, m)
					}
					wantLeft(t, m.Clouds, test.left, test.left)
				})
			})
		}
	}
	cases.Run()
}

func TestReconcileNoticesADeletedCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newManaged(t, fixture.Options{})
		m.mustSettle()
		_, err := m.TiDB.BeginDeleteCluster(t.Context(), m.Cluster.ClusterID, nil)
		fixture.Check(t, err)
		time.Sleep(time.Hour)
		if _, err := m.settle(); !errors.Is(err, endpoint.ErrNotFound) {
			t.Errorf("error %v, want ErrNotFound", err)
		}
	})
}

func TestReconcileKeepsTheCallersBudget(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, budget := fixture.New(t, fixture.Options{}), new(tidbcloud.Budget)
		_, err := w.Client.Reconcile(tidbcloud.WithBudget(t.Context(), budget), w.Spec, nil)
		if want := tidbRequests(w, 0); err != nil || budget.Sent() != want {
			t.Errorf("the budget counted %d of %d requests, error %v", budget.Sent(), want, err)
		}
	})
}

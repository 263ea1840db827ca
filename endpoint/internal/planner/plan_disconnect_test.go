package planner_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// From wherever Disconnect may start, the plan changes nothing, is what Disconnect
// does next, and is empty afterwards.
func TestPlanDisconnectIsWhatDisconnectDoes(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range fixture.Situations() {
		cases.Add(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				test.Prepare(t, w)
				before, state := len(w.Sim.Journal()), w.State()
				plan, err := w.Client.PlanDisconnect(t.Context(), w.MinimalSpec(), nil)
				if err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(state, w.State()); diff != "" || w.Writes(before) != 0 {
					t.Errorf("planning wrote %d times and changed (-before +after):\n%s", w.Writes(before), diff)
				}
				before = len(w.Sim.Journal())
				if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(fixture.Changes(plan.Actions), w.ChangesSince(before)); diff != "" {
					t.Errorf("changes (-planned +done):\n%s", diff)
				}
				after, err := w.Client.PlanDisconnect(t.Context(), w.MinimalSpec(), nil)
				if err != nil || len(after.Actions) != 0 {
					t.Errorf("plan afterwards: %v, %v", after, err)
				}
			})
		})
	}
	cases.Run()
}

// What Disconnect refuses, PlanDisconnect refuses with the same words.
func TestPlanDisconnectRefusesWhatDisconnectRefuses(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*testing.T, *fixture.Clouds){
		"of another cluster": func(t *testing.T, w *fixture.Clouds) {
			w.Create(t)
			w.Spec.NodeGroup.Cluster = w.Sim.AddCluster(simulator.Cluster{}).ClusterID
		},
		"bad input": func(_ *testing.T, w *fixture.Clouds) { w.Spec.EndpointID.Name = "" },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				prepare(t, w)
				plan, err := w.Client.PlanDisconnect(t.Context(), w.Spec, nil)
				want := w.Client.Disconnect(t.Context(), w.Spec, nil)
				if err == nil || want == nil || strings.Replace(err.Error(), onlyOnce, "", 1) != want.Error() {
					t.Errorf("PlanDisconnect says %v, Disconnect %v", err, want)
				}
				if diff := cmp.Diff(endpoint.Plan{}, plan); diff != "" {
					t.Errorf("plan (-want +got):\n%s", diff)
				}
			})
		})
	}
}

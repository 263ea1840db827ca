package planner_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// Plan changes nothing, and Connect then does what the plan says.
func TestPlanIsWhatConnectDoes(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range fixture.Situations() {
		cases.Add(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				test.Prepare(t, w)
				before, state := len(w.Sim.Journal()), w.State()
				plan, err := w.Client.Plan(t.Context(), w.Spec, nil)
				if err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(test.Plan, plan.Actions); diff != "" {
					t.Errorf("plan (-want +got):\n%s", diff)
				}
				if diff := cmp.Diff(state, w.State()); diff != "" || w.Writes(before) != 0 {
					t.Errorf("planning wrote %d times and changed (-before +after):\n%s", w.Writes(before), diff)
				}
				if plan.Changes() != (len(fixture.Changes(plan.Actions)) > 0) || plan.Endpoint.ID != w.Spec.EndpointID || plan.Service.NodeGroup.ID == "" {
					t.Errorf("plan %#v", plan)
				}
				before = len(w.Sim.Journal())
				w.Connect(t)
				w.WantConnected(t)
				if diff := cmp.Diff(fixture.Changes(plan.Actions), w.ChangesSince(before)); diff != "" {
					t.Errorf("changes (-planned +done):\n%s", diff)
				}
				after, err := w.Client.Plan(t.Context(), w.Spec, nil)
				if err != nil || len(after.Actions) != 0 || after.Changes() {
					t.Errorf("plan afterwards: %v, %v", after, err)
				}
			})
		})
	}
	cases.Run()
}

// onlyOnce is what a plan adds to an error that Connect and Disconnect would confirm.
const onlyOnce = " (based on a single read)"

// Plan refuses what Connect refuses, with the same error, but at its first look.
func TestPlanRefusesWhatConnectRefuses(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*testing.T, *fixture.Clouds){
		"rejected": func(t *testing.T, w *fixture.Clouds) {
			w.Create(t)
			if err := w.Sim.RejectConnection(w.Spec.EndpointID.String(), "unknown caller"); err != nil {
				t.Fatal(err)
			}
		},
		"no such subnet": func(_ *testing.T, w *fixture.Clouds) { w.Spec.SubnetID.Name = "none" },
		"bad input":      func(_ *testing.T, w *fixture.Clouds) { w.Spec.MaxReplacements = -1 },
		"mismatch":       func(t *testing.T, w *fixture.Clouds) { w.Create(t); w.Spec.SubnetID.Name = "other" },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				prepare(t, w)
				start := time.Now()
				plan, err := w.Client.Plan(t.Context(), w.Spec, nil)
				if took := time.Since(start); took > time.Second {
					t.Errorf("took %v", took)
				}
				_, want := w.Client.Connect(t.Context(), w.Spec, nil)
				if err == nil || want == nil || strings.Replace(err.Error(), onlyOnce, "", 1) != want.Error() {
					t.Errorf("Plan says %v, Connect %v", err, want)
				}
				if diff := cmp.Diff(endpoint.Plan{}, plan); diff != "" {
					t.Errorf("plan (-want +got):\n%s", diff)
				}
			})
		})
	}
}

func TestPlanString(t *testing.T) {
	t.Parallel()
	for want, plan := range map[string]endpoint.Plan{
		"\n  nothing to do\n": {},
		"\n  1. wait until the endpoint service is Active\n  2. create the private endpoint\n": {Actions: []endpoint.Action{endpoint.ActionWaitForService, endpoint.ActionCreateEndpoint}},
	} {
		if got := plan.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for _, action := range endpoint.PossibleActionValues() {
		if text := action.String(); text == string(action) || strings.TrimSpace(text) == "" {
			t.Errorf("%q has no phrase", action)
		}
	}
}

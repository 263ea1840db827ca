package endpoint_test

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// retag connects an endpoint and then changes the tags of its spec.
func (w *world) retag(t *testing.T) endpoint.EndpointSnapshot {
	t.Helper()
	w.spec.Tags = map[string]string{"Team": "sales", "owner": "policy", "tier": "1"}
	before := w.connect(t).Snapshot()
	w.spec.Tags, w.events = map[string]string{"team": "finance", "env": "prod", "TIER": "1"}, nil
	return before
}

func TestChangedTagsAreReported(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const want = `the tags in Azure differ from the spec: env is missing; team is "sales", not "finance"`
		w := newWorld(t, settings{})
		w.retag(t)
		from := len(w.sim.Journal())
		if plan, err := w.client.Plan(t.Context(), w.spec, nil); err != nil || plan.Changes() || !slices.Equal(plan.Warnings, []string{want}) {
			t.Errorf("plan %v, error %v", plan, err)
		}
		if result, err := w.client.Reconcile(t.Context(), w.spec, nil); err != nil || result.Action != endpoint.ActionNone || result.Message != want {
			t.Errorf("%v, message %q, error %v", result.Action, result.Message, err)
		}
		for _, verb := range []string{"Connect", "ConnectAll"} {
			w.events = nil
			check(t, verbs()[verb](t.Context(), w))
			if len(w.events) != 1 || w.events[0].Step != endpoint.StepTags || w.events[0].Message != want {
				t.Errorf("%s: events %+v", verb, w.events)
			}
		}
		if n := w.writes(from); n != 0 {
			t.Errorf("%d writes", n)
		}
	})
}

func TestUpdateTags(t *testing.T) {
	t.Parallel()
	for _, verb := range []string{"Connect", "ConnectAll", "Reconcile"} {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, settings{})
				before := w.retag(t)
				w.spec.UpdateTags = true
				plan, err := w.client.Plan(t.Context(), w.spec, nil)
				if err != nil || !slices.Equal(plan.Actions, []endpoint.Action{endpoint.ActionUpdateTags, endpoint.ActionWaitForEndpoint}) || plan.Warnings != nil {
					t.Errorf("plan %v, error %v", plan, err)
				}
				from := len(w.sim.Journal())
				check(t, verbs()[verb](t.Context(), w))
				after := w.connect(t).Snapshot()
				tags := map[string]string{}
				for name, value := range w.tags(t) {
					tags[strings.ToLower(name)] = value
				}
				if diff := cmp.Diff(map[string]string{"team": "finance", "env": "prod", "tier": "1", "owner": "policy"}, tags); diff != "" {
					t.Errorf("tags (-want +got):\n%s", diff)
				}
				if n := w.writes(from); n != 1 || after != before {
					t.Errorf("%d writes; the endpoint changed from %+v to %+v", n, before, after)
				}
			})
		})
	}
}

func TestUpdateTagsOfAnotherEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, settings{})
		w.retag(t)
		w.spec.UpdateTags, w.spec.SubnetID.Name = true, "other"
		from := len(w.sim.Journal())
		if _, err := w.client.Connect(t.Context(), w.spec, nil); !errors.Is(err, endpoint.ErrMismatch) || w.writes(from) != 0 {
			t.Errorf("error %v after %d writes, want ErrMismatch and none", err, w.writes(from))
		}
	})
}

func TestUpdateTagsFails(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		fault simulator.Fault
		want  error
	}{
		"denied":           {simulator.Fault{Status: http.StatusForbidden}, endpoint.ErrPermission},
		"conflict":         {simulator.Fault{Status: http.StatusPreconditionFailed, Code: "PreconditionFailed"}, nil},
		"failed operation": {simulator.Fault{Code: "InternalServerError", Later: true}, endpoint.ErrFailed},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, settings{})
				w.retag(t)
				w.spec.UpdateTags, w.spec.MaxReplacements = true, 1
				test.fault.Method, test.fault.Path, test.fault.Kind = http.MethodPut, "privateEndpoints/*", simulator.FaultKindRefuse
				check(t, w.sim.InjectFault(test.fault))
				if _, err := w.client.Connect(t.Context(), w.spec, nil); !errors.Is(err, test.want) {
					t.Errorf("error %v, want %v", err, test.want)
				}
				w.connected(t)
			})
		})
	}
}

// A policy that overrides a value must not cause an update in every call.
func TestUpdateTagsThatAPolicyOverrides(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newManaged(t, settings{transport: rewrite(azureHost, `"finance"`, `"sales"`)})
		m.retag(t)
		m.spec.UpdateTags = true
		from := len(m.sim.Journal())
		result := m.mustSettle()
		if m.wantStable(result, nil); m.writes(from) != 1 || !strings.Contains(result.Message, "Azure Policy") {
			t.Errorf("%d writes, message %q", m.writes(from), result.Message)
		}
	})
}

func TestPlanWarnsAboutHostNames(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, settings{})
		for name, want := range map[string]int{"pe-tidb": 0, "pe_tidb": 1} {
			w.spec.EndpointID.Name = name
			if plan, err := w.client.Plan(t.Context(), w.spec, nil); err != nil || len(plan.Warnings) != want {
				t.Errorf("%s: warnings %q, error %v", name, plan.Warnings, err)
			}
		}
	})
}

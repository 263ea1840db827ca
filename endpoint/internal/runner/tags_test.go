package runner_test

import (
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestChangedTagsAreReported(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const want = `the tags in Azure differ from the spec: env is missing; team is "sales", not "finance"`
		w := fixture.New(t, fixture.Options{})
		w.Retag(t)
		from := len(w.Sim.Journal())
		if plan, err := w.Client.Plan(t.Context(), w.Spec, nil); err != nil || plan.Changes() || !slices.Equal(plan.Warnings, []string{want}) {
			t.Errorf("plan %v, error %v", plan, err)
		}
		if result, err := w.Client.Reconcile(t.Context(), w.Spec, nil); err != nil || result.Action != endpoint.ActionNone || result.Message != want {
			t.Errorf("%v, message %q, error %v", result.Action, result.Message, err)
		}
		for _, verb := range []string{"Connect", "ConnectAll"} {
			w.Events = nil
			fixture.Check(t, fixture.Connectors()[verb](t.Context(), w))
			if len(w.Events) != 1 || w.Events[0].Step != endpoint.StepTags || w.Events[0].Message != want {
				t.Errorf("%s: events %+v", verb, w.Events)
			}
		}
		if n := w.Writes(from); n != 0 {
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
				w := fixture.New(t, fixture.Options{})
				before := w.Retag(t)
				w.Spec.UpdateTags = true
				plan, err := w.Client.Plan(t.Context(), w.Spec, nil)
				if err != nil || !slices.Equal(plan.Actions, []endpoint.Action{endpoint.ActionUpdateTags, endpoint.ActionWaitForEndpoint}) || plan.Warnings != nil {
					t.Errorf("plan %v, error %v", plan, err)
				}
				from := len(w.Sim.Journal())
				fixture.Check(t, fixture.Connectors()[verb](t.Context(), w))
				after := w.Connect(t).Snapshot()
				tags := map[string]string{}
				for name, value := range w.Tags(t) {
					tags[strings.ToLower(name)] = value
				}
				if diff := cmp.Diff(map[string]string{"team": "finance", "env": "prod", "tier": "1", "owner": "policy"}, tags); diff != "" {
					t.Errorf("tags (-want +got):\n%s", diff)
				}
				if n := w.Writes(from); n != 1 || after != before {
					t.Errorf("%d writes; the endpoint changed from %+v to %+v", n, before, after)
				}
			})
		})
	}
}

func TestUpdateTagsOfAnotherEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Retag(t)
		w.Spec.UpdateTags, w.Spec.SubnetID.Name = true, "other"
		from := len(w.Sim.Journal())
		if _, err := w.Client.Connect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrMismatch) || w.Writes(from) != 0 {
			t.Errorf("error %v after %d writes, want ErrMismatch and none", err, w.Writes(from))
		}
	})
}

// The ownership check and the write each read the endpoint. Only the second read is written back.
func TestWritesRequireTheCheckedOwner(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		shown  string
		repair bool
	}{
		"no tags":       {shown: `"tags":{}`},
		"another owner": {shown: `"tags":{"tidbprivatelink-fleet":"portal/b"}`},
		"repair":        {shown: `"tags":{}`, repair: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Spec.Owner, w.Spec.Tags = "portal/a", map[string]string{"team": "sales", "cost": "17"}
				var first error
				if test.repair {
					first = endpoint.ErrFailed
					fixture.Check(t, w.Sim.FailNextOperation(w.Spec.ID().String(), "no capacity"))
				}
				if _, err := w.Client.Connect(t.Context(), w.Spec, nil); !errors.Is(err, first) {
					t.Fatalf("error %v, want %v", err, first)
				}
				want, reads := w.Tags(t), 0
				secondRead := func(r *http.Request) bool {
					if r.Method != http.MethodGet || !strings.EqualFold(r.URL.Path, w.Spec.ID().String()) {
						return false
					}
					reads++
					return reads == 2
				}
				w.UseTransport(t, fixture.TransportFunc(w.Sim.Do).Divert(secondRead, func(r *http.Request) (*http.Response, error) {
					response, err := w.Sim.Do(r)
					fixture.Check(t, err)
					return fixture.EditBody(response, func(body string) string { return tagsField.ReplaceAllString(body, test.shown) })
				}), w.Sim.Account().APIKey, policy.RetryOptions{})

				w.Spec.UpdateTags, w.Spec.Tags, want["team"] = true, map[string]string{"team": "finance"}, "finance"
				w.Connect(t)
				if diff := cmp.Diff(want, w.Tags(t)); diff != "" {
					t.Errorf("tags (-want +got):\n%s", diff)
				}
			})
		})
	}
}

var tagsField = regexp.MustCompile(`"tags":\s*\{[^}]*\}`)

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
				w := fixture.New(t, fixture.Options{})
				w.Retag(t)
				w.Spec.UpdateTags, w.Spec.MaxReplacements = true, 1
				test.fault.Method, test.fault.Path, test.fault.Kind = http.MethodPut, "privateEndpoints/*", simulator.FaultKindRefuse
				fixture.Check(t, w.Sim.InjectFault(test.fault))
				if _, err := w.Client.Connect(t.Context(), w.Spec, nil); !errors.Is(err, test.want) {
					t.Errorf("error %v, want %v", err, test.want)
				}
				w.WantConnected(t)
			})
		})
	}
}

func TestPlanWarnsAboutHostNames(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		for name, want := range map[string]int{"pe-tidb": 0, "pe_tidb": 1} {
			w.Spec.EndpointID.Name = name
			if plan, err := w.Client.Plan(t.Context(), w.Spec, nil); err != nil || len(plan.Warnings) != want {
				t.Errorf("%s: warnings %q, error %v", name, plan.Warnings, err)
			}
		}
	})
}

package planner_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A plan names what is known to forbid it. What the credential may not see is no warning, and
// no error either.
func TestPlanWarnings(t *testing.T) {
	t.Parallel()
	lock := func(level simulator.LockLevel) func(*testing.T, *fixture.Clouds) {
		return func(t *testing.T, w *fixture.Clouds) {
			id := w.Spec.EndpointID
			if _, err := w.Sim.AddLock("/subscriptions/"+id.SubscriptionID+"/resourceGroups/"+id.ResourceGroupName, level); err != nil {
				t.Fatal(err)
			}
		}
	}
	role := func(actions ...string) func(*testing.T, *fixture.Clouds) {
		return func(t *testing.T, w *fixture.Clouds) {
			if err := w.Sim.DefineAzureRole("some", actions, nil); err != nil {
				t.Fatal(err)
			}
			if err := w.Sim.AssignRole(w.Spec.EndpointID.SubscriptionID, "some"); err != nil {
				t.Fatal(err)
			}
		}
	}
	plan := func(ctx context.Context, w *fixture.Clouds) (endpoint.Plan, error) {
		return w.Client.Plan(ctx, w.Spec, nil)
	}
	planAll := func(ctx context.Context, w *fixture.Clouds) (endpoint.Plan, error) {
		for result := range w.Client.PlanAll(ctx, []endpoint.Spec{w.Spec}, nil) {
			return result.Plan, result.Err
		}
		return endpoint.Plan{}, nil
	}
	planDisconnect := func(ctx context.Context, w *fixture.Clouds) (endpoint.Plan, error) {
		return w.Client.PlanDisconnect(ctx, w.MinimalSpec(), nil)
	}
	for name, test := range map[string]struct {
		connected bool
		forbid    func(*testing.T, *fixture.Clouds)
		plan      func(context.Context, *fixture.Clouds) (endpoint.Plan, error)
		want      []string
	}{
		"nothing forbids it":               {true, func(*testing.T, *fixture.Clouds) {}, planDisconnect, nil},
		"a lock against deletion":          {true, lock(simulator.LockLevelCanNotDelete), planDisconnect, []string{"locks/", "privateEndpoints/delete"}},
		"a lock against a creation":        {false, lock(simulator.LockLevelReadOnly), plan, []string{"locks/", "privateEndpoints/write"}},
		"a lock against creations of many": {false, lock(simulator.LockLevelReadOnly), planAll, []string{"locks/", "privateEndpoints/write"}},
		"a lock that does not matter":      {false, lock(simulator.LockLevelCanNotDelete), plan, nil},
		"nothing to do in a locked group":  {true, lock(simulator.LockLevelReadOnly), plan, nil},
		"a role that may not delete":       {true, role("*/read", "Microsoft.Network/privateEndpoints/write"), planDisconnect, []string{"no role", "privateEndpoints/delete"}},
		"a role that may, in other words":  {true, role("*/READ", "microsoft.network/*/Delete"), planDisconnect, nil},
		"a role that may not see its own":  {true, role("Microsoft.Network/*/read"), planDisconnect, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				if test.connected {
					w.Connect(t)
				}
				test.forbid(t, w)
				plan, err := test.plan(t.Context(), w)
				if err != nil {
					t.Fatal(err)
				}
				if all := strings.Join(plan.Warnings, "\n"); (len(plan.Warnings) > 0) != (test.want != nil) || !strings.Contains(plan.String(), all) {
					t.Errorf("warnings %q", plan.Warnings)
				}
				for _, want := range test.want {
					if !strings.Contains(strings.Join(plan.Warnings, "\n"), want) {
						t.Errorf("warnings %q, want %q in them", plan.Warnings, want)
					}
				}
			})
		})
	}
}

// A role that may create an endpoint, but not read its address, is found out before anything is
// created. A role that may delete it, but not read the address, deletes it.
func TestRoleThatMayNotReadInterfaces(t *testing.T) {
	t.Parallel()
	for verb, connect := range fixture.Connectors() {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				if err := w.Sim.AssignRole(w.Spec.EndpointID.SubscriptionID, simulator.AzureRolePrivateEndpointDeployer); err != nil {
					t.Fatal(err)
				}
				before := len(w.Sim.Journal())
				err := connect(t.Context(), w)
				if err == nil || !strings.Contains(err.Error(), "Microsoft.Network/networkInterfaces/read") {
					t.Errorf("error %v, want one that names the right", err)
				}
				if n := w.Writes(before); n != 0 {
					t.Errorf("wrote %d times", n)
				}
			})
		})
	}
	t.Run("Disconnect", func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			w.Connect(t)
			before := len(w.Sim.Journal())
			if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
				t.Error(err)
			}
			for _, e := range w.Sim.Journal()[before:] {
				if strings.Contains(e.Resource, "networkInterfaces") {
					t.Errorf("read an interface: %v", e)
				}
			}
		})
	})
}

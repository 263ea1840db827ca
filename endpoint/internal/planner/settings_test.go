package planner_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

func TestPlanComparesSecurityGroups(t *testing.T) {
	t.Parallel()
	const groups = "/subscriptions/00000000-0000-0000-0000-000000000000/resourceGroups/network/providers/Microsoft.Network/applicationSecurityGroups/"
	synctest.Test(t, func(t *testing.T) {
		const field = `"manualPrivateLinkServiceConnections":`
		w := fixture.New(t, fixture.Options{Transport: fixture.Rewrite(fixture.AzureHost, field, `"applicationSecurityGroups":[{"id":"`+groups+`db"}],`+field)})
		w.Spec.Tags = map[string]string{"team": "billing", "hidden-link": "set by Azure"}
		ep := w.Connect(t)
		bare := endpoint.Spec{NodeGroup: ep.FullSpec().NodeGroup, EndpointID: w.Spec.EndpointID, SubnetID: w.Spec.SubnetID}
		bare.MaxReplacements = 1
		changed := bare
		changed.Tags = map[string]string{"TEAM": "sales"}
		changed.ApplicationSecurityGroupIDs = []string{" " + strings.ToUpper(groups+"db"), groups + "web"}

		check := func(name string, spec endpoint.Spec) {
			t.Helper()
			plan, err := w.Client.Plan(t.Context(), spec, nil)
			fixture.Check(t, err)
			got := slices.DeleteFunc(plan.Warnings, func(warning string) bool {
				return strings.Contains(warning, "filter no traffic") || strings.HasPrefix(warning, "this plan is based on one read") || strings.HasPrefix(warning, "the tags in Azure differ")
			})
			if len(got) > 0 {
				t.Errorf("%s: got the warnings %q", name, got)
			}
		}
		check("working endpoint", bare)
		if _, err := w.Client.Plan(t.Context(), changed, nil); !errors.Is(err, endpoint.ErrMismatch) || !strings.Contains(err.Error(), "security group "+groups+"web") {
			t.Errorf("another group for a working endpoint: got the error %v, want ErrMismatch with only that group", err)
		}
		removal, err := w.Client.PlanDisconnect(t.Context(), changed, nil)
		if err != nil || len(removal.Warnings) > 0 {
			t.Errorf("PlanDisconnect: warnings %q, error %v", removal.Warnings, err)
		}

		fixture.Check(t, w.Sim.DisconnectConnection(w.Spec.EndpointID.String()))
		check("replacement with new values", changed)
		if _, err := w.Client.Plan(t.Context(), bare, nil); !errors.Is(err, endpoint.ErrUnusable) || !strings.Contains(err.Error(), groups+"db") {
			t.Errorf("replacement without the group: got the error %v, want ErrUnusable with the group", err)
		}
	})
}

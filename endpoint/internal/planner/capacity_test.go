package planner_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestPlansWarnOfTooFewAddresses(t *testing.T) {
	const full, prefix = "has no free IP address, so the creation will fail", `"addressPrefix":"10.9.0.0/29"`
	for name, test := range map[string]struct {
		existing, added int // in a subnet with three usable addresses
		transport       func(*simulator.Simulator) policy.Transporter
		single, all     string // the warnings of Plan and PlanAll for a new endpoint
	}{
		"exactly enough": {existing: 1, added: 2},
		"too few":        {existing: 1, added: 3, all: "has free IP addresses for only 2 of 3 new endpoints, so the rest will fail"},
		"full":           {existing: 3, added: 2, single: full, all: full},
		"second range":   {existing: 3, added: 3, transport: fixture.Rewrite(fixture.AzureHost, prefix, `"addressPrefixes":["10.9.0.0/29","10.9.1.0/29"]`)},
		"dual stack":     {existing: 3, added: 1, transport: fixture.Rewrite(fixture.AzureHost, prefix, `"addressPrefixes":["10.9.0.0/29","fd00::/64"]`)},
		"not readable":   {existing: 3, added: 1, transport: (&fixture.Site{Denied: "/virtualNetworks/"}).Transport},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Transport: test.transport})
				subnet := w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "small", AddressPrefix: "10.9.0.0/16", SubnetPrefix: "10.9.0.0/29"})
				var err error
				w.Spec.SubnetID, err = privatelink.ParseSubnetID(subnet)
				fixture.Check(t, err)
				w.Spec.MaxReplacements = 1 // the existing endpoints are replaced, which needs no free address
				specs := w.Specs(test.existing + test.added)
				specs[len(specs)-1].SubnetID.ResourceGroupName = "NETWORK"
				for _, spec := range specs[:test.existing] {
					_, err := w.Sim.AddEndpoint(simulator.Endpoint{Name: spec.EndpointID.Name, SubnetID: subnet, State: simulator.EndpointStateFailed})
					fixture.Check(t, err)
				}

				plan, err := w.Client.Plan(t.Context(), specs[test.existing], nil)
				if got := subnetWarning(plan); err != nil || got != test.single {
					t.Errorf("Plan: got %q and %v, want %q", got, err, test.single)
				}
				got := slices.Repeat([]string{"no result"}, len(specs))
				for result := range w.Client.PlanAll(t.Context(), specs, nil) {
					fixture.Check(t, result.Err)
					got[result.Index] = subnetWarning(result.Plan)
				}
				if want := append(make([]string, test.existing), slices.Repeat([]string{test.all}, test.added)...); !slices.Equal(got, want) {
					t.Errorf("PlanAll: got %q, want %q", got, want)
				}
			})
		})
	}
}

// subnetWarning returns a plan's warning about its subnet, without the subnet's name and the remedy.
func subnetWarning(plan endpoint.Plan) string {
	for _, warning := range plan.Warnings {
		if rest, ok := strings.CutPrefix(warning, "subnet small/default "); ok {
			problem, _, _ := strings.Cut(rest, ";")
			return problem
		}
	}
	return ""
}

package planner_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// problemsOf returns the warnings of a plan without their remedies.
func problemsOf(plan endpoint.Plan) string {
	var problems []string
	for _, warning := range plan.Warnings {
		problem, _, _ := strings.Cut(warning, ";")
		problems = append(problems, problem)
	}
	return strings.Join(problems, "\n")
}

// wantProblems checks the plan of the last spec alone, and then the plans of all specs.
func wantProblems(t *testing.T, w *fixture.Clouds, specs []endpoint.Spec, single, all string) {
	t.Helper()
	plan, err := w.Client.Plan(t.Context(), specs[len(specs)-1], nil)
	if got := problemsOf(plan); err != nil || got != single {
		t.Errorf("Plan: got %q and %v, want %q", got, err, single)
	}
	var got []string
	for result := range w.Client.PlanAll(t.Context(), specs, nil) {
		fixture.Check(t, result.Err)
		got = append(got, problemsOf(result.Plan))
	}
	if len(got) != len(specs) || !slices.Equal(slices.Compact(got), []string{all}) {
		t.Errorf("PlanAll: got %q, want %q for each spec", slices.Compact(got), all)
	}
}

func withPolicies(policies string) func(*simulator.Simulator) policy.Transporter {
	const field = `"privateEndpointNetworkPolicies":`
	return fixture.Rewrite(fixture.AzureHost, field+`"Disabled"`, field+policies)
}

func TestPlansWarnOfGroupsThatFilterNothing(t *testing.T) {
	t.Parallel()
	const problem = "the application security groups filter no traffic, because the network policies of subnet vnet/default do not apply security groups"
	for policies, want := range map[string]string{
		`"Disabled"`: problem, `"RouteTableEnabled"`: problem, `"Enabled"`: "", `"NetworkSecurityGroupEnabled"`: "", `"Unknown"`: "", `null`: "",
	} {
		t.Run(policies, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Transport: withPolicies(policies)})
				wantProblems(t, w, w.Specs(2), "", "")
				w.Spec.ApplicationSecurityGroupIDs = []string{w.AddSecurityGroup(t, "db", "eastus2")}
				wantProblems(t, w, w.Specs(2), want, want)
				w.Connect(t)
				wantProblems(t, w, []endpoint.Spec{w.Spec}, want, want)
			})
		})
	}
}

func TestPlansWarnOfTheMembersOfAGroup(t *testing.T) {
	t.Parallel()
	const (
		tooMany     = "application security group db would have at least 51 members, and connections can fail if a security rule uses a group with more than 50"
		twoNetworks = "application security group db would have members in 2 virtual networks (other, vnet), but Azure allows only one"
	)
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		existing, from, to int  // the specs from one index to another are planned
		otherNetwork       bool // for the last spec
		single, all        string
	}{
		"50 new":                {to: 50},
		"51 new":                {to: 51, all: tooMany},
		"50 with their own":     {existing: 49, to: 50},
		"51 with other members": {existing: 50, from: 50, to: 51, single: tooMany, all: tooMany},
		"two new networks":      {to: 2, otherNetwork: true, all: twoNetworks},
		"a member elsewhere":    {existing: 1, from: 1, to: 2, otherNetwork: true, single: twoNetworks, all: twoNetworks},
	} {
		cases.Add(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Transport: withPolicies(`"Enabled"`)})
				group := w.AddSecurityGroup(t, "db", "eastus2")
				w.Spec.ApplicationSecurityGroupIDs = []string{group}
				specs := w.Specs(test.to)
				last := &specs[test.to-1]
				last.ApplicationSecurityGroupIDs = []string{strings.Replace(group, "/network/", "/NETWORK/", 1)}
				if test.otherNetwork {
					var err error
					last.SubnetID, err = privatelink.ParseSubnetID(w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "other", AddressPrefix: "10.9.0.0/16"}))
					fixture.Check(t, err)
				}
				for result := range w.Client.ConnectAll(t.Context(), specs[:test.existing], nil) {
					fixture.Check(t, result.Err)
				}
				wantProblems(t, w, specs[test.from:], test.single, test.all)
			})
		})
	}
	cases.Run()
}

func TestPlansWarnOfAFullVirtualNetwork(t *testing.T) {
	t.Parallel()
	const problem = "virtual network vnet would have 1001 private endpoints, but Azure supports only 1000 in a virtual network"
	for name, test := range map[string]struct {
		existing, added int
		policies        string
		single, all     string
	}{
		"exactly full":  {existing: 998, added: 2, policies: `"Disabled"`},
		"one too many":  {existing: 998, added: 3, policies: `"Disabled"`, all: problem},
		"already full":  {existing: 1000, added: 1, policies: `"Disabled"`, single: problem, all: problem},
		"High Scale":    {existing: 1000, added: 1, policies: `"Basic"`},
		"unknown scale": {existing: 1000, added: 1, policies: `"Premium"`},
		"never set":     {existing: 1000, added: 1, policies: `null`, single: problem, all: problem},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const field = `"privateEndpointVNetPolicies":`
				other := `{"name":"other","properties":{"privateEndpoints":[{}` + strings.Repeat(`,{}`, test.existing-1) + `]}},`
				w := fixture.New(t, fixture.Options{Transport: fixture.Rewrite(fixture.AzureHost, `"subnets":[`, field+test.policies+`,"subnets":[`+other)})
				wantProblems(t, w, w.Specs(test.added), test.single, test.all)
			})
		})
	}
}

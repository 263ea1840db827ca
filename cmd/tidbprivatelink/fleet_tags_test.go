package main

import (
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Somebody creates an endpoint after the fleet has listed its resource group. The fleet never adds its
// ownership tags to an existing endpoint, so it must warn only if the file's tags differ.
func TestFleetComparesOnlyTheFilesTagsOfAnEndpointThatItsListMissed(t *testing.T) {
	for name, test := range map[string]struct {
		tags  string
		warns bool
	}{
		"no tags":    {"{}", false},
		"same tags":  {"{Team: billing}", false},
		"other tags": {"{team: orders}", true},
	} {
		t.Run(name, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				r := f.planFleet(shop("theirs\n  tags: " + test.tags))
				_, err := f.sim.AddEndpoint(simulator.Endpoint{Name: "theirs", SubnetID: f.s.defaults.subnet, Tags: map[string]string{"team": "billing"}})
				f.check(err)
				planned := r.planMembers(t.Context())[0]
				f.check(planned.err)
				applied, err := r.apply(t.Context())
				f.check(err)
				for run, warnings := range map[string][]string{"dry run": planned.plan.Warnings, "run": applied.warnings} {
					if text := strings.Join(warnings, "\n"); strings.Contains(text, "tags in Azure differ") != test.warns || strings.Contains(text, "is missing") {
						t.Errorf("%s: got warnings %q", run, warnings)
					}
				}
			})
		})
	}
}

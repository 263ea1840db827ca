package main

import (
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// wantWrongCluster checks that a run is rejected before it changes anything, because of its cluster.
func (f *fixture) wantWrongCluster(text string, o fleetOptions) {
	f.t.Helper()
	file, err := parseFleet(strings.NewReader(text))
	f.check(err)
	o.yes, o.changed = true, func(string) bool { return false }
	if _, err := (&app{}).newFleetRun(f.t.Context(), f.another().s, file, o); exitOf(err) != exitUsage || !strings.Contains(err.Error(), "another cluster") {
		f.t.Errorf("got %v, want a usage error about the cluster", err)
	}
}

// Two environments share a fleet name. The user means staging, but the default cluster is production's.
func TestFleetRejectsTheWrongDefaultCluster(t *testing.T) {
	for name, c := range map[string]struct {
		file, group    string
		adopted, prune bool
	}{
		"same resource group":    {file: shop("staging"), group: worldGroup},
		"another resource group": {file: shop("staging"), group: "staging"},
		"adopted endpoint":       {file: shop("staging"), group: worldGroup, adopted: true},
		"no entries":             {file: "name: shop\nendpoints: []", group: worldGroup},
		"pruning":                {file: shop("staging"), group: "staging", prune: true},
	} {
		t.Run(name, func(t *testing.T) {
			withFixture(t, func(_ *testing.T, f *fixture) {
				f.applyFleet(shop("production"))
				f.sim.AddResourceGroup("staging", "eastus2")
				staging := f.another()
				staging.s.defaults.cluster, staging.s.defaults.resourceGroup = f.sim.AddCluster(simulator.Cluster{}).ClusterID, c.group
				if c.adopted {
					staging.connect(names{}, "staging")
				}
				staging.applyWithoutPruning(shop("staging"))
				f.wantWrongCluster(c.file, fleetOptions{delete: !c.prune, prune: c.prune})
			})
		})
	}
}

// Two projects share a cluster name and a fleet name. After one cluster is deleted, its name selects the other.
func TestFleetRejectsTheNamesakeOfADeletedCluster(t *testing.T) {
	for name, c := range map[string]struct {
		file    string
		remains bool
	}{
		"the endpoint remains": {shop("staging"), true},
		"no entries":           {"name: shop\nendpoints: []", true},
		"repeated deletion":    {shop("staging"), false},
	} {
		t.Run(name, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				cluster := f.s.clusterName(t.Context(), f.s.defaults.cluster)
				other := f.sim.AddCluster(simulator.Cluster{DisplayName: cluster, ProjectID: f.sim.AddProject("production")}).ClusterID
				f.another().applyWithoutPruning("defaults: {cluster: '" + other + "', subnet: " + f.subnetInNewSubscription() + "}\n" + shop("production"))
				header := "defaults: {cluster: " + cluster + "}\n"
				if c.remains {
					f.another().applyWithoutPruning(header + shop("staging"))
				}
				f.deleteCluster(f.s.defaults.cluster)
				time.Sleep(2 * time.Hour)
				f.wantWrongCluster(header+c.file, fleetOptions{delete: true})
			})
		})
	}
}

package main

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An endpoint is handed over to a fleet that uses two clusters, but its cluster tag names the wrong
// cluster or node group. Somebody deletes it in Azure after pruning has made its plan. The plan has seen
// the registration, so pruning must delete it, fail or warn.
func TestPruningReportsARegistrationThatContradictsTheClusterTag(t *testing.T) {
	for _, wrong := range []string{"cluster", "node group"} {
		t.Run(wrong, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				second := f.sim.AddCluster(simulator.Cluster{}).ClusterID
				file := shop("a", "c\n  cluster: '"+second+"'")
				f.applyFleet(file)
				f.connect(names{}, "b")
				tag := second
				if wrong == "node group" {
					tag = f.s.defaults.cluster + "/" + f.secondNodeGroup()
				}
				f.setTags("b", map[string]string{ownertag.Fleet: "shop", ownertag.Cluster: tag})
				time.Sleep(time.Hour)

				r := f.another().planFleet(file)
				f.deleteInAzure(f.onlyID("b"))
				d, err := r.apply(t.Context())
				if err != nil {
					if deletions := d.data.(fleetView).Deletions; len(deletions) != 1 || deletions[0].Deleted {
						t.Fatalf("got %v and deletions %+v, want only the deletion of b to fail", err, deletions)
					}
					return
				}
				time.Sleep(time.Hour)
				if len(d.warnings) == 0 && f.hasRegistration("b") {
					t.Errorf("pruning succeeded without a warning, but the registration of b remains: %q", d.rows)
				}
			})
		})
	}
}

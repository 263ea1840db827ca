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

// An endpoint is handed over to a fleet with the fleet's cluster in its tag, but it is registered with a
// cluster that the file does not use. Its deletion in Azure starts just before or after the plan. The plan
// has read the registration, so pruning must delete it, fail or warn.
func TestPruningReportsARegistrationAtAClusterOutsideTheFile(t *testing.T) {
	for _, when := range []string{"after the plan", "just before the plan"} {
		t.Run(when, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.applyFleet(shop("a"))
				f.connect(names{cluster: f.sim.AddCluster(simulator.Cluster{}).ClusterID}, "b")
				f.setTags("b", map[string]string{ownertag.Fleet: "shop", ownertag.Cluster: f.s.defaults.cluster})
				time.Sleep(time.Hour)

				var r *fleetRun
				if when == "after the plan" {
					r = f.another().planFleet(shop("a"))
					f.deleteInAzure(f.onlyID("b"))
				} else {
					_, err := f.s.azure.BeginDeletePrivateEndpoint(t.Context(), f.onlyID("b"), nil)
					f.check(err)
					r = f.another().planFleet(shop("a"))
				}
				d, err := r.apply(t.Context())
				if f.refusal(err); err != nil {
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

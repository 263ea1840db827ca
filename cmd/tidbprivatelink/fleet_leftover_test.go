package main

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// registrationsOf returns the registrations of all endpoints with a name.
func (f *fixture) registrationsOf(name string) (all []string) {
	for _, c := range f.sim.Snapshot().Connections {
		if lastSegment(c.EndpointID) == name {
			all = append(all, c.NodeGroupID+" "+string(c.State)+" message="+c.Message)
		}
	}
	return all
}

// A fleet's endpoint is disconnected and then deleted in Azure, so TiDB Cloud has no message about its
// registration. Another team reuses the name for another cluster. Pruning must warn about the old registration.
func TestPruningWarnsOfTheRegistrationOfADisconnectedEndpointWhoseNameWasReused(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a", "b"))
		id := f.onlyID("b")
		f.check(f.sim.DisconnectConnection(id.String()))
		f.deleteInAzure(id)
		time.Sleep(time.Hour)
		f.connect(names{cluster: f.sim.AddCluster(simulator.Cluster{}).ClusterID}, "b")
		time.Sleep(time.Hour)

		d, err := f.another().planFleet(shop("a")).apply(t.Context())
		f.check(err)
		if left := f.registrationsOf("b"); len(left) > 1 && !strings.Contains(strings.Join(d.warnings, "\n"), id.String()) {
			t.Errorf("pruning succeeded without a warning, but the old registration remains: %q", left)
		}
	})
}

// A fleet's endpoint is disconnected and then deleted in Azure. Its entry moves to the default node group,
// and the fleet creates it there. Pruning the entry later must delete the old registration or warn about it.
func TestPruningWarnsOfTheRegistrationOfAnEntryThatMovedToTheDefaultNodeGroup(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a", "b\n  nodeGroup: '"+f.secondNodeGroup()+"'"))
		id := f.onlyID("b")
		f.check(f.sim.DisconnectConnection(id.String()))
		f.deleteInAzure(id)
		time.Sleep(time.Hour)
		warnings := f.another().applyWithoutPruning(shop("a", "b"))
		time.Sleep(time.Hour)

		d, err := f.another().planFleet(shop("a")).apply(t.Context())
		f.check(err)
		time.Sleep(time.Hour)
		if left := f.registrationsOf("b"); len(left) > 0 && len(warnings)+len(d.warnings) == 0 {
			t.Errorf("pruning reported %q and no run warned, but a registration remains: %q", d.rows[1:], left)
		}
	})
}

// A fleet's endpoint was deleted in Azure, and its entry moved to another cluster. When the entry is pruned,
// TiDB Cloud lists the old registration, but denies one read of its endpoint service. Pruning must warn.
func TestPruningReportsAnOldRegistrationIfItsServiceIsDenied(t *testing.T) {
	for _, read := range []string{"allowed", "denied"} {
		t.Run(read, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				old := f.sim.AddCluster(simulator.Cluster{}).ClusterID
				f.applyFleet(shop("a", "b\n  cluster: '"+old+"'"))
				f.deleteInAzure(f.onlyID("b"))
				time.Sleep(time.Hour)
				warnings := f.another().applyWithoutPruning(shop("a", "b"))
				time.Sleep(time.Hour)
				if read == "denied" {
					f.check(f.sim.InjectFault(simulator.Fault{Method: http.MethodGet, Path: "clusters/" + old + "/**", Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden}))
				}

				d, err := f.another().planFleet(shop("a")).apply(t.Context())
				f.check(err)
				time.Sleep(time.Hour)
				if left := f.registrationsOf("b"); len(left) > 0 && len(warnings)+len(d.warnings) == 0 {
					t.Errorf("pruning reported %q and no run warned, but a registration remains: %q", d.rows[2:], left)
				}
			})
		})
	}
}

package main

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// An endpoint was deleted in Azure, and its registration remains at a cluster that is not the default.
// TiDB Cloud denies the list of all clusters' registrations. Disconnect must warn that it could not
// search the other clusters, instead of reporting that there is nothing to delete.
func TestDisconnectWarnsIfTheSearchOfOtherClustersIsDenied(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.connect(names{cluster: f.sim.AddCluster(simulator.Cluster{}).ClusterID}, "orders")
		f.deleteInAzure(f.onlyID("orders"))
		time.Sleep(time.Hour)
		f.check(f.sim.InjectFault(simulator.Fault{Path: "/v1beta1/clusters/-/**", Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Times: -1}))
		warned := false
		f.s.warn = func(string) { warned = true }
		warnings, err := f.disconnect(names{}, "orders")
		f.check(err)
		if !warned && len(warnings) == 0 && f.hasRegistration("orders") {
			t.Error("the registration remains and a part of the search failed, but disconnect succeeded without a warning")
		}
	})
}

// A fleet has an endpoint in a second subscription, at a cluster of the default project. The entry is
// removed, and the fleet is deleted with --all-clusters and an API key that is limited to another
// project. TiDB Cloud denies the list of the default project, so the command must warn or fail.
func TestDeleteAtAllClustersWarnsIfTheDefaultProjectIsDenied(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.check(f.sim.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{DefaultProjectOnly: true}))
		project := f.sim.AddProject("analytics")
		reports := "reports\n  cluster: '" + f.sim.AddCluster(simulator.Cluster{ProjectID: project}).ClusterID + "'"
		subnet := f.sim.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: f.sim.AddSubscription(simulator.AzureRoleOwner), ResourceGroup: "spoke", Name: "spoke"})
		f.applyFleet(shop(reports, "orders\n  subnet: "+subnet))
		time.Sleep(time.Hour)

		m, _, _ := machineFor(nil, "")
		a, key := &app{machine: m, quiet: true}, f.sim.AddAPIKey(simulator.RoleProjectOwner, project)
		parts := worldParts(f.sim, a.clock, nil)
		credential, err := tidbcloud.NewCredential(key.Public, string(key.Private))
		f.check(err)
		parts.tidb = credential
		s, err := a.connectTo(parts)
		f.check(err)
		warned := false
		s.warn = func(string) { warned = true }
		file, err := parseFleet(strings.NewReader(shop(reports)))
		f.check(err)
		r, err := a.newFleetRun(t.Context(), s, file, fleetOptions{delete: true, allClusters: true, yes: true, changed: func(string) bool { return false }})
		f.check(err)
		d, err := r.apply(t.Context())
		f.check(err)
		if !warned && len(d.warnings) == 0 && len(f.inAzure("orders")) > 0 {
			t.Error("the fleet still owns orders, but --delete --all-clusters succeeded without a warning")
		}
	})
}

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

// A fleet's cluster is outside the default project, and an endpoint that has left the file is in another
// subscription. TiDB Cloud answers one read of the cluster with 404. --delete must delete that endpoint, fail or warn.
func TestDeleteSearchesTheClustersProjectAfterOneNotFound(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.check(f.sim.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{DefaultProjectOnly: true}))
		cluster := f.sim.AddCluster(simulator.Cluster{ProjectID: f.sim.AddProject("shop")}).ClusterID
		header := "defaults: {cluster: '" + cluster + "'}\n"
		f.applyWithoutPruning(header + shop("a", "b\n  subnet: "+f.subnetInNewSubscription()))
		time.Sleep(time.Hour)
		file, err := parseFleet(strings.NewReader(header + shop("a")))
		f.check(err)
		f = f.another()
		plan := func() *fleetRun {
			r, err := (&app{}).newFleetRun(t.Context(), f.s, file, fleetOptions{delete: true, yes: true, changed: func(string) bool { return false }})
			f.check(err)
			return r
		}
		if n := plan().deletions.Deletions(); n != 2 {
			t.Fatalf("got %d deletions without the fault, want 2", n)
		}
		f.check(f.sim.InjectFault(simulator.Fault{Method: http.MethodGet, Path: "clusters/" + cluster, Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "49900004"}))

		d, err := plan().apply(t.Context())
		if f.check(err); len(f.inAzure("b")) > 0 && len(d.warnings) == 0 {
			t.Errorf("--delete succeeded without a warning, but %s remains: %q", f.inAzure("b"), d.rows)
		}
	})
}

// One list of the other clusters' registrations fails with 404, which does not prove that they have none.
func TestLeftoversReportAListThatWasNotFound(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		spec, err := names{}.newSpec(f.s.defaults, wish{}, "orders")
		f.check(err)
		f.check(f.sim.InjectFault(simulator.Fault{Path: "/v1beta1/clusters/-/**", Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "49900004"}))
		if l := f.s.searchAgain(t.Context(), deletion{spec: spec}, true); !l.incomplete || len(l.warnings) != 1 {
			t.Errorf("got %+v, want a warning about the failed search", l)
		}
	})
}

package tolerance

import (
	"path"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// What cleanups do with a registration whose private endpoint has been deleted.
const (
	deleted  = "deleted"
	withFlag = "deleted only with HostNamesUnused"
	kept     = "kept"
)

// A successor is the private endpoint that has taken the name or the IP address of a deleted endpoint.
type successor struct {
	name                  string
	sameName, sameAddress bool
	state                 simulator.EndpointState
	// target is how Azure shows the service of another cluster, which the successor connects to. If it is nil,
	// the successor connects to the registration's cluster.
	target func(string) string
}

var successors = []successor{
	{name: "none"},
	{name: "another cluster's, Pending", sameName: true, state: simulator.EndpointStateDiscovered, target: suffix("")},
	{name: "another cluster's", sameName: true, target: suffix("")},
	{name: "another cluster's at the address", sameName: true, sameAddress: true, target: suffix("")},
	{name: "a vendor's at the address", sameName: true, sameAddress: true, target: otherSubscription},
	{name: "a vendor's by alias at the address", sameName: true, sameAddress: true, target: alias},
	{name: "a storage account's at the address", sameName: true, sameAddress: true, target: rewrite(`Network/privateLinkServices/.*`, "Storage/storageAccounts/files")},
	{name: "this cluster's at the address", sameAddress: true},
}

// A harmless spelling leaves a cleanup as it is. A value that cannot be parsed keeps more, and never less.
func TestLeftovers(t *testing.T) {
	t.Parallel()
	usual := []string{deleted, deleted, deleted, withFlag, deleted, withFlag, deleted, withFlag}
	cases := testsize.Matrix(t, 2)
	for _, test := range []struct {
		name   string
		change change
		want   []string // for each successor
	}{
		{"none", all(), usual},
		{"service with a trailing slash", spell(serviceName, suffix("/")), usual},
		{"address with a prefix length", spell(registeredAddress, suffix("/32")), usual},
		{"service as an alias", spell(serviceName, alias), []string{deleted, kept, kept, kept, kept, kept, kept, withFlag}},
		{"target as a name", spell(azureTarget, path.Base), []string{deleted, kept, kept, kept, kept, withFlag, kept, withFlag}},
		{"address is masked", spell(registeredAddress, rewrite(`\d+$`, "*")), []string{withFlag, withFlag, withFlag, withFlag, withFlag, withFlag, withFlag, withFlag}},
		{"address in Azure is IPv6", spell(azureAddress, to("fd00:db8::4")), []string{deleted, withFlag, withFlag, withFlag, deleted, withFlag, deleted, withFlag}},
	} {
		for i, next := range successors {
			cases.Add(test.name+"/"+next.name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					w := newLoneWorld(t, difference{}, simulator.EndpointStateActive)
					registration := w.truth(w.Spec).registration
					w.cloud.change = all(w.handOver(next), test.change)
					if got := w.cleanUpTwice(registration); got != test.want[i] {
						t.Errorf("the registration was %s, want it %s", got, test.want[i])
					}
				})
			})
		}
	}
	cases.Run()
}

// handOver deletes the private endpoint in Azure and adds its successor. The result shows the successor's target.
func (w *world) handOver(next successor) change {
	added := simulator.Endpoint{Name: "next", SubnetID: w.Spec.SubnetID.String(), State: next.state, PrivateIPAddress: "10.0.0.77"}
	if next.sameName {
		added.Name = w.Spec.EndpointID.Name
	}
	if next.sameAddress {
		added.PrivateIPAddress = w.Simulator.Snapshot().PrivateEndpoints[0].PrivateIPAddress
	}
	shown := all()
	if next.target != nil {
		added.ClusterID, shown = w.Simulator.AddCluster(simulator.Cluster{}).ClusterID, spell(azureTarget, next.target)
	}
	_, err := w.Azure.BeginDeletePrivateEndpoint(w.t.Context(), w.Spec.ID(), nil)
	check(w.t, err)
	time.Sleep(10 * time.Minute)
	if next.sameName || next.sameAddress {
		_, err = w.Simulator.AddEndpoint(added)
		check(w.t, err)
	}
	return shown
}

// cleanUpTwice runs a cleanup without HostNamesUnused and then with it, and returns what happened to a registration.
func (w *world) cleanUpTwice(registration string) string {
	gone := func(options *endpoint.DeleteFindingsOptions) bool {
		_ = w.cleanUp(w.Spec.NodeGroup.Cluster, options) // it reports each finding that it skips
		return (&exchange{cloud: w.cloud}).registration(registration).ID == ""
	}
	switch {
	case gone(nil):
		return deleted
	case gone(hostNamesUnused):
		return withFlag
	}
	return kept
}

func TestAuditShowsValuesThatItCannotCompare(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newLoneWorld(t, difference{change: spell(serviceName, alias)}, simulator.EndpointStateActive)
		service := w.Simulator.Snapshot().PrivateLinkServices[0].ID
		audit, err := w.audit(t.Context(), w.Spec.NodeGroup.Cluster)
		check(t, err)
		if len(audit.Findings) != 1 {
			t.Fatalf("got the findings %v, want one", audit.Findings)
		}
		f := audit.Findings[0]
		want := "TiDB Cloud shows the endpoint as Active, but its target " + service + " does not match the endpoint service " + alias(service)
		if f.Found != want || len(f.SafeToDelete) > 0 || !strings.HasPrefix(f.Remedy, "keep the registration, because the endpoint may be in use") {
			t.Errorf("got %q, safe to delete in %v, with the remedy %q; want %q, and advice to keep it", f.Found, f.SafeToDelete, f.Remedy, want)
		}

		printed, _ := w.runCLI("audit", "--cluster", w.Spec.NodeGroup.Cluster, "-o", "json") // a finding gives exit code 3
		if !strings.Contains(printed, "tidbprivatelink inspect ") || strings.Contains(printed, "--delete") || strings.Contains(printed, "disconnect") {
			t.Errorf("the CLI must suggest only inspect:\n%s", printed)
		}
	})
}

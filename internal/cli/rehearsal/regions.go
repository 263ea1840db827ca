package rehearsal

import (
	"fmt"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// regionAssumptions reports each entry that links a cluster and a virtual network which both have endpoints, but
// are not known to share a region. A fleet file has no regions, so only existing endpoints can show that.
func regionAssumptions(state simulator.Snapshot, entries []endpoint.Spec) (made []Assumption) {
	clusterOf, r := clusterIDs(state), regions{}
	for _, e := range state.PrivateEndpoints {
		if cluster := clusterOf[strings.ToLower(e.Target)]; cluster != "" {
			r.add(cluster, networkOf(e.SubnetID))
		}
	}
	for i, spec := range entries {
		cluster, network := clusterOf[strings.ToLower(spec.NodeGroup.Cluster)], networkOf(spec.SubnetID.String())
		if r[cluster] != "" && r[network] != "" && r.root(cluster) != r.root(network) {
			r.add(cluster, network)
			made = append(made, Assumption{i, fmt.Sprintf("virtual network %s is in the region of cluster %s", spec.SubnetID.VirtualNetworkName, spec.NodeGroup.Cluster)})
		}
	}
	return made
}

func networkOf(subnetID string) string {
	network, _, _ := strings.Cut(strings.ToLower(subnetID), "/subnets/")
	return network
}

// regions is a disjoint-set forest of clusters and virtual networks. It maps each to its parent, and a root to itself.
type regions map[string]string

// add puts a cluster and a network into one region.
func (r regions) add(cluster, network string) {
	for _, member := range []string{cluster, network} {
		if r[member] == "" {
			r[member] = member
		}
	}
	r[r.root(network)] = r.root(cluster)
}

func (r regions) root(member string) string {
	for r[member] != member {
		r[member] = r[r[member]]
		member = r[member]
	}
	return member
}

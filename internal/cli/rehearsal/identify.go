package rehearsal

import (
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// identify handles a file that now specifies a cluster or a node group in another way, such as by ID instead of
// by name. That is likely only if all of its endpoints agree. Otherwise the file moves an endpoint, which fails.
func (r *run) identify(entries []endpoint.Spec) {
	current := map[string]endpoint.NodeGroupID{}
	for _, c := range r.sim.Snapshot().Connections {
		current[strings.ToLower(c.EndpointID)] = endpoint.NodeGroupID{Cluster: c.ClusterID, ID: c.NodeGroupID}
	}
	var existing []int
	clusters, groups := spellings[string]{}, spellings[endpoint.NodeGroupID]{}
	for i, spec := range entries {
		if at, ok := current[strings.ToLower(spec.EndpointID.String())]; ok {
			existing = append(existing, i)
			clusters.add(at.Cluster, spec.NodeGroup.Cluster)
			groups.add(at, spec.NodeGroup.ID)
		}
	}
	for _, i := range existing {
		id, group := entries[i].EndpointID.String(), entries[i].NodeGroup
		at := current[strings.ToLower(id)]
		if clusters.takeOnly(at.Cluster) {
			r.assume(i, fact{Kind: "sameCluster", EndpointID: id, Cluster: group.Cluster})
		}
		if groups.takeOnly(at) {
			r.assume(i, fact{Kind: "sameNodeGroup", EndpointID: id, Cluster: group.Cluster, NodeGroup: group.ID})
		}
	}
}

// identifyUnused handles a cluster that has endpoints, but that the file no longer uses. A run would ignore those
// endpoints. The file probably specifies their cluster in another way, so identifyUnused pairs the cluster
// with one that has no endpoints. If that is wrong, the plan shows too many deletions instead of too few.
func (r *run) identifyUnused(f File) {
	state := r.sim.Snapshot()
	ids, inUse := clusterIDs(state), map[string]bool{}
	for _, c := range state.Connections {
		inUse[c.ClusterID] = true
	}
	type mention struct {
		entry   int
		cluster string
	}
	var mentions []mention // the other clusters first, because a file lists them in order to prune
	for _, group := range f.Others {
		mentions = append(mentions, mention{NoEntry, group.Cluster})
	}
	for i, spec := range f.Entries {
		mentions = append(mentions, mention{i, spec.NodeGroup.Cluster})
	}
	seen := map[string]bool{}
	for _, m := range mentions {
		seen[ids[strings.ToLower(m.cluster)]] = true
	}
	var unused []string // one endpoint of each such cluster
	for _, c := range state.Connections {
		if !seen[c.ClusterID] {
			seen[c.ClusterID], unused = true, append(unused, c.EndpointID)
		}
	}
	for _, m := range mentions {
		if !inUse[ids[strings.ToLower(m.cluster)]] {
			unused = slices.DeleteFunc(unused, func(id string) bool {
				return r.assume(m.entry, fact{Kind: "sameCluster", EndpointID: id, Cluster: m.cluster})
			})
		}
	}
}

// clusterIDs returns the ID of each cluster by its ID, its name and its endpoint services, in lower case.
func clusterIDs(state simulator.Snapshot) map[string]string {
	ids := map[string]string{}
	for _, c := range state.Clusters {
		ids[c.ID], ids[strings.ToLower(c.DisplayName)] = c.ID, c.ID
		for _, g := range c.NodeGroups {
			ids[strings.ToLower(g.ServiceID)] = c.ID
		}
	}
	return ids
}

// spellings contains the ways in which the entries specify each cluster or node group.
type spellings[K comparable] map[K]map[string]bool

func (s spellings[K]) add(key K, text string) {
	if s[key] == nil {
		s[key] = map[string]bool{}
	}
	s[key][strings.ToLower(text)] = true
}

// takeOnly removes a key, and reports whether it had exactly one spelling.
func (s spellings[K]) takeOnly(key K) bool {
	defer delete(s, key)
	return len(s[key]) == 1
}

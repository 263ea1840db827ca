// Package rehearsal prepares a simulator for a fleet file that describes real clouds. The simulator cannot check
// what the file refers to, so it assumes that those things exist, and reports each assumption.
package rehearsal

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Assumption is something that a run needs, and that the simulator cannot check.
type Assumption struct {
	// Entry is the index of the first entry that needs it, or [NoEntry].
	Entry int
	// Text completes the sentence "The simulator assumes that".
	Text string
}

// NoEntry is the Entry of an assumption about a cluster or node group that no entry uses.
const NoEntry = -1

// fact is the argument of the simulator's Assume command.
type fact struct {
	Kind       string `json:"kind"`
	Cluster    string `json:"cluster,omitzero"`
	NodeGroup  string `json:"nodeGroup,omitzero"`
	ResourceID string `json:"resourceId,omitzero"`
	EndpointID string `json:"endpointId,omitzero"`
	Address    string `json:"address,omitzero"`
}

// apply returns the statement to report, which can be "".
func (f fact) apply(sim *simulator.Simulator) (string, error) {
	arguments, err := json.Marshal(f)
	if err != nil {
		return "", err
	}
	response, err := sim.Apply("Assume", arguments)
	if err != nil {
		return "", err
	}
	var result struct{ Assumed string }
	err = json.Unmarshal(response, &result)
	return result.Assumed, err
}

// Allow lets a new simulator make assumptions, also after it is saved and loaded. Any other state is the
// user's description of the clouds, in which a missing resource is an error.
func Allow(sim *simulator.Simulator) error {
	_, err := fact{Kind: "allowed"}.apply(sim)
	return err
}

// Assume adds what the entries refer to and the file's other node groups, and returns the new assumptions.
// Clusters and node groups can be IDs or names. An entry without a cluster is skipped. Assume reports false
// if the simulator does not [Allow] assumptions.
func Assume(sim *simulator.Simulator, entries []endpoint.Spec, others []endpoint.NodeGroupID) (_ []Assumption, allowed bool) {
	// An empty fact changes nothing. Its status shows whether the state allows assumptions.
	var rejected *simulator.CommandError
	if _, err := (fact{}).apply(sim); errors.As(err, &rejected) && rejected.Status == http.StatusConflict {
		return nil, false
	}
	r := &run{sim: sim, tried: map[fact]bool{}}
	r.identify(entries) // first, because the next step would add a second cluster for a new spelling
	for i, spec := range entries {
		if spec.NodeGroup.Cluster != "" {
			r.add(i, spec)
		}
	}
	for _, group := range others {
		r.addNodeGroup(NoEntry, group)
	}
	return append(r.made, regionAssumptions(sim.Snapshot(), entries)...), true
}

// run is one call of Assume.
type run struct {
	sim   *simulator.Simulator
	tried map[fact]bool
	made  []Assumption
}

// assume ignores a fact that the simulator rejects. Such a fact is already true, or the fleet run reports it.
func (r *run) assume(entry int, f fact) {
	if r.tried[f] {
		return
	}
	r.tried[f] = true
	if text, _ := f.apply(r.sim); text != "" {
		r.made = append(r.made, Assumption{entry, text})
	}
}

// add assumes what one entry refers to.
func (r *run) add(entry int, spec endpoint.Spec) {
	subnet := spec.SubnetID.String()
	r.addNodeGroup(entry, spec.NodeGroup)
	r.addScopes(entry, spec.EndpointID.String())
	for _, id := range append([]string{subnet}, spec.ApplicationSecurityGroupIDs...) {
		r.addScopes(entry, id)
		r.assume(entry, fact{Kind: "resource", ResourceID: id})
	}
	if spec.PrivateIPAddress != "" {
		r.assume(entry, fact{Kind: "address", ResourceID: subnet, EndpointID: spec.EndpointID.String(), Address: spec.PrivateIPAddress})
	}
}

func (r *run) addNodeGroup(entry int, group endpoint.NodeGroupID) {
	r.assume(entry, fact{Kind: "cluster", Cluster: group.Cluster})
	r.assume(entry, fact{Kind: "nodeGroup", Cluster: group.Cluster, NodeGroup: group.ID})
}

// addScopes assumes the subscription and the resource group of a resource.
func (r *run) addScopes(entry int, resourceID string) {
	const subscription, resourceGroup = 3, 5 // the lengths of their IDs in segments
	if segments := strings.Split(resourceID, "/"); len(segments) > resourceGroup {
		r.assume(entry, fact{Kind: "resource", ResourceID: strings.Join(segments[:subscription], "/")})
		r.assume(entry, fact{Kind: "resource", ResourceID: strings.Join(segments[:resourceGroup], "/")})
	}
}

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

// Package rehearsal prepares a simulator for a fleet file that describes real clouds. The simulator cannot check
// what the file refers to, so it assumes that those things exist, and reports each assumption.
package rehearsal

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/netip"
	"slices"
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

// File is what a fleet file refers to. Clusters and node groups can be IDs or names.
type File struct {
	// Entries has a spec for each entry. An entry without a cluster is skipped.
	Entries []endpoint.Spec
	// Others are the clusters and node groups that the file specifies outside its entries.
	Others []endpoint.NodeGroupID
	// Deletes means that the run looks for endpoints to delete.
	Deletes bool
}

// Assume adds what a file refers to, and returns the new assumptions. It reports false if the simulator does
// not [Allow] assumptions.
func Assume(sim *simulator.Simulator, f File) (_ []Assumption, allowed bool) {
	r := &run{sim: sim, tried: map[fact]bool{}}
	r.identify(f.Entries) // first, because adding a new spelling would create a second cluster
	if f.Deletes {
		r.identifyUnused(f)
	}
	for i, spec := range f.Entries {
		if spec.NodeGroup.Cluster != "" {
			r.add(i, spec)
		}
	}
	for _, group := range f.Others {
		r.addNodeGroup(NoEntry, group)
	}
	if r.denied {
		return nil, false
	}
	return append(r.made, regionAssumptions(sim.Snapshot(), f.Entries)...), true
}

// Lacks reports whether the simulator lacks the cluster or the subnet of an entry.
func Lacks(sim *simulator.Simulator, entries []endpoint.Spec) bool {
	state, subnets := sim.Snapshot(), map[string]bool{}
	for _, id := range state.SubnetIDs {
		subnets[strings.ToLower(id)] = true
	}
	clusters := clusterIDs(state)
	return slices.ContainsFunc(entries, func(spec endpoint.Spec) bool {
		return clusters[strings.ToLower(spec.NodeGroup.Cluster)] == "" || !subnets[strings.ToLower(spec.SubnetID.String())]
	})
}

// DistinctClusters returns the text of the [Assumption] that no cluster was specified both by name and by ID, in
// this run or an earlier one. It returns "" unless the simulator has assumed clusters in both forms.
func DistinctClusters(sim *simulator.Simulator) string {
	text, _ := fact{Kind: "distinctClusters"}.apply(sim) // an error means that the fact is not needed
	return text
}

// MadeUp reports whether an IP address is in the range from which the simulator assigns dynamic addresses in
// assumed subnets.
func MadeUp(address string) bool {
	ip, _ := netip.ParseAddr(address) // no range contains an invalid address
	return netip.MustParsePrefix("240.0.0.0/8").Contains(ip)
}

// run is one call of Assume.
type run struct {
	sim    *simulator.Simulator
	tried  map[fact]bool
	made   []Assumption
	denied bool // the state does not allow assumptions
}

// assume reports whether a fact is new. A fact that the simulator rejects is already true, or the fleet run reports it.
func (r *run) assume(entry int, f fact) bool {
	if r.denied || r.tried[f] {
		return false
	}
	r.tried[f] = true
	text, err := f.apply(r.sim)
	var rejected *simulator.CommandError
	r.denied = errors.As(err, &rejected) && rejected.Status == http.StatusConflict
	if text != "" {
		r.made = append(r.made, Assumption{entry, text})
	}
	return err == nil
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

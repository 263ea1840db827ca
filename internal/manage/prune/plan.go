package prune

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Scope describes where a fleet is applied. Listed adds its own clusters and resource groups.
type Scope struct {
	// Listed are the endpoints in the fleet file. They are kept unless DeleteListed is set.
	Listed       []endpoint.Spec
	DeleteListed bool
	// Cluster and ResourceGroup are the defaults of the fleet. They may be empty.
	Cluster       string
	ResourceGroup inventory.Scope
	// Clusters are further clusters that the file uses.
	Clusters []string
	// Candidates are other places where the fleet may have endpoints. A candidate that cannot be read
	// is reported in [Plan.Unsearched], whatever the cause.
	Candidates []inventory.Scope
	// AllClusters also deletes the fleet's endpoints at clusters that the scope does not use.
	// Without it, a single listed endpoint still puts all of the fleet's endpoints at its cluster in scope.
	AllClusters bool
}

// Target is an endpoint that has a fleet's tag and is not to be kept.
type Target struct {
	// Spec is the spec for deleting the endpoint.
	Spec endpoint.Spec
	// Address is the IP address in TiDB Cloud, or "" if the endpoint is not registered.
	Address string
	// OnlyRegistered means that the private endpoint is gone, and that only its entry ties it to the fleet.
	OnlyRegistered bool
	// Tags are all of the endpoint's tags.
	Tags map[string]string
	// Warnings describe the locks and missing permissions that [Fleet.AddWarnings] found.
	Warnings []string
	// Err is the reason why the endpoint must not be deleted, or nil.
	Err error

	instance inventory.Instance
}

// Actions returns the steps of the deletion.
func (t Target) Actions() []endpoint.Action {
	if t.OnlyRegistered {
		return []endpoint.Action{endpoint.ActionUnregister}
	}
	if t.Address == "" {
		return []endpoint.Action{endpoint.ActionDeleteEndpoint}
	}
	return []endpoint.Action{endpoint.ActionDeleteEndpoint, endpoint.ActionUnregister}
}

// ErrOtherCluster matches the error of a Target whose cluster is outside the Scope.
var ErrOtherCluster = fmt.Errorf("%w: the cluster is out of scope", endpoint.ErrMismatch)

func otherCluster(spec endpoint.Spec) error {
	return failure.Advise(&endpoint.Error{
		Op: opDelete, Resource: spec.EndpointID.String(), Err: ErrOtherCluster,
		Found: "it has the fleet's tag, but the fleet file does not use its cluster (" + spec.NodeGroup.Cluster + ")",
	}, `to delete the endpoint, check that no other fleet has the same name, then add the cluster to a top-level "clusters" list in the file[, or pass {PlanOptions.AllClusters}]`)
}

func noClusterTag(spec endpoint.Spec) error {
	return failure.Advise(&endpoint.Error{
		Op: opDelete, Origin: endpoint.OriginAzure, Resource: spec.EndpointID.String(), Err: endpoint.ErrMismatch,
		Found: "it has the fleet's tag, but its " + ownertag.Cluster + " tag is missing",
	}, "restore the tag, or delete the endpoint[ with {Client.Disconnect}]")
}

// Plan is what pruning would delete, and what it would leave.
type Plan struct {
	// Targets are sorted by resource ID, except that those without a private endpoint come last.
	Targets []Target
	// Kept is the number of listed endpoints that the fleet owns and keeps.
	Kept int
	// Unchecked are the registrations that may be orphans, but whose endpoint service could not be read.
	Unchecked []orphan
	// Unowned are the listed endpoints that DeleteListed leaves because the fleet does not own them.
	Unowned []privatelink.PrivateEndpointID
	// Missing are the listed endpoints that DeleteListed finds in neither cloud. Azure may not show an
	// endpoint that was created a moment ago.
	Missing []privatelink.PrivateEndpointID
	// Orphans are the orphaned registrations of the clusters and resource groups in scope.
	Orphans []orphan
	// Unsearched are the subscriptions of the scope or of any registration that the caller cannot list entirely.
	Unsearched []string
	// Denied are the permission errors that kept AllClusters from covering every TiDB Cloud project.
	Denied []error
}

// orphan is a registered endpoint that does not exist in Azure or now connects to another service. An
// interrupted deletion leaves such a registration, and the tags that would prove its ownership are gone.
type orphan struct {
	privatelink.PrivateEndpointID
	NodeGroup endpoint.NodeGroupID
	// Reused means that another endpoint has the resource ID, or that the fleet is about to create one.
	// It is false if the entry's node group could not be read, because the run may restore the registration.
	Reused bool
}

// Deletions returns the number of targets that would be deleted.
func (p Plan) Deletions() (n int) {
	for _, target := range p.Targets {
		if target.Err == nil {
			n++
		}
	}
	return n
}

// Plan finds the endpoints that the fleet owns and no longer lists. It searches the subscriptions of
// the scope and those in which TiDB Cloud lists an endpoint, and changes nothing.
func (f Fleet) Plan(ctx context.Context, scope Scope) (Plan, error) {
	listed, clusters, groups := map[string]endpoint.NodeGroupID{}, map[string]bool{}, map[inventory.Scope]need{}
	for _, spec := range scope.Listed {
		listed[inventory.Key(spec.ID())], clusters[spec.NodeGroup.Cluster], groups[inventory.ScopeOf(spec.ID())] = spec.NodeGroup, true, required
	}
	if scope.Cluster != "" {
		clusters[scope.Cluster] = true
	}
	for _, id := range scope.Clusters {
		clusters[id] = true
	}
	include := func(g inventory.Scope, n need) {
		if g.SubscriptionID, g.ResourceGroup = strings.ToLower(g.SubscriptionID), strings.ToLower(g.ResourceGroup); g.SubscriptionID != "" {
			groups[g] = max(groups[g], n)
		}
	}
	if len(scope.Listed) == 0 {
		include(scope.ResourceGroup, required)
	} else {
		include(scope.ResourceGroup, ifAccessible)
	}
	ownGroups := maps.Clone(groups)
	registered, err := f.registrations(ctx, slices.Sorted(maps.Keys(clusters)), scope.AllClusters)
	if err != nil {
		return Plan{}, err
	}
	inScope := func(cluster string) bool { return scope.AllClusters || clusters[cluster] }
	count := map[string]int{}
	for _, r := range registered.all {
		count[inventory.Key(r.id)]++
		include(inventory.ScopeOf(r.id), ifAccessible)
	}
	for _, g := range scope.Candidates {
		include(g, optional)
	}
	plan := Plan{Denied: registered.denied}
	found := endpoints{}
	if plan.Unsearched, err = f.search(ctx, found, groups); err != nil {
		return Plan{}, err
	}
	current, services := map[string]registration{}, services{}
	for _, r := range registered.all {
		id, orphaned := inventory.Key(r.id), false
		// A cluster leaves the scope with its last entry, but the resource group often stays. The
		// registrations of an owned endpoint always matter, because only an orphan may contradict its tag.
		if _, own := ownGroups[inventory.ScopeOf(r.id)]; own || inScope(r.ClusterID) || f.owns(found[id].PrivateEndpoint) {
			searched := !slices.Contains(plan.Unsearched, inventory.ScopeOf(r.id).SubscriptionID)
			orphaned, err = f.orphaned(ctx, r, count[id] > 1, searched, found, services)
			if errors.Is(err, errNoService) || errors.Is(err, endpoint.ErrPermission) && !inScope(r.ClusterID) {
				plan.Unchecked = append(plan.Unchecked, orphan{PrivateEndpointID: r.id, NodeGroup: r.nodeGroup()})
			} else if err != nil {
				return Plan{}, err
			}
		}
		_, exists := found[id]
		entry, isListed := listed[id]
		kept := isListed && !scope.DeleteListed
		if orphaned && (exists || !kept) {
			plan.Orphans = append(plan.Orphans, orphan{r.id, r.nodeGroup(), exists})
		} else if orphaned {
			// Re-creating a listed endpoint replaces its registration, but only at the entry's node group.
			if same, err := f.sameNodeGroup(ctx, r.nodeGroup(), entry, services); !same {
				plan.Orphans = append(plan.Orphans, orphan{r.id, r.nodeGroup(), err == nil})
			}
		}
		if earlier, other := current[id]; !orphaned && (!other || r.supersedes(earlier, found[id].PrivateEndpoint)) {
			current[id] = r
		}
	}
	if scope.DeleteListed {
		if plan.Missing, err = f.missing(ctx, scope.Listed, found, plan.Orphans); err != nil {
			return Plan{}, err
		}
	}
	for _, id := range slices.Sorted(maps.Keys(found)) {
		_, isListed := listed[id]
		switch e := found[id]; {
		case !f.owns(e.PrivateEndpoint):
			if isListed && scope.DeleteListed {
				plan.Unowned = append(plan.Unowned, e.ID)
			}
		case isListed && !scope.DeleteListed:
			plan.Kept++
		default:
			target := Target{Spec: specOf(e.PrivateEndpoint), Address: current[id].PrivateIPAddress, Tags: e.Tags, instance: e}
			if group := &target.Spec.NodeGroup; group.ID == "" && group.Cluster == current[id].ClusterID {
				group.ID = current[id].TidbNodeGroupID // a tag that was set by hand may omit it
			}
			if cluster := target.Spec.NodeGroup.Cluster; cluster == "" {
				target.Err = noClusterTag(target.Spec)
			} else if !inScope(cluster) {
				target.Err = otherCluster(target.Spec)
			} else if r, ok := current[id]; ok && lasting(r.EndpointState) && !tagAllows(e.PrivateEndpoint, r) {
				target.Err = &endpoint.Error{
					Op: opDelete, Origin: endpoint.OriginAzure, Resource: e.ID.String(), Err: endpoint.ErrMismatch,
					Found:  "it is registered with another cluster or node group than its " + ownertag.Cluster + " tag specifies, so it was not deleted",
					Remedy: "if the fleet should delete the endpoint, set the tag to " + r.ClusterID + "/" + r.TidbNodeGroupID,
				}
			}
			plan.Targets = append(plan.Targets, target)
		}
	}
	if scope.DeleteListed {
		if err := f.resume(ctx, &plan, scope.Listed, services); err != nil {
			return Plan{}, err
		}
	}
	return plan, nil
}

// tagAllows reports whether an endpoint's cluster tag agrees with a registration. A tag without a node
// group agrees with every node group of its cluster, because a tag that was set by hand may omit it.
func tagAllows(e privatelink.PrivateEndpoint, r registration) bool {
	tagged := nodeGroupOf(e)
	return tagged.Cluster == r.ClusterID && (tagged.ID == "" || tagged.ID == r.TidbNodeGroupID)
}

// specOf returns a spec for deleting an endpoint. With the subnet and the network interface name, package
// endpoint can detect most endpoints that are re-created while their deletion is in progress.
func specOf(e privatelink.PrivateEndpoint) endpoint.Spec {
	spec := endpoint.Spec{NodeGroup: nodeGroupOf(e), EndpointID: e.ID, SubnetID: e.SubnetID}
	// The name that Azure generates for a long endpoint name can exceed the limit for a custom name.
	const maxCustomName = 80
	if name := path.Base(e.NetworkInterfaceID); e.NetworkInterfaceID != "" && len(name) <= maxCustomName {
		spec.CustomNetworkInterfaceName = name
	}
	return spec
}

// supersedes reports whether r is more likely than an earlier entry to be the registration of e.
func (r registration) supersedes(earlier registration, e privatelink.PrivateEndpoint) bool {
	ending := lasting(earlier.EndpointState) && !lasting(r.EndpointState)
	return tagAllows(e, r) && (!ending || !tagAllows(e, earlier))
}

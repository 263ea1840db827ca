package fleetrun

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetdoc"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// sharedName is what an entry has in common with its namesakes in other resource groups.
type sharedName struct{ cluster, subscription, name string }

func sharedNameOf(cluster string, id privatelink.PrivateEndpointID) sharedName {
	return sharedName{cluster, strings.ToLower(id.SubscriptionID), strings.ToLower(id.Name)}
}

// namesakes are the registered endpoints that have one sharedName, and that the file does not list.
type namesakes struct {
	bySubnet map[string][]privatelink.PrivateEndpoint // by subnetKey
	hidden   string                                   // the resource group of a namesake that the caller may not read
	err      error                                    // any other failure to read a namesake
}

func subnetKey(id privatelink.SubnetID) string { return strings.ToLower(id.String()) }

// checkDuplicates rejects the run if a default resource group would make an entry create an endpoint that exists in
// another group. The default depends on who applies the file.
func (r *Run) checkDuplicates(ctx context.Context) error {
	created := r.createdInDefaultGroup()
	if len(created) == 0 {
		return nil
	}
	clusters := map[string]bool{}
	for _, i := range created {
		clusters[r.members[i].Spec.NodeGroup.Cluster] = true
	}
	registrations, unread := r.projectRegistrations(ctx, slices.Sorted(maps.Keys(clusters)))
	created = r.withoutRegistered(created, registrations)
	found := r.findNamesakes(ctx, created, registrations)
	var problems fleetdoc.Problems
	unchecked := groups{}
	for _, i := range created {
		spec, cluster := r.members[i].Spec, r.members[i].Spec.NodeGroup.Cluster
		others := found[sharedNameOf(cluster, spec.EndpointID)]
		inSubnet := others.bySubnet[subnetKey(spec.SubnetID)]
		meant := slices.IndexFunc(inSubnet, func(e privatelink.PrivateEndpoint) bool { return locate.MayMean(spec, e.Tags) })
		switch {
		case meant >= 0:
			problems.Add(r.file.Where(i), wouldDuplicate(spec.EndpointID, inSubnet[meant].ID))
		case others.err != nil:
			r.members[i].Err = unreadNamesake(others.err)
		case others.hidden != "":
			unchecked.add("Azure does not show the endpoint with this name and cluster in resource group "+others.hidden, spec)
		case unread[cluster] != nil:
			unchecked.add(fmt.Sprintf("the endpoints of cluster %s could not be listed (error code %s)", cluster, endpoint.CodeOf(unread[cluster])), spec)
		}
	}
	r.warnOfEach(unchecked, `not checked for a duplicate in another resource group, because %s; to select a group, set "resourceGroup" in the file`)
	return problems.Rejection()
}

// createdInDefaultGroup returns the indexes of the entries that have no endpoint yet, and state no resource group.
func (r *Run) createdInDefaultGroup() (indexes []int) {
	for i, m := range r.members {
		if m.Err == nil && !m.Exists() && !r.statesGroup(i) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// withoutRegistered removes the entries whose own endpoint TiDB Cloud lists. Such an entry is not new, even if Azure
// has not shown its endpoint.
func (r *Run) withoutRegistered(indexes []int, registrations []tidbcloud.PrivateEndpointConnection) []int {
	registered := map[string]bool{}
	for _, registration := range registrations {
		registered[strings.ToLower(registration.EndpointID)] = true
	}
	return slices.DeleteFunc(indexes, func(i int) bool { return registered[inventory.Key(r.members[i].Spec.EndpointID)] })
}

// findNamesakes returns the namesakes of some entries. It starts from TiDB Cloud's registrations, because a search in
// Azure would grow with the subscription.
func (r *Run) findNamesakes(ctx context.Context, indexes []int, registrations []tidbcloud.PrivateEndpointConnection) map[sharedName]*namesakes {
	found, listed := map[sharedName]*namesakes{}, map[string]bool{}
	for _, i := range indexes {
		spec := r.members[i].Spec
		found[sharedNameOf(spec.NodeGroup.Cluster, spec.EndpointID)] = &namesakes{bySubnet: map[string][]privatelink.PrivateEndpoint{}}
	}
	for _, m := range r.members {
		listed[inventory.Key(m.Spec.EndpointID)] = true
	}
	var ids, missing []privatelink.PrivateEndpointID
	var into, missingInto []*namesakes
	for _, registration := range registrations {
		id, _ := privatelink.ParsePrivateEndpointID(registration.EndpointID) // an invalid ID has no entry's name
		if others := found[sharedNameOf(registration.ClusterID, id)]; others != nil && !listed[inventory.Key(id)] {
			ids, into = append(ids, id), append(into, others)
		}
	}
	for k, read := range inventory.Read(impatient(ctx), r.client.Azure(), ids, inventory.WithoutAddresses) {
		if into[k].add(ids[k], read); errors.Is(read.Err, endpoint.ErrNotFound) {
			missing, missingInto = append(missing, ids[k]), append(missingInto, into[k])
		}
	}
	// TiDB Cloud lists these endpoints, so one 404 may be wrong.
	for k, read := range inventory.Read(impatient(ctx), r.client.Azure(), missing, inventory.WithoutAddresses) {
		missingInto[k].add(missing[k], read)
	}
	return found
}

func (n *namesakes) add(id privatelink.PrivateEndpointID, read inventory.Result) {
	switch {
	case read.Err == nil:
		subnet := subnetKey(read.SubnetID)
		n.bySubnet[subnet] = append(n.bySubnet[subnet], read.PrivateEndpoint)
	case errors.Is(read.Err, endpoint.ErrPermission):
		n.hidden = id.ResourceGroupName
	case !errors.Is(read.Err, endpoint.ErrNotFound):
		n.err = read.Err
	}
}

func wouldDuplicate(entry, existing privatelink.PrivateEndpointID) error {
	group, other := entry.ResourceGroupName, existing.ResourceGroupName
	return problem.Invalid("check settings",
		fmt.Sprintf("the entry defaults to resource group %s, but resource group %s has an endpoint with the same name, subnet and cluster, so nothing was changed", group, other),
		failure.Advicef(`if that endpoint is yours, set "resourceGroup: %s" in the entry, and check that the entry has its subnet. To create a second endpoint, set "resourceGroup: %s"`, other, group))
}

// unreadNamesake returns the error of an entry whose namesake may be in its subnet.
func unreadNamesake(err error) error {
	return &endpoint.Error{
		Op: "check for a duplicate", Found: failure.Plainly(err), Err: err,
		Remedy: `to select a group without this check, set "resourceGroup" in the file`,
	}
}

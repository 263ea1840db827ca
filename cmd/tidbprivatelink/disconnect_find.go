package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// deletion is what the ENDPOINT argument of disconnect refers to.
type deletion struct {
	// spec has no endpoint ID if the argument is a name that matches nothing in the selected scope.
	spec     endpoint.Spec
	inAzure  bool // a read has returned the private endpoint
	searched bool // a search has supplied the subscription or the resource group
	// clusterMissing means that the search did not find the cluster, and so saw none of its registrations.
	clusterMissing bool
	leftovers
}

// findDeletionTwice repeats a search by name that finds nothing, because both clouds can omit a new
// endpoint from their lists. It also repeats a search that did not find the cluster, because the name may
// be ambiguous if the cluster exists. For an endpoint whose ID is known, Disconnect rules out stale reads.
func (n names) findDeletionTwice(ctx context.Context, s *session, w wish, text string) (deletion, error) {
	d, err := n.findDeletion(ctx, s, w, text)
	missing := "endpoint"
	switch {
	case err != nil, d.spec.EndpointID.Name != "" && !d.clusterMissing:
		return d, err
	case d.clusterMissing:
		missing = "cluster"
	}
	s.progress.say("confirm", "no "+missing+" found; searching again in 2 minutes to rule out stale reads")
	if err := pipeline.Sleep(ctx, s.real(confirmAfter)); err != nil {
		return d, fmt.Errorf("repeat the search for an endpoint named %q: %w", text, err)
	}
	return n.findDeletion(ctx, s, w, text)
}

// findDeletion resolves the argument of disconnect. A name that matches nothing is not an error,
// so that the command can be repeated.
func (n names) findDeletion(ctx context.Context, s *session, w wish, text string) (d deletion, err error) {
	if err := n.checkProfileSubnet(s.defaults, w, text); err != nil {
		return d, err
	}
	n.warnOfIgnoredGroup(s, w, text)
	n.warnOfDistantSubnet(s, w.subnet, text)
	id, err := n.locate(s.defaults, w, text)
	var unnamed *unnamedError
	switch {
	case errors.As(err, &unnamed):
		return n.searchDeletion(ctx, s, w, id)
	case err != nil:
		return d, err
	}
	if d.spec, err = n.spec(s.defaults, w, id.String()); err != nil {
		return d, err
	}
	// Disconnect reports any other error, and explains what it means for the deletion.
	if _, err := s.azure.GetPrivateEndpoint(ctx, id, &privatelink.GetPrivateEndpointOptions{SkipPrivateIPAddress: true}); !errors.Is(err, endpoint.ErrNotFound) {
		d.inAzure = err == nil
		return d, n.checkOverriddenDefaults(ctx, s, w, text, d.spec)
	}
	found, source := s.namesakes(ctx, d.spec.NodeGroup, id), "the cluster"
	if errors.Is(found.tidbErr, endpoint.ErrNotFound) || errors.Is(found.tidbErr, endpoint.ErrPermission) {
		source = "Azure" // the cluster may have been deleted, which Disconnect handles
	} else if found.tidbErr != nil {
		return d, found.tidbErr
	}
	if matches := found.matching(d.spec); nameAlone(text) && !containsID(matches, id) {
		if err := n.checkDefaultGroup(id, source, matches); err != nil {
			return d, err
		}
	}
	if err := n.checkOverriddenDefaults(ctx, s, w, text, d.spec); err != nil {
		return d, err
	}
	d.leftovers = s.leftovers(ctx, d.spec, id, found, nameAlone(text))
	return d, ctx.Err()
}

// searchDeletion finds an endpoint whose subscription or resource group is not known. id has the
// name, and possibly one of the two.
func (n names) searchDeletion(ctx context.Context, s *session, w wish, id privatelink.PrivateEndpointID) (d deletion, err error) {
	if d.spec.NodeGroup, err = n.group(s.defaults); err != nil {
		return d, err
	}
	if err := validatePartial(id); err != nil {
		return d, usage("ENDPOINT", err)
	}
	found := s.namesakes(ctx, d.spec.NodeGroup, id)
	var candidates []string
	if errors.Is(found.tidbErr, endpoint.ErrNotFound) {
		candidates, err = candidatesWithoutCluster(found, id, d.spec.NodeGroup.Cluster)
		if err == nil && len(candidates) > 0 {
			err = s.checkClusterGone(ctx, d.spec.NodeGroup, id.Name, candidates)
		}
	} else {
		candidates, err = n.candidates(found, id)
	}
	if err == nil && len(candidates) == 1 && id.SubscriptionID == "" {
		// Only Azure shows an unregistered endpoint that makes the name ambiguous.
		registered, invalid := privatelink.ParsePrivateEndpointID(candidates[0])
		if invalid != nil {
			return d, invalid
		}
		id.SubscriptionID = registered.SubscriptionID
		found.endpoints, found.azureErr = s.namesakesInAzure(ctx, id)
		candidates, err = n.candidates(found, id)
	}
	switch {
	case err != nil:
		return d, err
	case len(candidates) > 1:
		return d, ambiguous(id.Name, candidates)
	case len(candidates) == 1:
		if err := s.checkSearched(id, candidates[0], found.azureErr); err != nil {
			return d, err
		}
		if err := n.checkDisconnectedNamesake(s, d.spec.NodeGroup, found, candidates[0]); err != nil {
			return d, err
		}
		if err := n.checkOtherNodeGroups(ctx, s, d.spec.NodeGroup, found, candidates[0]); err != nil {
			return d, err
		}
		if d.spec, err = n.spec(s.defaults, w, candidates[0]); err != nil {
			return d, err
		}
		d, err = n.findDeletion(ctx, s, w, d.spec.EndpointID.String())
		d.searched, d.clusterMissing = true, found.tidbErr != nil
		return d, err
	}
	d.leftovers = s.leftovers(ctx, d.spec, id, found, true)
	return d, ctx.Err()
}

// validatePartial validates the parts of an ID that are known.
func validatePartial(id privatelink.PrivateEndpointID) error {
	id.SubscriptionID = cmp.Or(id.SubscriptionID, "00000000-0000-0000-0000-000000000000")
	id.ResourceGroupName = cmp.Or(id.ResourceGroupName, "unknown")
	return id.Validate()
}

// checkClusterGone returns an error if only the node group is missing. Its ID may be mistyped, and
// without its endpoint service, Disconnect cannot tell that a broken candidate belongs to another cluster.
func (s *session) checkClusterGone(ctx context.Context, group endpoint.NodeGroupID, name string, candidates []string) error {
	switch cluster, err := s.tidb.GetCluster(ctx, group.Cluster, nil); {
	case errors.Is(err, endpoint.ErrNotFound), cluster.State == tidbcloud.ClusterStateDeleting, cluster.State == tidbcloud.ClusterStateDeleted:
		return nil
	case err != nil:
		return searchFailed(name, err)
	}
	return &endpoint.Error{
		Op: "find endpoint " + name, Err: endpoint.ErrNotFound,
		Found: fmt.Sprintf("cluster %s exists, but TiDB Cloud did not find node group %s, so %s may belong to another cluster and was not deleted",
			group.Cluster, cmp.Or(group.ID, "(default)"), strings.Join(candidates, " or ")),
		Remedy: "check the node group ID; if the node group was deleted, pass the endpoint's resource ID, or add --resource-group or --subnet",
	}
}

// candidates returns the cluster's endpoints in the selected scope. If there are none, it returns an
// error if a default may have hidden the endpoint that the user means.
func (n names) candidates(found namesakes, id privatelink.PrivateEndpointID) ([]string, error) {
	// A default subscription only tells where to search Azure, because a cluster can serve several.
	inside, outside := names{subscription: n.subscription, resourceGroup: id.ResourceGroupName}.partition(found.matching(endpoint.Spec{}))
	switch i := slices.IndexFunc(found.endpoints, disconnected); {
	case found.tidbErr != nil || len(inside) > 0:
		return inside, found.tidbErr
	case len(outside) > 0:
		return nil, n.checkDefaultGroup(id, "the cluster", outside)
	case n.cluster == "" && i >= 0:
		other := found.endpoints[i].ID.String()
		return nil, &endpoint.Error{
			Op: "find endpoint", Err: endpoint.ErrNotFound,
			Found:  fmt.Sprintf("the selected cluster has no endpoint named %s, but Azure has %s, which targets another service and is disconnected", id.Name, other),
			Remedy: "to delete that endpoint, pass its cluster's ID with --cluster, even if the cluster was deleted, or run: az network private-endpoint delete --ids " + quoted(other),
		}
	}
	return nil, nil
}

// candidatesWithoutCluster returns every endpoint that Azure has, because the cluster may have been
// deleted. Disconnect still rejects an endpoint that is connected to another cluster.
func candidatesWithoutCluster(found namesakes, id privatelink.PrivateEndpointID, cluster string) (ids []string, err error) {
	if denied := errors.Is(found.azureErr, endpoint.ErrPermission); denied || id.SubscriptionID == "" {
		missing := &endpoint.Error{
			Op: "find endpoint " + id.Name, Found: fmt.Sprintf("TiDB Cloud did not find cluster %s or its node group, and Azure was not searched", cluster), Err: endpoint.ErrNotFound,
			Remedy: "if the cluster was deleted, pass the endpoint's resource ID, or add " + missingFlags(id.SubscriptionID, id.ResourceGroupName),
		}
		if denied {
			missing.Found += " because your credential cannot list the subscription's private endpoints"
		}
		return nil, missing
	}
	for _, azure := range found.endpoints {
		ids = append(ids, azure.ID.String())
	}
	return ids, found.azureErr
}

// checkDefaultGroup returns an error if the name of id exists only in other resource groups and the
// selected group is only a default, because the user may then mean one of the others.
func (n names) checkDefaultGroup(id privatelink.PrivateEndpointID, source string, others []string) error {
	if len(others) == 0 || n.resourceGroup != "" || id.ResourceGroupName == "" {
		return nil
	}
	err := notInScope("resource group "+id.ResourceGroupName, id.Name, source, others)
	err.Remedy += ", or add --resource-group " + quoted(id.ResourceGroupName) + " to confirm that you meant this resource group"
	return err
}

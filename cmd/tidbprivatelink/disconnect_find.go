package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// deletion is what the ENDPOINT argument of disconnect refers to.
type deletion struct {
	// spec has no endpoint ID if the argument is a name that matches nothing in any resource group.
	spec endpoint.Spec
	// inDoubt means that the selected resource group has no endpoint with this name, but another does.
	inDoubt  bool
	warnings []string
}

// findDeletion resolves the argument of disconnect. A name that matches nothing is not an error,
// so that the command can be repeated.
func (n names) findDeletion(ctx context.Context, s *session, w wish, text string) (d deletion, err error) {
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
		return d, nil
	}
	found, _, err := s.endpointsNamed(ctx, d.spec, id)
	if errors.Is(err, endpoint.ErrNotFound) || errors.Is(err, endpoint.ErrPermission) {
		return d, nil // the cluster may have been deleted, which Disconnect handles
	}
	if err != nil || len(found) == 0 || slices.ContainsFunc(found, func(other string) bool { return strings.EqualFold(other, id.String()) }) {
		return d, err
	}
	elsewhere := inAnotherGroup(id, found)
	if nameAlone(text) && n.resourceGroup == "" { // the group is only a default, so the user may mean the other endpoint
		elsewhere.Remedy += ", or add --resource-group " + quoted(id.ResourceGroupName) + " to confirm that you meant this resource group"
		return d, elsewhere
	}
	d.inDoubt, d.warnings = nameAlone(text), []string{elsewhere.Found + "; " + elsewhere.Remedy}
	return d, nil
}

// inAnotherGroup returns the error for a missing endpoint whose name the cluster has in other
// resource groups.
func inAnotherGroup(id privatelink.PrivateEndpointID, others []string) *endpoint.Error {
	return &endpoint.Error{
		Op: "find endpoint", Found: fmt.Sprintf("resource group %s has no endpoint named %s, but the cluster has %s", id.ResourceGroupName, id.Name, strings.Join(others, " and ")),
		Remedy: "pass the resource ID if you meant the other endpoint", Err: endpoint.ErrNotFound,
	}
}

// searchDeletion finds an endpoint whose resource group is not known. id has the name, and possibly
// the subscription.
func (n names) searchDeletion(ctx context.Context, s *session, w wish, id privatelink.PrivateEndpointID) (d deletion, err error) {
	if d.spec.NodeGroup, err = n.group(s.defaults); err != nil {
		return d, err
	}
	found, inAzure, err := s.endpointsNamed(ctx, d.spec, id)
	switch {
	case errors.Is(err, endpoint.ErrNotFound):
		return n.searchWithoutCluster(ctx, s, w, id, d.spec.NodeGroup)
	case err != nil:
	case len(found) > 1:
		err = ambiguous(id.Name, found)
	case len(found) == 1:
		d.spec, err = n.spec(s.defaults, w, found[0])
	case !inAzure:
		d.warnings = []string{fmt.Sprintf("the cluster has no endpoint named %s in TiDB Cloud, but Azure was not searched; to check Azure too, pass the endpoint's resource ID, or add --subscription and --resource-group", id.Name)}
	default:
		d.warnings, err = n.checkOtherClusters(ctx, s, id)
	}
	return d, err
}

// searchWithoutCluster finds an endpoint in Azure alone, because its cluster may have been deleted.
// Disconnect still refuses an endpoint that is connected to another cluster.
func (n names) searchWithoutCluster(ctx context.Context, s *session, w wish, id privatelink.PrivateEndpointID, group endpoint.NodeGroupID) (d deletion, err error) {
	missing := &endpoint.Error{
		Op: "find endpoint " + id.Name, Found: fmt.Sprintf("TiDB Cloud did not find cluster %s or its node group, and ", group.Cluster), Err: endpoint.ErrNotFound,
		Remedy: "if the cluster was deleted, pass the endpoint's resource ID, or add " + missingFlags(id.SubscriptionID, id.ResourceGroupName),
	}
	if id.SubscriptionID == "" {
		missing.Found += "Azure was not searched"
		return d, missing
	}
	matches, err := s.privateEndpointsNamed(ctx, id)
	var found []string
	for _, azure := range matches {
		found = append(found, azure.ID.String())
	}
	switch {
	case errors.Is(err, endpoint.ErrPermission):
		missing.Found += "Azure was not searched because your credential cannot list the subscription's private endpoints"
		err = missing
	case err != nil:
	case len(found) == 0:
		d.spec.NodeGroup = group
		d.warnings = []string{fmt.Sprintf("%ssubscription %s has no endpoint named %s; to search another subscription, use --subscription", missing.Found, id.SubscriptionID, id.Name)}
	case len(found) > 1:
		err = ambiguous(id.Name, found)
	default:
		d.spec, err = n.spec(s.defaults, w, found[0])
	}
	return d, err
}

// checkOtherClusters reports the private endpoints that have the name of id but belong to another
// cluster. A disconnected one is an error if the cluster is only a default, because the user
// probably means that endpoint.
func (n names) checkOtherClusters(ctx context.Context, s *session, id privatelink.PrivateEndpointID) (warnings []string, err error) {
	matches, err := s.privateEndpointsNamed(ctx, id)
	if err != nil {
		return nil, err
	}
	disconnected := func(c privatelink.Connection) bool { return c.Status == privatelink.ConnectionStatusDisconnected }
	for _, azure := range matches {
		other := &endpoint.Error{
			Op: "find endpoint", Found: fmt.Sprintf("the selected cluster has no endpoint named %s, but Azure has %s, which targets another service", id.Name, azure.ID),
			Remedy: "to delete that endpoint, pass its cluster's ID with --cluster, even if the cluster was deleted", Err: endpoint.ErrNotFound,
		}
		if n.cluster == "" && slices.ContainsFunc(azure.Connections, disconnected) {
			other.Found += " and is disconnected"
			other.Remedy += ", or run: az network private-endpoint delete --ids " + quoted(azure.ID.String())
			return nil, other
		}
		warnings = append(warnings, other.Found+"; "+other.Remedy)
	}
	return warnings, nil
}

// privateEndpointsNamed returns the private endpoints that have the name of id, in any resource group of its
// subscription.
func (s *session) privateEndpointsNamed(ctx context.Context, id privatelink.PrivateEndpointID) ([]privatelink.PrivateEndpoint, error) {
	all, err := s.privateEndpoints(ctx, id.SubscriptionID, "")
	return slices.DeleteFunc(all, func(azure privatelink.PrivateEndpoint) bool { return !strings.EqualFold(azure.ID.Name, id.Name) }), err
}

// endpointsNamed returns the IDs of the endpoints that have the name of id and that spec describes. It
// searches TiDB Cloud's list and the subscription of id, and reports whether Azure could be searched.
func (s *session) endpointsNamed(ctx context.Context, spec endpoint.Spec, id privatelink.PrivateEndpointID) (found []string, inAzure bool, err error) {
	service, err := s.client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		return nil, false, err
	}
	listed, err := connections(ctx, service)
	if err != nil {
		return nil, false, err
	}
	registered := map[string]endpoint.Connection{}
	for _, c := range listed {
		if strings.EqualFold(lastSegment(c.EndpointID), id.Name) {
			registered[strings.ToLower(c.EndpointID)] = c
		}
	}
	if id.SubscriptionID != "" {
		all, err := s.privateEndpointsNamed(ctx, id)
		inAzure = err == nil // a narrow role can delete an endpoint without listing the subscription
		for _, azure := range all {
			key := strings.ToLower(azure.ID.String())
			e := withAzure(service.Snapshot(), endpoint.EndpointSnapshot{ID: azure.ID, Connection: registered[key]}, azure)
			if endpoint.Judge(spec, service.Snapshot(), e).Described {
				found = append(found, azure.ID.String())
			} else if spec.SubnetID == (privatelink.SubnetID{}) {
				continue // a registration of this name, if any, still counts
			}
			delete(registered, key)
		}
	}
	for _, c := range registered {
		found = append(found, c.EndpointID)
	}
	slices.SortFunc(found, compareFold)
	return found, inAzure, ctx.Err()
}

// ambiguous returns the error for a name that several endpoints have.
func ambiguous(name string, ids []string) error {
	return misused("more than one endpoint is named %q; specify one of these resource IDs: %s", failure.Pasted(name), strings.Join(ids, ", "))
}

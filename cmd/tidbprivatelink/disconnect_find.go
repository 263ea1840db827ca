package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// deletion is what the ENDPOINT argument of disconnect refers to.
type deletion struct {
	// spec has no endpoint ID if the argument is a name that matches nothing in the selected scope.
	spec endpoint.Spec
	// inDoubt means that the selected resource group or subscription has no endpoint with this name, but another does,
	// or that another node group has a registration for it.
	inDoubt  bool
	warnings []string
}

// findDeletionTwice repeats a search by name that finds nothing, because both clouds can omit a new
// endpoint from their lists. For an endpoint whose ID is known, Disconnect rules out stale reads.
func (n names) findDeletionTwice(ctx context.Context, s *session, w wish, text string) (deletion, error) {
	d, err := n.findDeletion(ctx, s, w, text)
	if err != nil || d.spec.EndpointID.Name != "" {
		return d, err
	}
	s.progress.say("confirm", "no endpoint found; searching again in 2 minutes to rule out stale reads")
	if err := pipeline.Sleep(ctx, s.real(confirmAfter)); err != nil {
		return d, fmt.Errorf("confirm that there is no endpoint named %q: %w", text, err)
	}
	return n.findDeletion(ctx, s, w, text)
}

// findDeletion resolves the argument of disconnect. A name that matches nothing is not an error,
// so that the command can be repeated.
func (n names) findDeletion(ctx context.Context, s *session, w wish, text string) (d deletion, err error) {
	id, err := n.locate(s.defaults, w, text)
	var unnamed *unnamedError
	switch {
	case errors.As(err, &unnamed):
		if d, err = n.searchDeletion(ctx, s, w, id); err == nil && d.spec.EndpointID.Name == "" {
			s.reportOtherNodeGroups(ctx, &d, id, true)
			s.reportOtherClusters(ctx, &d, id, true)
		}
		return d, err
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
	elsewhere, err := s.searchElsewhere(ctx, &d, nameAlone(text))
	if elsewhere != nil {
		err = n.reportElsewhere(&d, id, nameAlone(text), elsewhere)
	}
	return d, err
}

// searchElsewhere searches other resource groups and node groups for an endpoint that Azure does not
// have. It adds warnings to d, and returns a description of any matches in other resource groups.
func (s *session) searchElsewhere(ctx context.Context, d *deletion, byName bool) (elsewhere *endpoint.Error, err error) {
	id, source := d.spec.EndpointID, "the cluster"
	found, inAzure, err := s.endpointsNamed(ctx, d.spec, id)
	if err == nil && !inAzure {
		d.warnings = append(d.warnings, notListed(id))
	}
	if errors.Is(err, endpoint.ErrNotFound) || errors.Is(err, endpoint.ErrPermission) {
		source = "Azure" // the cluster may have been deleted, which Disconnect handles
		found, d.warnings, err = s.leftoversNamed(ctx, id)
	}
	if err != nil {
		return nil, err
	}
	s.reportOtherNodeGroups(ctx, d, id, byName)
	if len(found) == 0 || slices.ContainsFunc(found, func(other string) bool { return strings.EqualFold(other, id.String()) }) {
		return nil, nil
	}
	return notInScope("resource group "+id.ResourceGroupName, id.Name, source, found), nil
}

// searchAgain updates the warnings of a deletion that deleted nothing. The first search may have been
// skipped after a failed read, and it preceded the wait that rules out stale reads.
func (s *session) searchAgain(ctx context.Context, first deletion, byName bool) deletion {
	d := deletion{spec: first.spec}
	elsewhere, err := s.searchElsewhere(ctx, &d, byName)
	if err != nil {
		first.warnings = append(first.warnings, fmt.Sprintf("other resource groups and node groups could not be searched (error code %s); to search them, run the command again with --dry-run", errorCode(err)))
		return first
	}
	if elsewhere != nil {
		d.warnOf(elsewhere, byName)
	}
	s.reportOtherClusters(ctx, &d, d.spec.EndpointID, byName)
	return d
}

// warnOf adds a warning that the endpoint's name exists only outside the selected scope.
func (d *deletion) warnOf(elsewhere *endpoint.Error, byName bool) {
	d.inDoubt, d.warnings = d.inDoubt || byName, append(d.warnings, elsewhere.Found+"; "+elsewhere.Remedy)
}

// reportElsewhere adds a warning to d that the name of id exists only outside the selected scope. It
// returns an error instead if the resource group is only a default, because the user may then mean the
// other endpoint.
func (n names) reportElsewhere(d *deletion, id privatelink.PrivateEndpointID, byName bool, elsewhere *endpoint.Error) error {
	if byName && n.resourceGroup == "" && id.ResourceGroupName != "" {
		elsewhere.Remedy += ", or add --resource-group " + quoted(id.ResourceGroupName) + " to confirm that you meant this resource group"
		return elsewhere
	}
	d.warnOf(elsewhere, byName)
	return nil
}

// leftoversNamed searches the subscription of id for disconnected endpoints with its name, which is what
// a deleted cluster leaves. Other endpoints with the name are only reported, because Azure may not have
// disconnected them yet.
func (s *session) leftoversNamed(ctx context.Context, id privatelink.PrivateEndpointID) (found, warnings []string, err error) {
	matches, err := s.privateEndpointsNamed(ctx, id)
	if err != nil { // a narrow role can delete an endpoint without listing the subscription
		return nil, []string{notListed(id)}, ctx.Err()
	}
	for _, azure := range matches {
		switch {
		case azure.ID.Equal(id):
			return nil, nil, nil
		case slices.ContainsFunc(azure.Connections, disconnected):
			found = append(found, azure.ID.String())
		default:
			warnings = append(warnings, fmt.Sprintf("Azure has %s in another resource group; pass its resource ID if you meant that endpoint", azure.ID))
		}
	}
	return found, warnings, nil
}

// notListed returns the warning for a subscription that could not be searched for the name of id.
func notListed(id privatelink.PrivateEndpointID) string {
	return fmt.Sprintf("the private endpoints of subscription %s could not be listed, so only resource group %s was searched; if the endpoint is in another group, pass its resource ID", id.SubscriptionID, id.ResourceGroupName)
}

func disconnected(c privatelink.Connection) bool {
	return c.Status == privatelink.ConnectionStatusDisconnected
}

// searchDeletion finds an endpoint whose subscription or resource group is not known. id has the
// name, and possibly one of the two.
func (n names) searchDeletion(ctx context.Context, s *session, w wish, id privatelink.PrivateEndpointID) (d deletion, err error) {
	if d.spec.NodeGroup, err = n.group(s.defaults); err != nil {
		return d, err
	}
	found, inAzure, err := s.endpointsNamed(ctx, d.spec, id)
	// A default subscription only tells where to search Azure, because a cluster can serve several.
	selected := names{subscription: n.subscription, resourceGroup: id.ResourceGroupName}
	found, outside := selected.partition(found)
	switch {
	case errors.Is(err, endpoint.ErrNotFound):
		return n.searchWithoutCluster(ctx, s, w, id, d.spec.NodeGroup)
	case err != nil:
	case len(found) > 1:
		err = ambiguous(id.Name, found)
	case len(found) == 1:
		d.spec, err = n.spec(s.defaults, w, found[0])
	case len(outside) > 0:
		if !inAzure {
			d.warnings = []string{"Azure was not searched; to check Azure too, pass the endpoint's resource ID, or add --subscription and --resource-group"}
		}
		err = n.reportElsewhere(&d, id, true, notInScope(selected.scope(), id.Name, "the cluster", outside))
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

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Every command accepts the same forms of ENDPOINT: a resource ID, a name whose resource group
// comes from the flags, the profile or the subnet, or a name that the node group has exactly once.

// nameAlone reports whether an ENDPOINT argument is a name rather than a resource ID.
func nameAlone(text string) bool { return !strings.Contains(text, "/") }

// locate builds an endpoint's ID from the command line and the defaults, without sending a request.
func (n names) locate(d defaults, w wish, text string) (id privatelink.PrivateEndpointID, err error) {
	if !nameAlone(text) {
		return n.endpointID(d, privatelink.SubnetID{}, text)
	}
	subnet, err := n.subnetID(d, cmp.Or(w.subnet, d.subnet))
	if err != nil && w.subnet != "" {
		return id, usage("--subnet", err)
	}
	if err != nil {
		subnet = privatelink.SubnetID{}
	}
	return n.endpointID(d, subnet, text)
}

// warnOfIgnoredGroup warns, once, if the name in text does not refer to the profile's resource group.
func (n names) warnOfIgnoredGroup(s *session, w wish, text string) {
	id, err := n.locate(s.defaults, w, text)
	if err != nil || s.warnedOfGroup || !n.ignoresProfileGroup(s.defaults, text, id) {
		return // the caller reports the error
	}
	s.warnedOfGroup = true
	s.warn(fmt.Sprintf("%s; pass --resource-group %s to use your profile's group, or --resource-group %s to confirm the subnet's group",
		ignoredGroup(s.defaults), quoted(s.defaults.resourceGroup), quoted(id.ResourceGroupName)))
}

// ignoredGroup explains why the profile's resource group does not apply.
func ignoredGroup(d defaults) string {
	why := "the subnet is outside your default subscription"
	if d.subscription == "" {
		why = "no default subscription is set"
	}
	return fmt.Sprintf("the subnet's resource group is used instead of your profile's resource group %s, because %s", d.resourceGroup, why)
}

// find returns the spec of an existing endpoint. A default subnet only helps to locate the endpoint
// and stays out of the spec: the library rejects an endpoint that differs from its spec, and a
// profile's subnet says nothing about endpoints that were created elsewhere.
func (n names) find(ctx context.Context, s *session, w wish, text string) (spec endpoint.Spec, err error) {
	group, err := n.group(s.defaults)
	if err != nil {
		return spec, err
	}
	n.warnOfIgnoredGroup(s, w, text)
	n.warnOfDistantSubnet(s, w.subnet, text)
	id, err := n.locate(s.defaults, w, text)
	var unnamed *unnamedError
	if errors.As(err, &unnamed) {
		id, err = n.listedAs(ctx, s, group, text, unnamed.missing)
	}
	if err != nil {
		return spec, err
	}
	return n.spec(s.defaults, w, id.String())
}

// findOrNew returns the spec of an endpoint that may not exist yet. If neither a flag nor the
// profile sets a subnet, it uses the subnet of the existing endpoint.
func (n names) findOrNew(ctx context.Context, s *session, w wish, text string) (endpoint.Spec, error) {
	if w.subnet != "" || s.defaults.subnet != "" {
		n.warnOfIgnoredGroup(s, w, text)
		n.warnOfDistantSubnet(s, cmp.Or(w.subnet, s.defaults.subnet), text)
		return n.newSpec(s.defaults, w, text)
	}
	spec, err := n.find(ctx, s, w, text)
	var unnamed *unnamedError
	if errors.As(err, &unnamed) {
		err = misused("the cluster has no endpoint named %q in TiDB Cloud; to create the endpoint, pass --subnet; if it already exists in Azure, pass %s", text, unnamed.missing)
	}
	if err == nil && w.maxReplacements > 0 {
		err = n.checkReplaceable(ctx, s, w, text, spec.EndpointID)
	}
	if err != nil {
		return spec, err
	}
	there, err := s.azure.GetPrivateEndpoint(ctx, spec.EndpointID, nil)
	switch {
	case errors.Is(err, privatelink.ErrNotFound) && nameAlone(text):
		// With --subnet alone, the name could refer to another resource group.
		return spec, misused("no subnet specified, and Azure did not find %s; to create it, use --subnet with the subnet's resource ID, and add --resource-group %s",
			spec.EndpointID, quoted(spec.EndpointID.ResourceGroupName))
	case errors.Is(err, privatelink.ErrNotFound):
		return spec, noSubnet()
	case err != nil:
		return spec, err
	}
	w.subnet, s.inferredSubnet = there.SubnetID.String(), true
	return n.newSpec(s.defaults, w, spec.EndpointID.String())
}

// lostSubnetFlags returns the flags that another run of connect needs if the endpoint whose subnet
// findOrNew used may be gone. With --subnet alone, a name could select another resource group.
func (s *session) lostSubnetFlags(spec endpoint.Spec) []string {
	if !s.inferredSubnet || !s.progress.deleted && !s.progress.sawDeletion {
		return nil
	}
	return []string{"--subnet", spec.SubnetID.String(), "--resource-group", spec.EndpointID.ResourceGroupName}
}

// existing returns an existing endpoint and the service at which it was looked up.
func (n names) existing(ctx context.Context, s *session, text string) (*endpoint.Endpoint, endpoint.ServiceSnapshot, error) {
	spec, err := n.find(ctx, s, wish{}, text)
	if err != nil {
		return nil, endpoint.ServiceSnapshot{}, err
	}
	service, err := s.client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		return nil, endpoint.ServiceSnapshot{}, err
	}
	ep, err := service.Endpoint(ctx, spec.EndpointID.String(), nil)
	if errors.Is(err, endpoint.ErrNotFound) {
		found := s.namesakes(ctx, spec.NodeGroup, spec.EndpointID)
		if others := found.matching(spec); found.tidbErr == nil && len(others) > 0 && !containsID(others, spec.EndpointID) {
			err = notInScope("resource group "+spec.EndpointID.ResourceGroupName, spec.EndpointID.Name, "the cluster", others)
		}
	}
	return ep, service.Snapshot(), err
}

// listedAs returns the ID of the endpoint that TiDB Cloud lists under a name, within the selected
// subscription and resource group. If there is none, the error suggests what to pass.
func (n names) listedAs(ctx context.Context, s *session, group endpoint.NodeGroupID, text, missing string) (id privatelink.PrivateEndpointID, err error) {
	service, err := s.client.Service(ctx, group, nil)
	if err != nil {
		return id, err
	}
	all, err := connections(ctx, service)
	if err != nil {
		return id, err
	}
	var found []string
	for _, c := range all {
		repeated := func(other string) bool { return strings.EqualFold(other, c.EndpointID) } // an endpoint can have several registrations
		if strings.EqualFold(lastSegment(c.EndpointID), failure.Pasted(text)) && !slices.ContainsFunc(found, repeated) {
			found = append(found, c.EndpointID)
		}
	}
	found, outside := n.partition(found)
	switch len(found) {
	case 0:
		if len(outside) > 0 {
			return id, notInScope(n.scope(), failure.Pasted(text), "the cluster", outside)
		}
		return id, &unnamedError{misused("the cluster has no endpoint named %q in TiDB Cloud; to search Azure, pass the endpoint's full resource ID, or add %s", text, missing), missing}
	case 1:
		return privatelink.ParsePrivateEndpointID(found[0])
	}
	return id, ambiguous(text, found)
}

// selects reports whether a resource ID is in the subscription and resource group of n, as far as they are set.
func (n names) selects(text string) bool {
	id, _ := privatelink.ParsePrivateEndpointID(text) // a malformed ID is in no subscription or group
	return strings.EqualFold(cmp.Or(n.subscription, id.SubscriptionID), id.SubscriptionID) &&
		strings.EqualFold(cmp.Or(n.resourceGroup, id.ResourceGroupName), id.ResourceGroupName)
}

// partition separates the resource IDs that n selects from the others.
func (n names) partition(ids []string) (inside, outside []string) {
	for _, id := range ids {
		if n.selects(id) {
			inside = append(inside, id)
		} else {
			outside = append(outside, id)
		}
	}
	return inside, outside
}

// scope describes what n selects, for a message.
func (n names) scope() string {
	if n.resourceGroup != "" {
		return "resource group " + n.resourceGroup
	}
	return "subscription " + n.subscription
}

// notInScope returns the error for a missing endpoint whose name was found elsewhere. source is where
// the other endpoints are listed.
func notInScope(scope, name, source string, others []string) *endpoint.Error {
	return &endpoint.Error{
		Op: "find endpoint", Found: fmt.Sprintf("%s has no endpoint named %s, but %s has %s", scope, name, source, strings.Join(others, " and ")),
		Remedy: "pass the resource ID if you meant the other endpoint", Err: endpoint.ErrNotFound,
	}
}

// ambiguous returns the error for a name that several endpoints have.
func ambiguous(name string, ids []string) error {
	return misused("more than one endpoint is named %q; specify one of these resource IDs: %s", failure.Pasted(name), strings.Join(ids, ", "))
}

// unnamedError means that an endpoint's subscription or resource group was not specified. The
// endpoint may still be found in TiDB Cloud's list.
type unnamedError struct {
	error
	missing string // the flags to add
}

func (e *unnamedError) Unwrap() error { return e.error }

// shortest returns the endpoint's name if a command with the flags n and w would resolve it to id, and
// id otherwise.
func (n names) shortest(d defaults, w wish, listed []endpoint.Connection, id string) string {
	name := lastSegment(id)
	located, err := n.locate(d, w, name)
	if err == nil && strings.EqualFold(located.String(), id) {
		return name
	}
	same := func(c endpoint.Connection) bool { return strings.EqualFold(lastSegment(c.EndpointID), name) }
	if i := slices.IndexFunc(listed, same); err == nil || i < 0 || !n.selects(id) || slices.ContainsFunc(listed[i+1:], same) {
		return id
	}
	return name
}

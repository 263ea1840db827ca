package main

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/relist"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// surveyed is a connection that TiDB Cloud lists, together with Azure's view of its endpoint.
type surveyed struct {
	service  endpoint.ServiceSnapshot
	endpoint endpoint.EndpointSnapshot
	err      error // why Azure or the service could not be read
}

// state returns the endpoint's state. If a cloud could not be read, a status other than ACTIVE
// still proves that the endpoint does not work.
func (e surveyed) state() string {
	switch status := e.endpoint.Connection.Status; {
	case e.err == nil:
		return stateAt(e.service, e.endpoint)
	case status == "" || status == endpoint.StatusActive:
		return stateUnknown
	default:
		return status.String()
	}
}

// reason explains any state other than Active. It omits the text of an error, whose request ID would
// make --watch see a change in every poll.
func (e surveyed) reason() string {
	if e.err != nil {
		return "the endpoint could not be checked (error code " + string(errorCode(e.err)) + ")"
	}
	return reasonAt(e.service, e.endpoint)
}

// surveyConcurrency limits the concurrent requests to Azure.
const surveyConcurrency = 16

// survey reads what the verdict on each connection needs: the endpoint service, unless it is among
// known, and the private endpoint. The results are in the order of the connections.
func (s *session) survey(ctx context.Context, all []endpoint.Connection, known ...endpoint.ServiceSnapshot) []surveyed {
	services, groups := map[endpoint.NodeGroupID]surveyed{}, groupListings{}
	for _, service := range known {
		services[service.NodeGroup] = surveyed{service: service}
	}
	results := make([]surveyed, len(all))
	var running sync.WaitGroup
	slots := make(chan struct{}, surveyConcurrency)
	for i, c := range all {
		if _, read := services[c.NodeGroup]; !read && c.NodeGroup != (endpoint.NodeGroupID{}) {
			services[c.NodeGroup] = s.surveyService(ctx, c.NodeGroup)
		}
		result := &results[i]
		*result = services[c.NodeGroup]
		result.endpoint.Connection = c
		if result.err == nil {
			result.endpoint.ID, result.err = privatelink.ParsePrivateEndpointID(c.EndpointID)
		}
		if result.err != nil {
			continue
		}
		id := result.endpoint.ID
		group := groups.list(ctx, s, id)
		if result.err = group.err; group.err != nil {
			continue
		}
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			var azure privatelink.PrivateEndpoint
			azure, result.err = s.completed(ctx, id, group.endpoints[strings.ToLower(id.Name)], c.Status == endpoint.StatusActive)
			result.endpoint = withAzure(result.service, result.endpoint, azure)
		})
	}
	running.Wait()
	return results
}

func (s *session) surveyService(ctx context.Context, group endpoint.NodeGroupID) surveyed {
	service, err := s.client.Service(ctx, group, nil)
	if err != nil {
		return surveyed{service: endpoint.ServiceSnapshot{NodeGroup: group}, err: err}
	}
	return surveyed{service: service.Snapshot()}
}

// groupListing is the list of a resource group's private endpoints.
type groupListing struct {
	endpoints map[string]privatelink.PrivateEndpoint // by lowercase name
	notFound  bool                                   // Azure did not find the resource group
	err       error
}

// listGroup lists the resource group of id. A missing group or a denied list is not an error,
// because each endpoint that is not listed is then read individually.
func (s *session) listGroup(ctx context.Context, id privatelink.PrivateEndpointID) groupListing {
	all, err := s.privateEndpoints(ctx, id.SubscriptionID, id.ResourceGroupName)
	if err != nil && !errors.Is(err, endpoint.ErrNotFound) && !errors.Is(err, endpoint.ErrPermission) {
		return groupListing{err: err}
	}
	listing := groupListing{endpoints: map[string]privatelink.PrivateEndpoint{}, notFound: errors.Is(err, endpoint.ErrNotFound)}
	for _, e := range all {
		listing.endpoints[strings.ToLower(e.ID.Name)] = e
	}
	return listing
}

// groupListings caches the lists of resource groups by lowercase SUBSCRIPTION/GROUP.
type groupListings map[string]groupListing

// list returns the list of the resource group of id. It lists each resource group once.
func (g groupListings) list(ctx context.Context, s *session, id privatelink.PrivateEndpointID) groupListing {
	key := strings.ToLower(id.SubscriptionID + "/" + id.ResourceGroupName)
	if _, listed := g[key]; !listed {
		g[key] = s.listGroup(ctx, id)
	}
	return g[key]
}

// read returns a private endpoint, or the zero value if it does not exist.
func (g groupListings) read(ctx context.Context, s *session, id privatelink.PrivateEndpointID) (privatelink.PrivateEndpoint, error) {
	group := g.list(ctx, s, id)
	if group.err != nil {
		return privatelink.PrivateEndpoint{}, group.err
	}
	// Azure can omit what the role may not read, instead of denying the list.
	return s.completed(ctx, id, group.endpoints[strings.ToLower(id.Name)], false)
}

// privateEndpoints lists a resource group, or the whole subscription if group is "". With an
// error, it returns the pages that it has read.
func (s *session) privateEndpoints(ctx context.Context, subscription, group string) ([]privatelink.PrivateEndpoint, error) {
	type page = privatelink.ListPrivateEndpointsResponse
	options := &privatelink.ListPrivateEndpointsOptions{ResourceGroupName: group}
	return relist.All(ctx,
		func() *runtime.Pager[page] { return s.azure.NewListPrivateEndpointsPager(subscription, options) },
		func(p page) []privatelink.PrivateEndpoint { return p.PrivateEndpoints },
		func(e privatelink.PrivateEndpoint) string { return strings.ToLower(e.ID.String()) })
}

// completed adds what Azure's lists omit: endpoints that a narrow role cannot list, and most IP
// addresses. It returns the zero value if the endpoint does not exist.
func (s *session) completed(ctx context.Context, id privatelink.PrivateEndpointID, listed privatelink.PrivateEndpoint, needsAddress bool) (privatelink.PrivateEndpoint, error) {
	if listed.ProvisioningState != "" {
		if address, ok := s.addresses.Load(revisionOf(listed)); ok {
			listed.PrivateIPAddress, needsAddress = address.(string), false
		}
		if !needsAddress || listed.PrivateIPAddress != "" {
			return listed, nil
		}
	}
	azure, err := s.azure.GetPrivateEndpoint(ctx, id, &privatelink.GetPrivateEndpointOptions{SkipPrivateIPAddress: !needsAddress})
	if needsAddress && errors.Is(err, endpoint.ErrPermission) { // not every role may read the network interface
		azure, err = s.azure.GetPrivateEndpoint(ctx, id, &privatelink.GetPrivateEndpointOptions{SkipPrivateIPAddress: true})
	}
	if errors.Is(err, endpoint.ErrNotFound) {
		return privatelink.PrivateEndpoint{}, nil
	}
	if err == nil && needsAddress && azure.ETag != "" {
		s.addresses.Store(revisionOf(azure), azure.PrivateIPAddress)
	}
	return azure, err
}

// revisionOf identifies an endpoint until its next change.
func revisionOf(e privatelink.PrivateEndpoint) string {
	return strings.ToLower(e.ID.String() + " " + e.NetworkInterfaceID + " " + e.ETag)
}

// withAzure adds Azure's view to a snapshot. Of several connections, it uses the one to the service.
func withAzure(service endpoint.ServiceSnapshot, e endpoint.EndpointSnapshot, azure privatelink.PrivateEndpoint) endpoint.EndpointSnapshot {
	e.Region, e.ProvisioningState, e.SubnetID = azure.Location, azure.ProvisioningState, azure.SubnetID
	e.NetworkInterfaceID, e.PrivateIPAddress = azure.NetworkInterfaceID, azure.PrivateIPAddress
	for _, connection := range slices.Backward(azure.Connections) {
		e.ServiceID, e.ConnectionStatus = connection.ServiceID, connection.Status
		if endpoint.Judge(endpoint.Spec{}, service, e).Described {
			break
		}
	}
	return e
}

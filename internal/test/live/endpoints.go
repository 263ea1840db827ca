package live

import (
	"context"
	"errors"
	"fmt"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

const controlName = "control"

func (s *stage) subnet() privatelink.SubnetID {
	id := s.id(connectedName)
	return privatelink.SubnetID{SubscriptionID: id.SubscriptionID, ResourceGroupName: id.ResourceGroupName, VirtualNetworkName: "vnet", Name: "endpoints"}
}

// createInAzure creates a private endpoint and remembers its IP address. If address is empty, Azure chooses one.
func (s *stage) createInAzure(ctx context.Context, name string, service privatelink.Service, address string) error {
	err := s.timed("Azure: create "+endpointLabel(name), func() error {
		parameters := privatelink.PrivateEndpointParameters{Location: s.settings.region, SubnetID: s.subnet(), Service: service, PrivateIPAddress: address}
		creation, err := s.azure.BeginCreatePrivateEndpoint(ctx, s.id(name), parameters, nil)
		if err != nil {
			return err
		}
		if _, err := creation.PollUntilDone(ctx, nil); !errors.Is(err, privatelink.ErrNotFound) {
			return unlessReadFailed(err)
		}
		return nil // the operation has succeeded, but the poller's final read is stale
	})
	if err != nil {
		return err
	}
	if err := s.pastLag(ctx, func() error { return s.readAddress(ctx, name) }); err != nil {
		return inconclusiveError{err}
	}
	return nil
}

// createOrdinary is the control for a creation that has failed. It creates an endpoint with the service's resource
// ID and a dynamic IP address, and deletes it again.
func (s *stage) createOrdinary(ctx context.Context, serviceID string) error {
	service, err := privatelink.ParsePrivateLinkServiceID(serviceID)
	if err != nil {
		return err
	}
	err = s.createInAzure(ctx, controlName, service, "")
	s.observeFailure("delete the ordinary endpoint", s.deleteInAzure(ctx, controlName))
	return err
}

func (s *stage) readAddress(ctx context.Context, name string) error {
	e, err := s.azure.GetPrivateEndpoint(ctx, s.id(name), nil)
	if err != nil {
		return err
	}
	if e.ProvisioningState != privatelink.ProvisioningStateSucceeded || e.PrivateIPAddress == "" {
		return fmt.Errorf("the new endpoint is %s, with the IP address %q", e.ProvisioningState, e.PrivateIPAddress)
	}
	s.addresses[name] = e.PrivateIPAddress
	return nil
}

// requestAccess creates a private endpoint to the cluster's service, as a team without an API key does.
func (s *stage) requestAccess(ctx context.Context, name, address string) error {
	service, err := privatelink.ParsePrivateLinkServiceID(s.service.Snapshot().ResourceID)
	if err != nil {
		return err
	}
	return s.createInAzure(ctx, name, service, address)
}

// deleteInAzure deletes a private endpoint if it exists.
func (s *stage) deleteInAzure(ctx context.Context, name string) error {
	deletion, err := s.azure.BeginDeletePrivateEndpoint(ctx, s.id(name), nil)
	if errors.Is(err, privatelink.ErrNotFound) {
		return nil
	}
	if err != nil || deletion.Done() {
		return err
	}
	return s.timed("Azure: delete "+endpointLabel(name), func() error {
		_, err := deletion.PollUntilDone(ctx, nil)
		return err
	})
}

// wantGoneFromAzure returns nil if Azure has no such private endpoint.
func (s *stage) wantGoneFromAzure(ctx context.Context, name string) error {
	_, err := s.azure.GetPrivateEndpoint(ctx, s.id(name), &privatelink.GetPrivateEndpointOptions{SkipPrivateIPAddress: true})
	switch {
	case err == nil:
		return errors.New("the private endpoint still exists")
	case errors.Is(err, privatelink.ErrNotFound):
		return nil
	}
	return inconclusiveError{err}
}

// register sends the request of Accept, whatever the state of the endpoint.
func (s *stage) register(ctx context.Context, name, address string) error {
	group := s.service.Snapshot().NodeGroup
	parameters := tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: s.id(name).String(), PrivateIPAddress: address}
	_, err := s.tidb.CreatePrivateEndpointConnection(ctx, group.Cluster, group.ID, parameters, nil)
	return err
}

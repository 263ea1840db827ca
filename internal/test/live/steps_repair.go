package live

import (
	"context"
	"fmt"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// successorSurvives re-creates the connected endpoint in Azure, and carries out the repair that the client advises.
// If the assumption is false, the client advises a replacement next.
func successorSurvives(ctx context.Context, s *stage) error {
	if s.connected == nil {
		return errNotChecked
	}
	if err := recreateInAzure(ctx, s); err != nil {
		return fmt.Errorf("re-create the private endpoint: %w", err)
	}
	successor, err := s.service.Endpoint(ctx, s.connected.ID.String(), nil)
	if err != nil {
		return err
	}
	if err := successor.Unregister(ctx, nil); err != nil {
		return err
	}
	if err := successor.Accept(ctx, nil); err != nil {
		return err
	}
	err = successor.WaitUntilActive(ctx, nil)
	*s.connected = successor.Snapshot() // the next check deletes the new registration
	return err
}

func recreateInAzure(ctx context.Context, s *stage) error {
	old := s.connected
	service, err := privatelink.ParsePrivateLinkServiceID(old.ServiceID)
	if err != nil {
		return err
	}
	deletion, err := s.azure.BeginDeletePrivateEndpoint(ctx, old.ID, nil)
	if err != nil {
		return err
	}
	if _, err := deletion.PollUntilDone(ctx, nil); err != nil {
		return err
	}
	parameters := privatelink.PrivateEndpointParameters{Location: old.Region, SubnetID: old.SubnetID, Service: service}
	creation, err := s.azure.BeginCreatePrivateEndpoint(ctx, old.ID, parameters, nil)
	if err != nil {
		return err
	}
	_, err = creation.PollUntilDone(ctx, nil)
	return err
}

package live

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

const aliasName = "by-alias"

func rejectionIsFinal(ctx context.Context, s *stage) error {
	_, err := s.send(ctx, connection("Approved"))
	s.observeResponse(err)
	if rejectsContent(err) {
		return nil
	}
	// An operation that Azure has accepted and then failed is reported with 200.
	if status, _ := statusOf(err); err != nil && status != http.StatusOK {
		return inconclusiveError{err}
	}
	// Until then, a read could show the approval that came before the rejection.
	if err := pipeline.Sleep(ctx, s.settings.confirmation()); err != nil {
		return err
	}
	e, err := s.azure.GetPrivateEndpoint(ctx, s.id("pending"), &privatelink.GetPrivateEndpointOptions{SkipPrivateIPAddress: true})
	if err != nil {
		return inconclusiveError{err}
	}
	if len(e.Connections) > 0 && e.Connections[0].Status == privatelink.ConnectionStatusApproved {
		return errors.New("the connection is Approved again")
	}
	return nil
}

func deletesMissingEndpoint(ctx context.Context, s *stage) error {
	_, err := s.send(ctx, request{method: http.MethodDelete, path: "$NETWORK/privateEndpoints/missing", version: netVersion})
	return err
}

// acceptsAlias uses the suite's own service, because TiDB Cloud's API does not show the alias of its service.
func acceptsAlias(ctx context.Context, s *stage) error {
	body, err := s.send(ctx, request{method: http.MethodGet, path: "$NETWORK/privateLinkServices/service", version: netVersion})
	if err != nil {
		return inconclusiveError{err}
	}
	var service struct{ Properties struct{ Alias string } }
	if err := json.Unmarshal(body, &service); err != nil {
		return inconclusiveError{err}
	}
	alias, err := privatelink.ParseAlias(service.Properties.Alias)
	if err != nil {
		return err
	}
	return s.createInAzure(ctx, aliasName, alias)
}

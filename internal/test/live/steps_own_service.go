package live

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

const aliasName = "by-alias"

func rejectionIsFinal(ctx context.Context, s *stage) error {
	if err := s.pastLag(ctx, func() error { return wantRejected(ctx, s) }); err != nil {
		return inconclusiveError{err}
	}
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
	if err := sleep(ctx, s.settings.confirmation()); err != nil {
		return err
	}
	status, err := s.connectionStatus(ctx, "pending")
	if status == privatelink.ConnectionStatusApproved {
		return errors.New("the connection is Approved again")
	}
	return err
}

func wantRejected(ctx context.Context, s *stage) error {
	status, err := s.connectionStatus(ctx, "pending")
	if err == nil && status != privatelink.ConnectionStatusRejected {
		return fmt.Errorf("the rejected connection has the status %q", status)
	}
	return err
}

func deletesMissingEndpoint(ctx context.Context, s *stage) error {
	_, err := s.send(ctx, request{method: http.MethodDelete, path: "$NETWORK/privateEndpoints/missing", version: netVersion})
	return err
}

// acceptsAlias uses the suite's own service, because TiDB Cloud's API does not show the alias of its service.
func acceptsAlias(ctx context.Context, s *stage) error {
	const path = "$NETWORK/privateLinkServices/service"
	body, err := s.send(ctx, request{method: http.MethodGet, path: path, version: netVersion})
	if err != nil {
		return inconclusiveError{err}
	}
	var service struct{ Properties struct{ Alias string } }
	if err := json.Unmarshal(body, &service); err != nil {
		return inconclusiveError{err}
	}
	alias, err := privatelink.ParseAlias(service.Properties.Alias)
	if err != nil {
		return inconclusiveError{err}
	}
	return unlessControlFails(s.createInAzure(ctx, aliasName, alias, ""), func() error { return s.createOrdinary(ctx, s.expand(path)) })
}

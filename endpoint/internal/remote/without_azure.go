package remote

import (
	"context"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// RequireAzure returns an error if the client has no access to Azure.
func (c *Client) RequireAzure(op string) error {
	if c.Options.WithoutAzure {
		return errs.NeedsAzure(op)
	}
	return nil
}

// SkipAzure takes the place of a read of Azure in a client without Azure.
func (e *Endpoint) SkipAzure() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.snapshot.ReadError = failure.CodeAzureSkipped
	e.azureAt = time.Now()
}

// ForgetConnectionStatus records that TiDB Cloud has changed the connection since Azure was last read.
func (e *Endpoint) ForgetConnectionStatus() {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.snapshot.ProvisioningState != "" {
		e.snapshot.ConnectionStatus = ""
		e.snapshot.ReadError = failure.CodeAzureSkipped
	}
}

// ListSource is a [Source] that reads a registration from the list. Unlike a read by ID, the list also shows a
// newer registration of the same endpoint.
type ListSource struct{ *Client }

// RefreshConnection implements [Source].
func (s ListSource) RefreshConnection(ctx context.Context, e *Endpoint) error {
	listed, err := s.Find(ctx, e.Service.Group, e.ID)
	if err == nil {
		e.SetConnection(listed...)
	}
	return err
}

// RecheckConnection implements [Source].
func (s ListSource) RecheckConnection(ctx context.Context, e *Endpoint, _ bool) error {
	return s.RefreshConnection(ctx, e)
}

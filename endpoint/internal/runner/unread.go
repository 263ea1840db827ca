package runner

import (
	"context"
	"errors"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// A snapshot that is empty because a read has failed must have a ReadError. Otherwise, callers and later
// decisions would take it for proof that the endpoint is missing. A run has two snapshots: that of its endpoint,
// and [Run.Inherited], which stands in for it until the first read has succeeded.

// markEndpoint sets the ReadError of the run's endpoint if one cloud's part is empty after an inconclusive 404.
// A read of Azure returns no error for a 404 that proves that the private endpoint is missing.
func (r *Run) markEndpoint(tidbErr, azureErr error) {
	e := r.endpoint.Snapshot()
	azureUnread := e.ProvisioningState == "" && errs.NotShown(azureErr)
	tidbUnread := e.Connection == model.Connection{} && tidbErr != nil && !errors.Is(tidbErr, failure.ErrNotFound)
	switch {
	case azureUnread:
		r.endpoint.SetReadError(azureErr)
	case tidbUnread:
		r.endpoint.SetReadError(tidbErr)
	}
}

// noteFirstRead records the outcome of a first read. If the preflight has rejected the spec, no read has failed.
func (r *Run) noteFirstRead(ctx context.Context, err error) {
	if failed := errs.RequestFailed(err) || errs.NotShown(err) || ctx.Err() != nil; !failed {
		err = nil
	}
	r.MarkInherited(err)
}

// MarkInherited sets the ReadError of [Run.Inherited] if no earlier run has seen the endpoint. A nil err clears it.
func (r *Run) MarkInherited(err error) {
	if r.last.Empty() {
		r.last.ReadError = failure.CodeOf(err)
	}
}

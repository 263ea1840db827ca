package remote

import (
	"context"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// RereadIfNotShown repeats a read once if it finds nothing. Use it where a missing resource counts as empty and no
// confirmation follows, because one 404 may be wrong.
func RereadIfNotShown[T any](read func() (T, error)) (T, error) {
	if v, err := read(); !errs.NotShown(err) {
		return v, err
	}
	return read()
}

// CloudToReread returns the cloud that lacks the endpoint although the other cloud shows it as accepted, or "".
// Callers forget or replace such an endpoint, so one response must not decide. A stale read would repeat at once, so
// other contradictions are left to the calls that wait.
func (e *Endpoint) CloudToReread() failure.Origin {
	switch state := e.State(); {
	case state == model.StateGone:
		return failure.OriginAzure
	case state == model.StateAbsent && e.Service.Snapshot().Unread():
		return failure.OriginAzure // the API key may not see the cluster, so TiDB Cloud could not contradict Azure
	case state == model.StateUnregistered && e.Snapshot().ConnectionStatus == privatelink.ConnectionStatusApproved:
		return failure.OriginTiDBCloud
	}
	return ""
}

// reread reads the cloud that [Endpoint.CloudToReread] returns, if any.
func (e *Endpoint) reread(ctx context.Context) error {
	switch e.CloudToReread() {
	case failure.OriginAzure:
		return errs.OrWithoutAzure(e.refreshAzure(ctx))
	case failure.OriginTiDBCloud:
		return e.RefreshConnection(ctx)
	}
	return nil
}

package runner

import (
	"cmp"
	"context"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func (r *Run) accept(ctx context.Context) error {
	r.state.Begin(model.ActionAccept)
	defer r.client.NoteAcceptance(r.endpoint.ID)
	sent := time.Now()
	if err := r.client.register(ctx, r.endpoint, cmp.Or(r.endpoint.Snapshot().PrivateIPAddress, r.goal.Address())); err != nil {
		// The cluster may have been paused since the run found it. If that cannot be read, the
		// rejection is reported as it is.
		optional, cancel := pipeline.Optional(ctx)
		defer cancel()
		_ = r.service.RefreshCluster(optional)
		return r.endpoint.ExplainRejection(err)
	}
	e := r.endpoint.Snapshot()
	r.report(remote.StepAccept, e.ID.String(), e.Connection.Status.String(), "")
	if e.Connection.Status != model.StatusPending || time.Since(sent) > delayedFor {
		return r.refreshAzure(ctx) // another client has accepted it, or may have reused its name
	}
	r.pair(model.Pair(e))
	return nil
}

// register registers the endpoint with TiDB Cloud.
func (c *Client) register(ctx context.Context, e *remote.Endpoint, address string) error {
	group, sent := e.Service.Group, time.Now()
	wire, err := c.tidb.CreatePrivateEndpointConnection(ctx, group.Cluster, group.ID, tidbcloud.CreatePrivateEndpointConnectionParameters{
		EndpointID:       e.ID.String(),
		PrivateIPAddress: address,
	}, nil)
	if !errs.Rejected(err) {
		e.NoteRegistration(err)
	}
	if err == nil {
		e.SetConnection(remote.NewConnection(wire))
		if time.Since(sent) <= delayedFor { // a delayed request may have registered a successor
			e.Identify(false)
		}
		c.Reinstate(e.Snapshot().NetworkInterfaceID, sent)
		return nil
	}
	// The reply may be lost, or another program may have registered the endpoint:
	// the connection that TiDB Cloud lists decides. If the list cannot be read
	// either, the first error says more.
	refused := withoutManualCheck(errs.Wrap(errs.OpAccept, e.ID.String(), err))
	if e.RefreshConnection(ctx) != nil {
		return refused
	}
	if !e.Snapshot().Connection.Status.Accepted() {
		return refused
	}
	return nil
}

// withoutManualCheck replaces the advice to check whether a creation has succeeded, because the next call checks that.
func withoutManualCheck(err error) error {
	return errs.Edited(err, func(e *failure.Error) {
		if e.Remedy == failure.MayExist {
			e.Remedy, e.Advice = "try again later, which is safe even if the request has succeeded", ""
		}
	})
}

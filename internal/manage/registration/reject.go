package registration

import (
	"context"
	"errors"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

const opReject = "reject endpoint"

// CheckRejectable returns an error if [Client.Reject] does not delete a registration in this state.
func (c Client) CheckRejectable(current endpoint.Connection) error {
	switch current.Status {
	case endpoint.StatusNotRegistered, endpoint.StatusDeleting:
		return nil
	case endpoint.StatusPending, endpoint.StatusActive:
		return c.errorAbout(opReject, current, endpoint.CodeMismatch,
			"an accepted endpoint cannot be rejected. To drop its connections, delete it from both clouds[ with {Client.Disconnect}]")
	case endpoint.StatusDiscovered, endpoint.StatusFailed:
		if current.ID != "" {
			return nil
		}
		err := c.errorAbout(opReject, current, endpoint.CodeNotReady, "delete the registration[ on {Endpoint.Unregister}]")
		err.Found += ", but without the ID that a deletion requires"
		return err
	}
	return c.errorAbout(opReject, current, endpoint.CodeNotReady, "wait until the endpoint is Discovered or Failed, then try again")
}

// Reject deletes the Discovered or Failed registration that the caller has seen, and waits until it is gone. It
// reports whether it has sent the deletion, which is unnecessary if somebody else deletes the registration.
//
// A registration may keep its ID when it is accepted, and TiDB Cloud has no conditional deletion (described).
// So Reject deletes only after reads have shown the same registration and status for ConfirmAfter.
func (c Client) Reject(ctx context.Context, seen endpoint.Connection) (deleted bool, _ error) {
	r := &rejection{Client: c, seen: seen, deleting: seen.Status == endpoint.StatusDeleting}
	if !r.deleting {
		c.report(endpoint.StepConfirm, "checking that the endpoint is still "+seen.Status.String())
	}
	err := c.poll(ctx, opReject, func(current endpoint.Connection) (bool, error) { return r.step(ctx, current) })
	return r.sent, err
}

// rejection is the state of one call of Reject.
type rejection struct {
	Client
	seen endpoint.Connection

	unchanged, missing int  // consecutive reads with that result
	sent               bool // a deletion may have reached TiDB Cloud
	deleting           bool // TiDB Cloud has begun to delete the registration
}

// step acts on one read, and reports whether the registration is gone.
func (r *rejection) step(ctx context.Context, current endpoint.Connection) (gone bool, _ error) {
	same := current.ID == r.seen.ID
	if r.deleting = r.deleting || same && current.Status == endpoint.StatusDeleting; r.deleting {
		return !same, nil
	}
	if err := r.CheckRejectable(current); err != nil {
		return false, err
	}
	if current.Status == endpoint.StatusNotRegistered {
		r.unchanged, r.missing = 0, r.missing+1
		return r.missing > pausesToConfirm, nil
	}
	if !same || current.Status != r.seen.Status {
		return false, &endpoint.Error{
			Op: opReject, Origin: endpoint.OriginTiDBCloud, Resource: r.EndpointID, Err: endpoint.CodeMismatch,
			Found: "the registration has changed since it was selected, so it was not deleted", Remedy: "run the command again to review the endpoint",
		}
	}
	if err := r.requireNotAccepted(ctx); err != nil {
		return false, err
	}
	if r.unchanged, r.missing = r.unchanged+1, 0; r.unchanged <= pausesToConfirm {
		return false, nil
	}
	return false, r.delete(ctx)
}

// requireNotAccepted detects an acceptance that the list does not show yet. TiDB Cloud reports a conflict when it
// validates a registered endpoint (assumed). Any other rejection says nothing about that.
func (r *rejection) requireNotAccepted(ctx context.Context) error {
	if r.seen.Status != endpoint.StatusDiscovered {
		return nil
	}
	parameters := tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: r.EndpointID, PrivateIPAddress: r.seen.PrivateIPAddress}
	err := r.TiDB.ValidatePrivateEndpointConnection(ctx, r.NodeGroup.Cluster, r.NodeGroup.ID, parameters, nil)
	switch endpoint.CodeOf(err) {
	case "", endpoint.CodeInvalidArgument, endpoint.CodeNotReady, endpoint.CodeNotFound, endpoint.CodeQuotaExceeded, endpoint.CodeRequestRejected:
		return nil
	case endpoint.CodeAlreadyExists:
		r.unchanged = 0
		conflict := r.errorAbout(opReject, r.seen, endpoint.CodeNotReady, "try again in a few minutes, because the list may be stale")
		conflict.Found += ", but also reports that it is already registered"
		return unconfirmed{conflict}
	}
	return retried(err)
}

// delete sends the deletion once. A retry without another read could delete an accepted registration.
func (r *rejection) delete(ctx context.Context) error {
	r.report(endpoint.StepDelete, "unregistering")
	_, err := r.TiDB.BeginDeletePrivateEndpointConnection(pipeline.With(ctx, pipeline.Call{Once: true}), r.NodeGroup.Cluster, r.NodeGroup.ID, r.seen.ID, nil)
	r.sent = r.sent || err == nil || errors.Is(err, endpoint.ErrTemporary)
	if err != nil {
		return retried(err)
	}
	r.deleting = true
	return nil
}

package tidbcloud

import (
	"context"
	"errors"
	"net/http"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// BeginDeletePrivateEndpointConnectionOptions are the optional parameters of
// [Client.BeginDeletePrivateEndpointConnection].
type BeginDeletePrivateEndpointConnectionOptions struct {
	// ResumeToken continues an earlier operation: the call deletes nothing and ignores the
	// IDs. "" starts a new operation.
	ResumeToken string
}

// DeletePrivateEndpointConnectionResponse is the result of
// [Client.BeginDeletePrivateEndpointConnection].
type DeletePrivateEndpointConnectionResponse struct {
	// placeholder for future response values
}

// BeginDeletePrivateEndpointConnection deletes a connection from TiDB Cloud. The private
// endpoint itself stays. The poller is done when the connection is not found, as defined for
// [ErrNotFound]. A stale read of a new connection can finish the poller early. Unknown IDs
// give an error that matches [ErrNotFound].
//
// The API declares 400 and no 404 for a read by ID (described). If two reads in a row return 400, the
// poller is done when the node group's list omits the connection. If that list fails, the poller returns
// the first 400.
func (c *Client) BeginDeletePrivateEndpointConnection(ctx context.Context, clusterID, nodeGroupID, connectionID string, options *BeginDeletePrivateEndpointConnectionOptions) (*runtime.Poller[DeletePrivateEndpointConnectionResponse], error) {
	const name = "BeginDeletePrivateEndpointConnection"
	handler := &pollHandler[DeletePrivateEndpointConnectionResponse]{
		op: name, watched: watched{Kind: kindConnectionDeleted}, look: c.lookForDeletedConnection,
	}
	if options != nil && options.ResumeToken != "" {
		return resumePoller(c, options.ResumeToken, handler)
	}
	handler.watched.ClusterID, handler.watched.NodeGroupID, handler.watched.ConnectionID = clusterID, nodeGroupID, connectionID
	if err := handler.watched.check(name); err != nil {
		return nil, err
	}
	resp, err := c.do(ctx, call{name: name, method: http.MethodDelete,
		resource: connectionPath(clusterID, nodeGroupID, connectionID), about: handler.watched.identity()})
	if err != nil {
		return nil, err
	}
	return newPoller(c, resp, handler)
}

func (c *Client) lookForDeletedConnection(ctx context.Context, op string, t watched) (*http.Response, outcome[DeletePrivateEndpointConnectionResponse], error) {
	_, resp, err := c.getConnection(pipeline.With(ctx, pipeline.Call{ExpectsMissing: true}), op, t)
	if errors.Is(err, ErrNotFound) {
		return rawResponse(err), outcome[DeletePrivateEndpointConnectionResponse]{done: true}, nil
	}
	if errors.Is(err, ErrInvalidArgument) {
		gone, pollErr := c.goneAfterRejection(ctx, op, t, err)
		return rawResponse(err), outcome[DeletePrivateEndpointConnectionResponse]{done: gone}, pollErr
	}
	return resp, outcome[DeletePrivateEndpointConnectionResponse]{}, err
}

// goneAfterRejection repeats a rejected read, and uses the list if TiDB Cloud rejects it again. The deletion has
// succeeded with these IDs, so they are not the caller's mistake. Otherwise it returns the first rejection, so that
// one wrong response cannot make a stale list decide.
func (c *Client) goneAfterRejection(ctx context.Context, op string, t watched, first error) (bool, error) {
	_, _, err := c.getConnection(ctx, op, t)
	if errors.Is(err, ErrInvalidArgument) {
		var listed bool
		if listed, err = c.connectionListed(ctx, t.identity()); err == nil {
			return !listed, nil
		}
	}
	// A request that was postponed or interrupted has not failed, and the caller must be able to resume.
	var postponed *RateLimitError
	if interrupted := err != nil && pipeline.Ended(ctx) != nil; interrupted || errors.As(err, &postponed) {
		return false, err
	}
	return false, first
}

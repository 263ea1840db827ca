package privatelink

import (
	"context"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
	"github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"
)

// BeginCreatePrivateEndpointOptions are the optional settings of
// [Client.BeginCreatePrivateEndpoint].
type BeginCreatePrivateEndpointOptions struct {
	// ResumeToken continues the operation whose poller returned it: the call sends no
	// request and ignores the parameters. The ID must be the same. "" starts a new
	// operation. Store tokens like secrets, because a token holds the URLs that the
	// client polls with the credential. Azure forgets an operation some time after its end;
	// then the poller gives an error that does not match [ErrNotFound], and
	// [Client.GetPrivateEndpoint] shows how it ended.
	ResumeToken string
}

// BeginCreatePrivateEndpoint creates a private endpoint and returns a poller whose result
// is the endpoint. The poller does not wait for the service's owner, so the connection of the
// result is usually Pending.
//
// The result normally has the private IP address. After a stale read, the address can be empty,
// the state can still be Updating, or the poller can fail with [ErrNotFound]. In these cases, call
// [Client.GetPrivateEndpoint] until it returns a Succeeded endpoint with an address.
//
// If the endpoint exists, the call overwrites it. For example, it removes every tag that the parameters
// omit. To keep an existing endpoint, call [Client.GetPrivateEndpoint] first, and create the endpoint only
// after [ErrNotFound]. Azure rejects another location, subnet or service for an existing endpoint. Malformed
// parameters give an error that matches [ErrInvalidArgument] before any request.
func (c *Client) BeginCreatePrivateEndpoint(ctx context.Context, id PrivateEndpointID, parameters PrivateEndpointParameters, options *BeginCreatePrivateEndpointOptions) (*runtime.Poller[PrivateEndpoint], error) {
	const op = "create private endpoint"
	if options == nil {
		options = &BeginCreatePrivateEndpointOptions{}
	}
	return beginPut(ctx, c, op, id, parameters.Validate, options.ResumeToken, func(ctx context.Context, client *armnetwork.PrivateEndpointsClient) (*putPoller, error) {
		return client.BeginCreateOrUpdate(ctx, id.ResourceGroupName, id.Name, newModel(id, parameters), nil)
	})
}

// putPoller is armnetwork's poller of the operation that a PUT begins.
type putPoller = runtime.Poller[armnetwork.PrivateEndpointsClientCreateOrUpdateResponse]

// beginPut checks the arguments of a creation or a repair and begins it, or resumes the
// operation of a token.
func beginPut(
	ctx context.Context, c *Client, op string, id PrivateEndpointID, validate func() error, token string,
	put func(context.Context, *armnetwork.PrivateEndpointsClient) (*putPoller, error),
) (*runtime.Poller[PrivateEndpoint], error) {
	if err := id.Validate(); err != nil {
		return nil, err
	}
	if token == "" {
		if err := validate(); err != nil {
			return nil, err
		}
	}
	clients, err := clientsOf(c, id.SubscriptionID)
	if err != nil {
		return nil, newError(op, id.String(), err)
	}
	begin := func(ctx context.Context, token string) (*putPoller, error) {
		if token == "" {
			return put(ctx, clients.endpoints)
		}
		return clients.endpoints.BeginCreateOrUpdate(ctx, id.ResourceGroupName, id.Name, armnetwork.PrivateEndpoint{},
			&armnetwork.PrivateEndpointsClientBeginCreateOrUpdateOptions{ResumeToken: token})
	}
	result := func(ctx context.Context, resp armnetwork.PrivateEndpointsClientCreateOrUpdateResponse) (PrivateEndpoint, error) {
		if err := compare(id.String(), resp.ID); err != nil {
			return PrivateEndpoint{}, err
		}
		return snapshot(ctx, c, id, resp.PrivateEndpoint)
	}
	return newPoller(ctx, op, id, token, begin, result)
}

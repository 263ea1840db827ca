package clientext

import "context"

// OwnerExtension gives package endpoint the operation of a privatelink.Client that changes the ownership tags. The
// client embeds it.
type OwnerExtension struct{ beginSetOwner any }

// setOwnerFunc is that operation. Its type parameters stand for types of privatelink, which this package cannot import.
type setOwnerFunc[Poller, ID, Options any] = func(ctx context.Context, id ID, from string, tags map[string]string, options Options) (Poller, error)

// NewOwnerExtension returns an extension. The function implements [BeginSetOwner].
func NewOwnerExtension[Poller, ID, Options any](begin setOwnerFunc[Poller, ID, Options]) *OwnerExtension {
	return &OwnerExtension{begin}
}

func (e *OwnerExtension) ownerExtensionOf() *OwnerExtension { return e } //nolint:unused // privatelink.Client gets it by embedding

// AzureClient is implemented by *privatelink.Client.
type AzureClient interface{ ownerExtensionOf() *OwnerExtension }

// BeginSetOwner is the client's BeginUpdatePrivateEndpointTags for an endpoint that must still have the owner from, or
// no owner for "". It first removes the ownership tags, so tags must contain those of the new owner, if there is one.
func BeginSetOwner[Poller, ID, Options any](ctx context.Context, c AzureClient, id ID, from string, tags map[string]string, options Options) (Poller, error) {
	return c.ownerExtensionOf().beginSetOwner.(setOwnerFunc[Poller, ID, Options])(ctx, id, from, tags, options)
}

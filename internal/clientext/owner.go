package clientext

// OwnerExtension gives package endpoint the operation of a privatelink.Client that changes the ownership tags. The
// client embeds it. Begin is the type of that operation, which this package cannot import.
type OwnerExtension[Begin any] struct{ begin Begin }

// NewOwnerExtension returns an extension for which [BeginSetOwner] returns begin.
func NewOwnerExtension[Begin any](begin Begin) *OwnerExtension[Begin] {
	return &OwnerExtension[Begin]{begin}
}

func (e *OwnerExtension[Begin]) ownerOperation() Begin { return e.begin } //nolint:unused // privatelink.Client gets it by embedding

// BeginSetOwner returns the client's operation that changes the owner of a private endpoint.
func BeginSetOwner[Begin any](client interface{ ownerOperation() Begin }) Begin {
	return client.ownerOperation()
}

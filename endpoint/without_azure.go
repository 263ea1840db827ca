package endpoint

import (
	"context"
	"net/http"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// NewClientWithoutAzure returns a client that uses only a TiDB Cloud API key, for a cluster's owner who accepts
// the private endpoints of other teams. It sends no request. A nil client and bad options give an error that
// matches [ErrInvalidArgument].
//
// The client supports these operations:
//
//   - [Client.FindCluster], [Client.Service], [Client.List] and [Client.Get].
//   - Every method of an [EndpointService] except CreateEndpoint.
//   - [Endpoint.Refresh], [Endpoint.Verify], [Endpoint.Accept], [Endpoint.WaitUntilActive],
//     [Endpoint.ConnectionString], [Endpoint.Reject] and [Endpoint.Unregister].
//
// Every other operation that needs a cloud sends nothing, and returns an error that matches ErrInvalidArgument.
//
// The client cannot tell whether a private endpoint exists or works. The ReadError of its snapshots is
// [CodeAzureSkipped], and an endpoint that TiDB Cloud shows as ACTIVE or does not list has [StateUnknown]. An
// endpoint that TiDB Cloud does not list is not an error, because it may not have been discovered yet.
func NewClientWithoutAzure(tidb *tidbcloud.Client, options *ClientOptions) (*Client, error) {
	var refusing privatelink.ClientOptions
	refusing.PerCallPolicies = []policy.Policy{noAzure{}}
	refusing.Transport = noAzureTransport{}
	azure, err := privatelink.NewClient(noAzure{}, &refusing)
	if err != nil {
		return nil, err
	}
	client, err := NewClient(azure, tidb, options)
	if err != nil {
		return nil, err
	}
	client.engine.Options.WithoutAzure = true
	return client, nil
}

// noAzure is the credential and the first policy of an Azure client that sends no request.
type noAzure struct{}

// Do implements [policy.Policy].
func (n noAzure) Do(*policy.Request) (*http.Response, error) { return nil, n.refusal() }

// GetToken implements [azcore.TokenCredential].
func (n noAzure) GetToken(context.Context, policy.TokenRequestOptions) (azcore.AccessToken, error) {
	return azcore.AccessToken{}, n.refusal()
}

func (noAzure) refusal() error {
	return &Error{
		Op: "send request to Azure", Found: "the client has only a TiDB Cloud API key",
		Remedy: "create the client with an Azure credential", Err: CodeAzureSkipped,
	}
}

// noAzureTransport replaces the default transport, which would read the CA certificates for each new client.
type noAzureTransport struct{}

// Do implements [policy.Transporter].
func (noAzureTransport) Do(*http.Request) (*http.Response, error) { return nil, noAzure{}.refusal() }

package endpointenv

import (
	"net/http"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// maxRedirects is the default limit of net/http.
const maxRedirects = 10

// withoutResending returns a copy of an *http.Client that does not follow the redirect of a POST, whose
// body contains the client secret or assertion. It returns any other transport unchanged.
//
// A GET still follows redirects. If a web filter redirects the request for a managed identity,
// DefaultAzureCredential continues with the Azure CLI only after it has read the filter's page.
func withoutResending(transport policy.Transporter) policy.Transporter {
	client, ok := transport.(*http.Client)
	if !ok || client == nil {
		return transport
	}
	guarded := *client
	guarded.CheckRedirect = func(next *http.Request, via []*http.Request) error {
		switch {
		case via[0].Method == http.MethodPost, len(via) >= maxRedirects:
			return http.ErrUseLastResponse
		case client.CheckRedirect != nil:
			return client.CheckRedirect(next, via)
		}
		return nil
	}
	return &guarded
}

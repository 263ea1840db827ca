package pipeline

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// maxRedirects is the default limit of net/http.
const maxRedirects = 10

// harmlessHeaders are the only headers that follow a redirect to another server. The request for a managed
// identity has its secret in a header that net/http does not know.
var harmlessHeaders = []string{"Accept", "Accept-Encoding", "Accept-Language", "Range", "User-Agent"}

// NoResending is a CheckRedirect function that keeps secrets from the target of a redirect. It does not redirect
// a request that can have a body, such as a client secret or assertion, or from HTTPS to HTTP.
//
// A GET still follows redirects. If a web filter redirects the request for a managed identity,
// DefaultAzureCredential continues with the Azure CLI only after it has read the filter's page.
func NoResending(next *http.Request, via []*http.Request) error {
	first := via[0]
	reads := first.Method == "" || first.Method == http.MethodGet || first.Method == http.MethodHead
	downgrades := first.URL.Scheme == "https" && next.URL.Scheme != "https"
	if !reads || downgrades || len(via) >= maxRedirects {
		return http.ErrUseLastResponse
	}
	// net/http copies the first request's headers for every hop, and another server can redirect back.
	elsewhere := func(r *http.Request) bool { return !strings.EqualFold(r.URL.Host, first.URL.Host) }
	if elsewhere(next) || slices.ContainsFunc(via, elsewhere) {
		maps.DeleteFunc(next.Header, func(name string, _ []string) bool { return !slices.Contains(harmlessHeaders, name) })
	}
	return nil
}

// WithoutResending adds [NoResending] to an *http.Client. It returns any other transport unchanged.
func WithoutResending(transport policy.Transporter) policy.Transporter {
	client, ok := transport.(*http.Client)
	if !ok || client == nil {
		return transport
	}
	return newLiveClient(client, func(next *http.Request, via []*http.Request) error {
		if err := NoResending(next, via); err != nil || client.CheckRedirect == nil {
			return err
		}
		return client.CheckRedirect(next, via)
	})
}

package pipeline

import (
	"net/http"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// goTransport is http.DefaultTransport before a test or the application replaces it.
var goTransport, _ = http.DefaultTransport.(*http.Transport)

// liveClient is an *http.Client with another CheckRedirect. A test can put a mock into that client or into
// http.DefaultTransport at any time, so liveClient reads both for each request, as net/http does. With a copy,
// the test's requests would reach the real clouds.
type liveClient struct {
	client        *http.Client
	checkRedirect func(next *http.Request, via []*http.Request) error
	shared        *http.Transport // the shared transport when the client was passed, which may be rebuilt later
}

func newLiveClient(client *http.Client, checkRedirect func(next *http.Request, via []*http.Request) error) liveClient {
	_, transport := lastShared()
	return liveClient{client, checkRedirect, transport}
}

// Do implements policy.Transporter.
func (c liveClient) Do(req *http.Request) (*http.Response, error) { return c.current().Do(req) }

// current returns a copy of the client with the transport that is now in effect.
func (c liveClient) current() *http.Client {
	client := *c.client
	client.CheckRedirect = c.checkRedirect
	if _, borrows := client.Transport.(borrowed); borrows || client.Transport == c.shared {
		client.Transport = followDefault(client.Transport)
	}
	return &client
}

// Frozen turns a result of [WithoutResending] back into an *http.Client, which keeps the guard but no longer
// follows a mock. It returns any other transport unchanged.
func Frozen(transport policy.Transporter) policy.Transporter {
	if live, ok := transport.(liveClient); ok {
		return live.current()
	}
	return transport
}

// followDefault returns the transport that now stands for an earlier result of [SharedRoundTripper].
//
// A client that was created under a mock keeps that mock if its end restores Go's own transport. If it restores
// the application's clone or wrapper, which cannot be told from another mock, requests follow that transport
// to the real clouds, as those of net/http do.
func followDefault(earlier http.RoundTripper) http.RoundTripper {
	current, plain := http.DefaultTransport.(*http.Transport)
	switch {
	case !plain:
		return http.DefaultTransport
	case current == goTransport:
		return earlier
	}
	if base, transport := lastShared(); base == current {
		return transport // without reading the CA file again
	}
	return SharedRoundTripper()
}

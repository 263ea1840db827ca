package endpointenv

import (
	"net/http"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// plainHTTPPolicy sends requests for a set of loopback hosts over http, although their URLs use
// https. This lets the Azure SDK reach privatelinksim -http. The keys are lowercase.
type plainHTTPPolicy map[string]bool

// Do implements policy.Policy.
func (p plainHTTPPolicy) Do(req *policy.Request) (*http.Response, error) {
	if !p[strings.ToLower(req.Raw().URL.Host)] {
		return req.Next()
	}
	plain := req.Clone(req.Raw().Context())
	plain.Raw().URL.Scheme = "http"
	plain.Raw().Header.Set("X-Forwarded-Proto", "https") // so that URLs in responses use https too
	resp, err := plain.Next()
	if resp != nil && resp.Request != nil {
		// Pollers send later requests to this URL.
		resp.Request = resp.Request.WithContext(resp.Request.Context())
		resp.Request.URL = req.Raw().URL
	}
	return resp, err
}

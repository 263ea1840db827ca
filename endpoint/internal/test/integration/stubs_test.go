package integration

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

func TestStubWithoutBody(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]endpoint.Code{http.StatusOK: "", http.StatusNoContent: "", http.StatusServiceUnavailable: endpoint.CodeUnavailable} {
		synctest.Test(t, func(t *testing.T) {
			stub := fixture.TransportFunc(func(*http.Request) (*http.Response, error) { return &http.Response{StatusCode: status}, nil })
			clouds := fixture.ForTest(t, &endpointtest.Options{ClientOptions: azcore.ClientOptions{Transport: stub}})
			poller, err := clouds.Azure.BeginDeletePrivateEndpoint(t.Context(), clouds.Spec.ID(), nil)
			if err == nil {
				_, err = poller.PollUntilDone(t.Context(), nil)
			}
			if got := endpoint.CodeOf(err); got != want {
				t.Errorf("status %d: the deletion has the code %q, want %q: %v", status, got, want, err)
			}
			_, err = clouds.Azure.GetPrivateEndpoint(t.Context(), clouds.Spec.ID(), nil)
			if got := endpoint.CodeOf(err); got != endpoint.CodeUnavailable {
				t.Errorf("status %d: the read has the code %q, want Unavailable: %v", status, got, err)
			}
		})
	}
}

// pollStub is a policy that responds to every poll of an Azure operation.
type pollStub func() (*http.Response, error)

func (stub pollStub) Do(req *policy.Request) (*http.Response, error) {
	if strings.Contains(req.Raw().URL.Path, "/operations/") {
		return stub()
	}
	return req.Next()
}

func TestStubWithoutRequest(t *testing.T) {
	t.Parallel()
	notFound := func() *http.Response {
		return &http.Response{StatusCode: http.StatusNotFound, Header: http.Header{"X-Ms-Error-Code": {"ResourceNotFound"}}, Body: http.NoBody}
	}
	for name, stub := range map[string]pollStub{
		"response": func() (*http.Response, error) { return notFound(), nil },
		"error": func() (*http.Response, error) {
			return nil, &azcore.ResponseError{StatusCode: http.StatusNotFound, ErrorCode: "ResourceNotFound", RawResponse: notFound()}
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			clouds := fixture.ForTest(t, &endpointtest.Options{ClientOptions: azcore.ClientOptions{PerCallPolicies: []policy.Policy{stub}}})
			if got := connect(t, clouds).Status(); got != endpoint.StatusActive {
				t.Errorf("%s: the endpoint is %s, want Active", name, got)
			}
			poller, err := clouds.Azure.BeginDeletePrivateEndpoint(t.Context(), clouds.Spec.ID(), nil)
			check(t, err)
			if _, err := poller.PollUntilDone(t.Context(), nil); !errors.Is(err, endpoint.ErrNotFound) {
				t.Errorf("%s: got %v, want the stub's ErrNotFound", name, err)
			}
		})
	}
}

package privatelink_test

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/fake"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/fake/server"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// The Azure SDK's fake servers return a failed response as the transport's error.
func TestFakedErrorMatchesLikeItsResponse(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		status    int
		code      string
		temporary bool
	}{
		{400, "SubnetIsFull", false}, {403, "AuthorizationFailed", false}, {404, "ResourceNotFound", false}, {409, "ScopeLocked", false},
		{409, "AnotherOperationInProgress", true}, {429, "TooManyRequests", true}, {503, "ServiceUnavailable", true},
	} {
		synctest.Test(t, func(t *testing.T) {
			var responder fake.ErrorResponder
			responder.SetResponseError(test.status, test.code)
			faked := transportFunc(func(r *http.Request) (*http.Response, error) { return nil, server.GetError(responder, r) })
			responding := transportFunc(func(r *http.Request) (*http.Response, error) {
				var failed *azcore.ResponseError
				if err := server.GetError(responder, r); !errors.As(err, &failed) {
					t.Fatalf("the fake returned %v, want a ResponseError", err)
				}
				return failed.RawResponse, nil
			})
			_, got := newClient(faked).GetPrivateEndpoint(t.Context(), endpointID, nil)
			_, want := newClient(responding).GetPrivateEndpoint(t.Context(), endpointID, nil)
			if failure.CodeOf(got) != failure.CodeOf(want) {
				t.Errorf("%s: got the code %s, want %s", test.code, failure.CodeOf(got), failure.CodeOf(want))
			}
			for _, err := range []error{got, want} {
				if errors.Is(err, privatelink.ErrTemporary) != test.temporary {
					t.Errorf("%v matches ErrTemporary: %t", err, !test.temporary)
				}
			}
		})
	}
}

package privatelink

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

func TestOnlyUnknownCausesAreUnexplained(t *testing.T) {
	t.Parallel()
	coded := func(code string) string { return `{"error":{"code":"` + code + `","message":"failed"}}` }
	for _, test := range []struct {
		status int
		body   string
		want   bool
	}{
		{400, coded("Unknown"), true},
		{409, coded("Unknown"), true},
		{500, coded("InternalServerError"), true},
		{200, coded("Unknown"), true},
		{200, coded("InternalServerError"), true},

		{400, coded("PrivateEndpointCannotBeCreatedInSubnetThatHasNetworkPoliciesEnabled"), false},
		{400, coded("QuotaExceeded"), false},
		{401, coded("Unknown"), false},
		{403, coded("Unknown"), false},
		{403, coded("DenyAssignmentAuthorizationFailed"), false},
		{403, coded("RequestDisallowedByAzure"), false},
		{404, coded("ParentResourceNotFound"), false},
		{409, coded("CanceledAndSupersededDueToAnotherOperation"), false},
		{409, coded("MissingSubscriptionRegistration"), false},
		{409, coded("ReadOnlyDisabledSubscription"), false},
		{409, coded("ResourceGroupBeingDeleted"), false},
		{429, coded("Unknown"), false},
		{429, coded("RetryableError"), false},
		{200, coded("ResourceGroupBeingDeleted"), false},
		{200, `{"error":{"code":"Unknown","message":"failed","details":[{"code":"Unknown","message":"a contains custom NIC name b"}]}}`, false},
		{403, "<html>blocked</html>", false},
	} {
		response := &http.Response{StatusCode: test.status, Body: io.NopCloser(strings.NewReader(test.body))}
		err := newError("create private endpoint", "orders", runtime.NewResponseError(response))
		if got := errors.Is(err, failure.ErrUnexplained); got != test.want {
			t.Errorf("%v: unexplained is %t, want %t", err, got, test.want)
		}
	}
}

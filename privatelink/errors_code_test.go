package privatelink_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func TestErrorCodes(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		status int
		azure  string
		want   failure.Code
		remedy string
	}{
		{409, "ScopeLocked", failure.CodeLocked, "management lock"},
		{400, "SubnetIsFull", failure.CodeSubnetFull, "free IP address"},
		{400, "PrivateIPAddressIsAllocated", failure.CodeAddressInUse, "different private IP address"},
		{400, "PrivateEndpointQuotaExceeded", failure.CodeQuotaExceeded, "raise the limit"},
		{409, "PrivateEndpointAlreadyExists", failure.CodeAlreadyExists, "reserve the name"},
		{403, "AuthorizationFailed", failure.CodePermissionDenied, "Network Contributor"},
		{403, "RequestDisallowedByPolicy", failure.CodePolicyDenied, "exemption"},
		{403, "RequestDisallowedByAzure", failure.CodeRegionNotAllowed, "access to the region"},
		{401, "RequestDisallowedByAzure", failure.CodeAuthenticationFailed, "multifactor"},
		{403, "DenyAssignmentAuthorizationFailed", failure.CodeDenyAssignment, "deployment stack"},
		{409, "ReadOnlyDisabledSubscription", failure.CodeSubscriptionDisabled, "reactivate"},
		{400, "NoRegisteredProviderFound", failure.CodeAPIVersionUnsupported, "APIVersion"},
		{409, "AnotherOperationInProgress", failure.CodeOperationInProgress, "wait"},
		{429, "TooManyRequests", failure.CodeRateLimited, "throttling"},
		{412, "PreconditionFailed", failure.CodeConflict, "try again"},
		{404, "ResourceGroupNotFound", failure.CodeNotFound, "resource group"},
		{503, "ServiceUnavailable", failure.CodeUnavailable, "try again"},
		{400, "SomethingNew", failure.CodeRequestRejected, ""},
	} {
		failed := reply{"PUT " + endpointPath, test.status, nil, fmt.Sprintf(`{"error":{"code":%q,"message":"m"}}`, test.azure)}
		_, err := newClient(&script{replies: []reply{failed, failed}}).BeginCreatePrivateEndpoint(t.Context(), endpointID, parameters(), nil)
		var typed *privatelink.Error
		if !errors.As(err, &typed) || typed.Code() != test.want || !strings.Contains(typed.Remedy, test.remedy) {
			t.Errorf("%d %s: got code %s: %v; want %s and %q in the remedy", test.status, test.azure, failure.CodeOf(err), err, test.want, test.remedy)
		}
	}
}

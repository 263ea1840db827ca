package privatelink_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func TestRemediesStateTheCostOfASharedChange(t *testing.T) {
	t.Parallel()
	for code, want := range map[string]string{
		"PrivateEndpointCannotBeCreatedInSubnetThatHasNetworkPoliciesEnabled": "turns off network security rules and route table policies for every private endpoint in the subnet, so restore the setting",

		"PrivateEndpointLimitForVnet":      "resets the connections of all its private endpoints",
		"ScopeLocked":                      "none of the resources that the management lock protects still needs it",
		"ReferencedResourceNotProvisioned": "provisions that resource again",
		"SubnetIsFull":                     "do not cover the new addresses",
		"TooManyTags":                      "tags that no fleet or policy needs",
	} {
		transport := &script{replies: []reply{{"PUT " + endpointPath, 400, nil, `{"error":{"code":"` + code + `","message":"m"}}`}}}
		_, err := newClient(transport).BeginCreatePrivateEndpoint(t.Context(), endpointID, parameters(), nil)
		var failed *privatelink.Error
		if !errors.As(err, &failed) || !strings.Contains(failed.Remedy, want) {
			t.Errorf("%s: got %v, want a remedy with %q", code, err, want)
		}
	}
}

package use

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func TestSubnetPolicies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		_, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil)
		check(t, err)

		subnet, err := clouds.Azure.GetSubnet(t.Context(), clouds.Spec.SubnetID, nil)
		check(t, err)
		equal(t, "endpoints", subnet.VirtualNetworkEndpoints, 1)
		equal(t, "subnet policies", subnet.NetworkPolicies, "Disabled")
		equal(t, "high scale", subnet.VirtualNetworkPolicies == "Basic", false)
	})
}

func TestSecurityGroupLocation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		endpointID := clouds.Spec.ID()
		id := "/subscriptions/" + endpointID.SubscriptionID + "/resourceGroups/" + endpointID.ResourceGroupName +
			"/providers/Microsoft.Network/applicationSecurityGroups/db"
		_, err := clouds.Azure.GetApplicationSecurityGroupLocation(t.Context(), id, nil)
		equal(t, "a missing group matches ErrNotFound", errors.Is(err, privatelink.ErrNotFound), true)

		token, err := clouds.AzureCredential.GetToken(t.Context(), policy.TokenRequestOptions{Scopes: []string{"https://management.azure.com/.default"}})
		check(t, err)
		request, err := http.NewRequest(http.MethodPut, "https://management.azure.com"+id+"?api-version=2025-09-01", strings.NewReader(`{"location":"eastus2"}`))
		check(t, err)
		request.Header.Set("Authorization", "Bearer "+token.Token)
		request.Header.Set("Content-Type", "application/json")
		response, err := clouds.Simulator.Do(request)
		check(t, err)
		check(t, response.Body.Close())
		time.Sleep(time.Minute)

		location, err := clouds.Azure.GetApplicationSecurityGroupLocation(t.Context(), id, &privatelink.GetApplicationSecurityGroupLocationOptions{})
		check(t, err)
		equal(t, "location", location, "eastus2")
	})
}

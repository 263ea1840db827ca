package recipes

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestSubnetConflict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.ForTest(t, &simulator.Options{Durations: simulator.NoDurations()})
		sim.AddVirtualNetwork(simulator.VirtualNetwork{SubnetPrefix: "10.0.0.0/24"})
		options := &arm.ClientOptions{Transport: sim}
		client, err := armnetwork.NewSubnetsClient(sim.Account().SubscriptionID, sim.Credential(), options)
		if err != nil {
			t.Fatal(err)
		}
		begin := func(name, prefix string) error {
			subnet := armnetwork.Subnet{Properties: &armnetwork.SubnetPropertiesFormat{AddressPrefix: new(prefix)}}
			_, err := client.BeginCreateOrUpdate(t.Context(), "network", "vnet", name, subnet, nil)
			return err
		}
		if err := errors.Join(begin("a", "10.0.101.0/24"), begin("b", "10.0.102.0/24")); err != nil {
			t.Fatalf("without a fault, concurrent writes fail: %v", err)
		}

		err = sim.InjectFault(simulator.Fault{
			Method: "PUT,DELETE",
			Path:   "virtualNetworks/*/subnets/*",
			Skip:   1,
			Status: http.StatusConflict,
			Code:   "AnotherOperationInProgress",
		})
		if err != nil {
			t.Fatal(err)
		}
		first, second := begin("c", "10.0.103.0/24"), begin("d", "10.0.104.0/24")
		var response *azcore.ResponseError
		if first != nil || !errors.As(second, &response) || response.StatusCode != 409 || response.ErrorCode != "AnotherOperationInProgress" {
			t.Errorf("got %v and %v, want a conflict for only the second write", first, second)
		}
	})
}

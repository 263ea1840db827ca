package recipes

import (
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestCreatePrivateEndpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.ForTest(t, nil)
		cluster := sim.AddCluster(simulator.Cluster{})
		subnetID := sim.AddVirtualNetwork(simulator.VirtualNetwork{}) // resource group "network", eastus2

		options := &arm.ClientOptions{Transport: sim}
		client, err := armnetwork.NewPrivateEndpointsClient(sim.Account().SubscriptionID, sim.Credential(), options)
		if err != nil {
			t.Fatal(err)
		}

		poller, err := client.BeginCreateOrUpdate(t.Context(), "network", "orders", armnetwork.PrivateEndpoint{
			Location: new("eastus2"),
			Properties: &armnetwork.PrivateEndpointProperties{
				Subnet: &armnetwork.Subnet{ID: &subnetID},
				ManualPrivateLinkServiceConnections: []*armnetwork.PrivateLinkServiceConnection{{
					Name:       new("tidb"),
					Properties: &armnetwork.PrivateLinkServiceConnectionProperties{PrivateLinkServiceID: &cluster.ServiceID},
				}},
			},
		}, nil)
		if err != nil {
			t.Fatal(err)
		}
		created, err := poller.PollUntilDone(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := *created.Properties.ProvisioningState; got != armnetwork.ProvisioningStateSucceeded {
			t.Errorf("got %s, want Succeeded", got)
		}
	})
}

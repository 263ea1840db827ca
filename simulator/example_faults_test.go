package simulator_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// endpointRequest returns the body of a request that creates a private endpoint for TiDB Cloud.
func endpointRequest(subnetID, serviceID string) armnetwork.PrivateEndpoint {
	connection := &armnetwork.PrivateLinkServiceConnection{
		Name:       new("tidb"),
		Properties: &armnetwork.PrivateLinkServiceConnectionProperties{PrivateLinkServiceID: &serviceID},
	}
	return armnetwork.PrivateEndpoint{Location: new("eastus2"), Properties: &armnetwork.PrivateEndpointProperties{
		Subnet:                              &armnetwork.Subnet{ID: &subnetID},
		ManualPrivateLinkServiceConnections: []*armnetwork.PrivateLinkServiceConnection{connection},
	}}
}

// Lose the response to the first create request after Azure has processed it.
func ExampleSimulator_InjectFault() {
	sim := simulator.New(nil)
	if err := sim.InjectFault(simulator.Fault{Method: http.MethodPut, Path: "privateEndpoints/*", Kind: simulator.FaultKindLoseReply}); err != nil {
		log.Fatal(err)
	}
	cluster := sim.AddCluster(simulator.Cluster{})
	subnet := sim.AddVirtualNetwork(simulator.VirtualNetwork{})
	options := &arm.ClientOptions{Transport: sim, Retry: policy.RetryOptions{MaxRetries: -1}}
	client, err := armnetwork.NewPrivateEndpointsClient(sim.Account().SubscriptionID, sim.Credential(), options)
	if err != nil {
		log.Fatal(err)
	}
	_, err = client.BeginCreateOrUpdate(context.Background(), "network", "pe", endpointRequest(subnet, cluster.ServiceID), nil)
	fmt.Println(errors.Is(err, simulator.ErrConnectionReset), len(sim.Snapshot().PrivateEndpoints))
	// Output: true 1
}

// With stale reads, a new endpoint can return 404. A client must not treat that as a deletion.
func ExampleSimulator_SetReadLag() {
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual(), Record: true})
	cluster, subnet := sim.AddCluster(simulator.Cluster{}), sim.AddVirtualNetwork(simulator.VirtualNetwork{})
	options := &arm.ClientOptions{Transport: sim}
	client, err := armnetwork.NewPrivateEndpointsClient(sim.Account().SubscriptionID, sim.Credential(), options)
	if err != nil {
		log.Fatal(err)
	}
	if err := sim.SetReadLag(simulator.ReadLag{Azure: 20 * time.Second, Steady: true}); err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	if _, err := client.BeginCreateOrUpdate(ctx, "network", "pe", endpointRequest(subnet, cluster.ServiceID), nil); err != nil {
		log.Fatal(err)
	}
	var failure *azcore.ResponseError
	_, err = client.Get(ctx, "network", "pe", nil)
	fmt.Println("at once:", errors.As(err, &failure) && failure.StatusCode == 404)
	sim.Advance(20 * time.Second)
	got, err := client.Get(ctx, "network", "pe", nil)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("later:", *got.Properties.ProvisioningState)
	// Output:
	// at once: true
	// later: Updating
}

package privatelink_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// simulatedAzure returns a client, a subnet and a cluster's endpoint service. The subnet is in the resource
// group "network", and has an endpoint named "billing".
func simulatedAzure() (*privatelink.Client, privatelink.SubnetID, privatelink.PrivateLinkServiceID) {
	sim := simulator.New(&simulator.Options{Clock: simulator.Speed(5000)})
	service, err := privatelink.ParsePrivateLinkServiceID(sim.AddCluster(simulator.Cluster{}).ServiceID)
	if err != nil {
		log.Fatal(err)
	}
	subnet, err := privatelink.ParseSubnetID(sim.AddVirtualNetwork(simulator.VirtualNetwork{}))
	if err != nil {
		log.Fatal(err)
	}
	if _, err := sim.AddEndpoint(simulator.Endpoint{Name: "billing", SubnetID: subnet.String(), Tags: map[string]string{"env": "prod"}}); err != nil {
		log.Fatal(err)
	}
	var options privatelink.ClientOptions
	options.Transport = sim // to use Azure, omit this and pass a credential from azidentity
	client, err := privatelink.NewClient(sim.Credential(), &options)
	if err != nil {
		log.Fatal(err)
	}
	return client, subnet, service
}

// Create an endpoint. Its connection stays Pending until the service's owner approves it.
func ExampleClient_BeginCreatePrivateEndpoint() {
	ctx := context.Background()
	client, subnet, service := simulatedAzure()
	id := privatelink.PrivateEndpointID{SubscriptionID: subnet.SubscriptionID, ResourceGroupName: "network", Name: "orders"}
	poller, err := client.BeginCreatePrivateEndpoint(ctx, id, privatelink.PrivateEndpointParameters{
		Location:       "eastus2",
		SubnetID:       subnet,
		Service:        service,
		RequestMessage: "ticket 42",
	}, nil)
	if err != nil {
		log.Fatal(err)
	}
	endpoint, err := poller.PollUntilDone(ctx, nil)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(endpoint.ProvisioningState, endpoint.PrivateIPAddress, endpoint.Connections[0].Status)
	// Output: Succeeded 10.0.0.5 Pending
}

// Provision an endpoint again. It keeps the settings that the parameters omit, such as its other tags.
func ExampleClient_BeginRepairPrivateEndpoint() {
	ctx := context.Background()
	client, subnet, service := simulatedAzure()
	id := privatelink.PrivateEndpointID{SubscriptionID: subnet.SubscriptionID, ResourceGroupName: "network", Name: "billing"}
	poller, err := client.BeginRepairPrivateEndpoint(ctx, id, privatelink.PrivateEndpointParameters{
		Location: "eastus2",
		SubnetID: subnet,
		Service:  service,
		Tags:     map[string]string{"team": "data"},
	}, nil)
	if errors.Is(err, privatelink.ErrConflict) {
		log.Fatal("another client has modified the endpoint; try again")
	}
	if err != nil {
		log.Fatal(err)
	}
	endpoint, err := poller.PollUntilDone(ctx, nil)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(endpoint.ProvisioningState, endpoint.Tags)
	// Output: Succeeded map[env:prod team:data]
}

func ExampleClient_NewListPrivateEndpointsPager() {
	client, subnet, _ := simulatedAzure()
	pager := client.NewListPrivateEndpointsPager(subnet.SubscriptionID, nil)
	for pager.More() {
		page, err := pager.NextPage(context.Background())
		if err != nil {
			log.Fatal(err)
		}
		for _, endpoint := range page.PrivateEndpoints {
			fmt.Println(endpoint.ID.Name, endpoint.Connections[0].Status)
		}
	}
	// Output: billing Approved
}

func ExampleClient_GetPrivateEndpoint() {
	client, subnet, _ := simulatedAzure()
	for _, name := range []string{"billing", "orders"} {
		id := privatelink.PrivateEndpointID{SubscriptionID: subnet.SubscriptionID, ResourceGroupName: "network", Name: name}
		endpoint, err := client.GetPrivateEndpoint(context.Background(), id, nil)
		switch {
		case errors.Is(err, privatelink.ErrNotFound):
			fmt.Println(name, "does not exist")
		case err != nil:
			log.Fatal(err)
		default:
			fmt.Println(name, endpoint.PrivateIPAddress)
		}
	}
	// Output:
	// billing 10.0.0.4
	// orders does not exist
}

// Delete an endpoint in Azure. To delete its registration in TiDB Cloud too, use package endpoint instead.
func ExampleClient_BeginDeletePrivateEndpoint() {
	ctx := context.Background()
	client, subnet, _ := simulatedAzure()
	id := privatelink.PrivateEndpointID{SubscriptionID: subnet.SubscriptionID, ResourceGroupName: "network", Name: "billing"}
	poller, err := client.BeginDeletePrivateEndpoint(ctx, id, nil)
	if err != nil {
		log.Fatal(err)
	}
	if _, err := poller.PollUntilDone(ctx, nil); err != nil {
		log.Fatal(err)
	}
	_, err = client.GetPrivateEndpoint(ctx, id, nil)
	fmt.Println("deleted:", errors.Is(err, privatelink.ErrNotFound))
	// Output: deleted: true
}

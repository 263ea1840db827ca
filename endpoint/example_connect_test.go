package endpoint_test

import (
	"context"
	"fmt"
	"log"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Connect a subnet to a cluster. For real accounts, get the client from endpointenv.NewClient.
func ExampleClient_Connect() {
	clouds, err := endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Speed(5000)}})
	if err != nil {
		log.Fatal(err)
	}
	spec := endpoint.Spec{
		NodeGroup:  endpoint.NodeGroupID{Cluster: clouds.Spec.NodeGroup.Cluster},
		SubnetID:   clouds.Spec.SubnetID,
		EndpointID: privatelink.PrivateEndpointID{Name: "orders"},
	}
	ep, err := clouds.Client.Connect(context.Background(), spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	snapshot := ep.Snapshot()
	fmt.Println(snapshot.Connection.Status, snapshot.ConnectionStatus, snapshot.PrivateIPAddress)
	// Output: Active Approved 10.0.0.4
}

// Print each step of one call.
func ExampleWithProgress() {
	clouds, err := endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Speed(5000)}})
	if err != nil {
		log.Fatal(err)
	}
	var last endpoint.Step
	ctx := endpoint.WithProgress(context.Background(), func(e endpoint.Event) {
		if e.Step != last {
			fmt.Println(e.Step)
		}
		last = e.Step
	})
	if _, err := clouds.Client.Connect(ctx, clouds.Spec, nil); err != nil {
		log.Fatal(err)
	}
	// Output:
	// create
	// accept
	// active
}

// Delete an endpoint from both clouds. The call is idempotent.
func ExampleClient_Disconnect() {
	clouds, err := endpointtest.New(&endpointtest.Options{
		Simulator:     simulator.Options{Clock: simulator.Speed(5000)},
		EndpointState: simulator.EndpointStateActive,
	})
	if err != nil {
		log.Fatal(err)
	}
	spec := endpoint.Spec{
		NodeGroup:  endpoint.NodeGroupID{Cluster: clouds.Spec.NodeGroup.Cluster},
		SubnetID:   clouds.Spec.SubnetID,
		EndpointID: privatelink.PrivateEndpointID{Name: "tidb"},
	}
	for range 2 {
		if err := clouds.Client.Disconnect(context.Background(), spec, nil); err != nil {
			log.Fatal(err)
		}
		fmt.Println(len(clouds.Simulator.Snapshot().PrivateEndpoints), "endpoints remain")
	}
	// Output:
	// 0 endpoints remain
	// 0 endpoints remain
}

// Take the four steps separately.
func ExampleClient_Service() {
	ctx := context.Background()
	clouds, err := endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Speed(5000)}})
	if err != nil {
		log.Fatal(err)
	}
	spec := endpoint.Spec{
		NodeGroup:  endpoint.NodeGroupID{Cluster: clouds.Spec.NodeGroup.Cluster},
		SubnetID:   clouds.Spec.SubnetID,
		EndpointID: privatelink.PrivateEndpointID{Name: "orders"},
	}

	service, err := clouds.Client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		log.Fatal(err)
	}
	if err := service.WaitUntilActive(ctx, nil); err != nil {
		log.Fatal(err)
	}
	ep, err := service.CreateEndpoint(ctx, spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	report, err := ep.Verify(ctx, nil)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("verified:", report.OK())
	if err := ep.Accept(ctx, nil); err != nil {
		log.Fatal(err)
	}
	if err := ep.WaitUntilActive(ctx, nil); err != nil {
		log.Fatal(err)
	}
	fmt.Println(ep.Status())
	// Output:
	// verified: true
	// Active
}

package endpoint_test

import (
	"context"
	"fmt"
	"log"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The owner of a cluster accepts another team's endpoint, given its resource ID and IP address.
func ExampleNewClientWithoutAzure() {
	clouds, err := endpointtest.New(&endpointtest.Options{
		EndpointState: simulator.EndpointStateDiscovered, Simulator: simulator.Options{Clock: simulator.Speed(10000)},
	})
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()

	client, err := endpoint.NewClientWithoutAzure(clouds.TiDB, &clouds.EndpointOptions)
	if err != nil {
		log.Fatal(err)
	}
	request, err := client.Get(ctx, endpoint.Spec{NodeGroup: clouds.Spec.NodeGroup, EndpointID: clouds.Spec.EndpointID}, nil)
	if err != nil {
		log.Fatal(err)
	}
	ep := request.Endpoint
	if err := ep.Accept(ctx, &endpoint.AcceptOptions{PrivateIPAddress: "10.0.0.4"}); err != nil {
		log.Fatal(err)
	}
	if err := ep.WaitUntilActive(ctx, nil); err != nil {
		log.Fatal(err)
	}
	fmt.Println(request.State, "->", ep.Status())
	fmt.Println("Reject:", endpoint.CodeOf(ep.Reject(ctx, nil)))
	// Output:
	// Discovered -> Active
	// Reject: Mismatch
}

package endpoint_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The owner of a cluster declines another team's request, with only an API key.
func ExampleEndpoint_Reject() {
	clouds, err := endpointtest.New(&endpointtest.Options{
		EndpointState: simulator.EndpointStateDiscovered, Simulator: simulator.Options{Clock: simulator.Speed(10000)},
	})
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute) // Reject takes more than 2 minutes
	defer cancel()

	request, err := clouds.ClientWithoutAzure.Get(ctx, clouds.Spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	ep := request.Endpoint
	fmt.Println("Before:", ep.Status())
	if err := ep.Reject(ctx, nil); err != nil {
		log.Fatal(err)
	}
	fmt.Println("After:", ep.Status())
	// Output:
	// Before: Discovered
	// After: Not registered
}

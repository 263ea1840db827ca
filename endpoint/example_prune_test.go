package endpoint_test

import (
	"context"
	"fmt"
	"log"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A portal has connected two tenants, and one of them has left.
func ExampleClient_Prune() {
	ctx := context.Background()
	clouds, err := endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Speed(5000)}})
	if err != nil {
		log.Fatal(err)
	}
	client, orders := clouds.Client, clouds.Spec
	orders.EndpointID.Name, orders.Owner = "orders", "portal/payments"
	reports := orders
	reports.EndpointID.Name = "reports"
	for result := range client.ConnectAll(ctx, []endpoint.Spec{orders, reports}, nil) {
		if result.Err != nil {
			log.Fatal(result.Err)
		}
	}

	wanted := func(context.Context) ([]endpoint.Spec, error) {
		return []endpoint.Spec{orders}, nil // query your database here, not before Prune
	}
	results, err := client.Prune(ctx, "portal/payments", orders.ID().SubscriptionID, wanted, nil)
	for _, result := range results {
		fmt.Println(result.Spec.EndpointID.Name, result.Deleted.PrivateEndpoint, result.Err)
	}
	if err != nil {
		log.Fatal(err)
	}
	// Output: reports true <nil>
}

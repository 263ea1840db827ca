package endpoint_test

import (
	"context"
	"fmt"
	"log"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Preview a connection. After Connect, the plan has no changes.
func ExampleClient_Plan() {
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
	plan, err := clouds.Client.Plan(ctx, spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	_, text, _ := strings.Cut(plan.String(), "/privateEndpoints/")
	fmt.Print(text)

	if _, err := clouds.Client.Connect(ctx, spec, nil); err != nil {
		log.Fatal(err)
	}
	plan, err = clouds.Client.Plan(ctx, spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("changes:", plan.Changes())
	// Output:
	// orders
	//   1. create the private endpoint
	//   2. wait for Azure
	//   3. accept the endpoint
	//   4. wait until the endpoint is Active
	// changes: false
}

// Count the endpoints that ConnectAll would change.
func ExampleClient_PlanAll() {
	clouds, err := endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Speed(5000)}})
	if err != nil {
		log.Fatal(err)
	}
	group, subnet := clouds.Spec.NodeGroup, clouds.Spec.SubnetID
	specs := []endpoint.Spec{
		{NodeGroup: group, SubnetID: subnet, EndpointID: privatelink.PrivateEndpointID{Name: "orders"}},
		{NodeGroup: group, SubnetID: subnet, EndpointID: privatelink.PrivateEndpointID{Name: "billing"}},
	}
	changes := 0
	for result := range clouds.Client.PlanAll(context.Background(), specs, nil) {
		if result.Err != nil {
			log.Fatal(result.Err)
		}
		if result.Plan.Changes() {
			changes++
		}
	}
	fmt.Println(changes, "endpoints would change")
	// Output: 2 endpoints would change
}

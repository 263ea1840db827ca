package endpoint_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Save the fleet after every change and every step, so that another process can continue it. After a crash,
// take the first step with StepFleetOptions.Resumed.
func ExampleClient_StepFleet() {
	clouds, err := endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Speed(5000)}})
	if err != nil {
		log.Fatal(err)
	}
	spec := endpoint.Spec{
		NodeGroup:  endpoint.NodeGroupID{Cluster: clouds.Spec.NodeGroup.Cluster},
		SubnetID:   clouds.Spec.SubnetID,
		EndpointID: privatelink.PrivateEndpointID{Name: "orders"},
	}
	fleet := new(endpoint.Fleet)
	var saved []byte // in a file or a database
	save := func() {
		if saved, err = json.Marshal(fleet); err != nil {
			log.Fatal(err)
		}
	}
	if err := fleet.Set(spec); err != nil {
		log.Fatal(err)
	}
	save()
	for {
		// With LookAgainAfter in the options, the loop would keep checking for drift.
		step, err := clouds.Client.StepFleet(context.Background(), fleet, nil)
		if err != nil {
			log.Fatal(err)
		}
		save()
		if step.Next.IsZero() {
			break
		}
		time.Sleep(time.Until(step.Next))
	}

	loaded := new(endpoint.Fleet)
	if err := json.Unmarshal(saved, loaded); err != nil {
		log.Fatal(err)
	}
	member, _ := loaded.Member(spec.ID())
	fmt.Println(member.Spec.EndpointID.Name, "is ready:", member.Ready)
	// Output: orders is ready: true
}

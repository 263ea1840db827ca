package endpoint_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Each call starts at most one change. Store the result's State, and call again after the delay in After.
func ExampleClient_Reconcile() {
	clouds, err := endpointtest.New(nil)
	if err != nil {
		log.Fatal(err)
	}
	spec := endpoint.Spec{
		NodeGroup:  endpoint.NodeGroupID{Cluster: clouds.Spec.NodeGroup.Cluster},
		SubnetID:   clouds.Spec.SubnetID,
		EndpointID: privatelink.PrivateEndpointID{Name: "orders"},
	}
	state := "" // the State of the previous result, if there is one
	result, err := clouds.Client.Reconcile(context.Background(), spec, &endpoint.ReconcileOptions{State: state})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(string(result.Action), result.Action.Changes(), result.After > 0)
	// Output: CreateEndpoint true true
}

// A controller calls Reconcile for each object, and ReconcileDisconnect when the object is deleted. Here, a
// loop replaces the work queue. See examples/controller for a Kubernetes controller.
func ExampleClient_Reconcile_controller() {
	clouds, err := endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Speed(5000)}})
	if err != nil {
		log.Fatal(err)
	}
	spec := endpoint.Spec{
		NodeGroup:  endpoint.NodeGroupID{Cluster: clouds.Spec.NodeGroup.Cluster},
		SubnetID:   clouds.Spec.SubnetID,
		EndpointID: privatelink.PrivateEndpointID{Name: "orders"},
	}
	state := "" // a field of the object's status
	for _, deleting := range []bool{false, true} {
		step := clouds.Client.Reconcile
		if deleting {
			step = clouds.Client.ReconcileDisconnect
		}
		for {
			result, err := step(context.Background(), spec, &endpoint.ReconcileOptions{State: state})
			state = result.State // store it even after an error
			if err != nil && !errors.Is(err, endpoint.ErrTemporary) {
				log.Fatal(err) // a controller reports it in a condition, and tries again in a few minutes
			}
			if err == nil && result.Action == endpoint.ActionNone {
				break // mark the object as ready, or remove its finalizer
			}
			time.Sleep(result.After) // a controller returns this delay as RequeueAfter
		}
		fmt.Println("endpoints:", len(clouds.Simulator.Snapshot().PrivateEndpoints))
	}
	// Output:
	// endpoints: 1
	// endpoints: 0
}

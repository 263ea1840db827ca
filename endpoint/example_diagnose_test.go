package endpoint_test

import (
	"context"
	"fmt"
	"log"
	"net"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Both clouds are ready, but this machine cannot reach the endpoint. The options simulate a machine outside
// the virtual network. Pass nil to check the real network.
func ExampleClient_Inspect() {
	clouds, err := endpointtest.New(&endpointtest.Options{EndpointState: simulator.EndpointStateActive})
	if err != nil {
		log.Fatal(err)
	}
	spec := endpoint.Spec{
		NodeGroup:  endpoint.NodeGroupID{Cluster: clouds.Spec.NodeGroup.Cluster},
		SubnetID:   clouds.Spec.SubnetID,
		EndpointID: privatelink.PrivateEndpointID{Name: "tidb"},
	}
	report, err := clouds.Client.Inspect(context.Background(), spec, &endpoint.InspectOptions{
		LookupHost: func(context.Context, string) ([]string, error) { return []string{"10.0.0.4"}, nil },
		DialContext: func(context.Context, string, string) (net.Conn, error) {
			return nil, context.DeadlineExceeded
		},
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(report.ControlPlanesReady(), report.Reachable())
	_, text, _ := strings.Cut(report.String(), "Both") // the first lines contain generated names
	fmt.Print("Both", text)
	// Output:
	// true false
	// Both control planes report ready: yes
	// This machine reaches the endpoint: no
	//   Failed  Reachable  10.0.0.4:4000 does not respond; run this check on a machine in the endpoint's virtual network (vnet) or in a peered or connected network; then check the routes and the network security groups of both subnets, and make sure that the cluster is not paused
	//   Passed: Cluster, Service, Provisioned, Target, Region, Spec, PrivateIPAddress, Connection, Elsewhere, Active, HostName
}

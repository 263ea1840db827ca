package tidbcloud_test

import (
	"context"
	"fmt"
	"log"
	"path"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// simulatedTiDBCloud returns a client, a cluster, and the Azure resource ID of an endpoint that awaits acceptance.
func simulatedTiDBCloud() (*tidbcloud.Client, simulator.ClusterIDs, string) {
	sim := simulator.New(&simulator.Options{Clock: simulator.Speed(5000)})
	cluster, subnet := sim.AddCluster(simulator.Cluster{}), sim.AddVirtualNetwork(simulator.VirtualNetwork{})
	endpointID, err := sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: subnet, State: simulator.EndpointStateDiscovered})
	if err != nil {
		log.Fatal(err)
	}
	key := sim.Account().APIKey
	credential, err := tidbcloud.NewCredential(key.Public, string(key.Private))
	if err != nil {
		log.Fatal(err)
	}
	var options tidbcloud.ClientOptions
	options.Transport = sim // omit this to use TiDB Cloud
	client, err := tidbcloud.NewClient(credential, &options)
	if err != nil {
		log.Fatal(err)
	}
	return client, cluster, endpointID
}

// The ID "-" selects all clusters and all node groups.
func ExampleClient_NewListPrivateEndpointConnectionsPager() {
	client, _, _ := simulatedTiDBCloud()
	pager := client.NewListPrivateEndpointConnectionsPager("-", "-", nil)
	for pager.More() {
		page, err := pager.NextPage(context.Background())
		if err != nil {
			log.Fatal(err)
		}
		for _, connection := range page.PrivateEndpointConnections {
			fmt.Println(path.Base(connection.EndpointID), connection.EndpointState)
		}
	}
	// Output: orders DISCOVERED
}

// Verify and accept an endpoint, and wait until it is Active.
func ExampleClient_BeginCreatePrivateEndpointConnection() {
	ctx := context.Background()
	client, cluster, endpointID := simulatedTiDBCloud()
	parameters := tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: endpointID, PrivateIPAddress: "10.0.0.4"}
	if err := client.ValidatePrivateEndpointConnection(ctx, cluster.ClusterID, cluster.NodeGroupID, parameters, nil); err != nil {
		log.Fatal(err)
	}
	poller, err := client.BeginCreatePrivateEndpointConnection(ctx, cluster.ClusterID, cluster.NodeGroupID, parameters, nil)
	if err != nil {
		log.Fatal(err)
	}
	connection, err := poller.PollUntilDone(ctx, nil)
	if err != nil {
		log.Fatal(err)
	}
	// Applications connect to Host and Port.
	fmt.Println(connection.EndpointState, strings.HasSuffix(connection.Host, ".tidb-cloud.com"), connection.Port)
	// Output: ACTIVE true 4000
}

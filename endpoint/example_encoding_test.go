package endpoint_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// Send a list from a server to a client that has no cloud credentials.
func ExampleListed_UnmarshalJSON() {
	client, _ := exampleEndpoints()
	all, err := client.List(context.Background(), nil)
	if err != nil {
		log.Fatal(err)
	}
	body, err := json.Marshal(all)
	if err != nil {
		log.Fatal(err)
	}

	var received []endpoint.Listed
	if err := json.Unmarshal(body, &received); err != nil {
		log.Fatal(err)
	}
	for _, e := range received {
		fmt.Println(e.ClusterName, e.Endpoint, e.Endpoint.Snapshot().PrivateIPAddress)
	}
	// Output:
	// prod billing (Discovered) 10.0.0.4
	// prod orders (Active) 10.0.0.6
	// prod reports (Disconnected) 10.0.0.5
}

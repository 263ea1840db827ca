package endpoint_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Send a list from a server to a client that has no cloud credentials.
func ExampleListed_json() {
	clouds, err := endpointtest.New(&endpointtest.Options{EndpointState: simulator.EndpointStateActive})
	if err != nil {
		log.Fatal(err)
	}
	all, err := clouds.Client.List(context.Background(), nil)
	if err != nil {
		log.Fatal(err)
	}
	body, err := json.Marshal(all)
	if err != nil {
		log.Fatal(err)
	}

	// JSON cannot be decoded into an error, so give Err a concrete type.
	var received []struct {
		endpoint.Listed
		Err *struct {
			Found string
			Cause struct{ Code endpoint.Code } `json:"Err"`
		}
	}
	if err := json.Unmarshal(body, &received); err != nil {
		log.Fatal(err)
	}
	for _, e := range received {
		fmt.Println(e.ClusterName, e.Endpoint, e.Endpoint.Snapshot().PrivateIPAddress)
		if e.Err != nil {
			fmt.Println("not checked:", e.Err.Cause.Code, e.Err.Found)
		}
	}
	// Output: cluster-1 tidb (Active) 10.0.0.4
}

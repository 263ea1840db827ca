package endpointenv_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointenv"
)

// This program runs against real accounts, or against privatelinksim after you load its variables.
func ExampleNewClient() {
	client, err := endpointenv.NewClient(nil)
	if err != nil {
		log.Fatal(err)
	}
	spec, err := endpoint.ParseSpec(os.Getenv("TIDBCLOUD_CLUSTER_ID"), os.Getenv("AZURE_SUBNET_ID"), "orders")
	if err != nil {
		log.Fatal(err)
	}
	ep, err := client.Connect(context.Background(), spec, nil)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(ep.Snapshot().Connection.Host)
}

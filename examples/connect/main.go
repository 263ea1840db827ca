// Command connect creates a private endpoint named tidb for a TiDB Cloud Dedicated cluster. It reads
// its credentials from environment variables, so it runs against real accounts or privatelinksim. It
// is safe to run again.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointenv"
)

func main() {
	clusterID := flag.String("cluster", "", "ID of the TiDB Cloud cluster")
	subnetID := flag.String("subnet", "", "resource ID of a subnet in the cluster's region")
	flag.Parse()

	options := &endpoint.ClientOptions{Progress: endpoint.LogProgress(slog.Default())}
	if err := run(context.Background(), *clusterID, *subnetID, options); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, clusterID, subnetID string, options *endpoint.ClientOptions) error {
	ctx, cancel := context.WithTimeout(ctx, time.Hour) // long enough for a cluster that is still being created
	defer cancel()

	client, err := endpointenv.NewClient(options) // reads the same variables as the CLI
	if err != nil {
		return err
	}

	// "tidb" is the name of the private endpoint to create.
	spec, err := endpoint.ParseSpec(clusterID, subnetID, "tidb")
	if err != nil {
		return err
	}
	ep, err := client.Connect(ctx, spec, nil) // blocks until the endpoint is Active
	if err != nil {
		return err
	}

	command, err := ep.ConnectionString(endpoint.FormatMySQLCLI, nil)
	if err != nil {
		return err
	}
	fmt.Println(command)
	return nil
}

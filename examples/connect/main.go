// Command connect connects a subnet on Azure with a TiDB Cloud Dedicated cluster, for
// real: it needs accounts with both clouds. It may be interrupted and run again at any time.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"os"

	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

var options = endpoint.ClientOptions{Progress: endpoint.LogProgress(slog.Default())}

func main() {
	cluster := flag.String("cluster", "", "ID of the TiDB Cloud cluster")
	subnet := flag.String("subnet", "", "resource ID of a subnet in the cluster's region")
	flag.Parse()
	spec := must(endpoint.ParseSpec(*cluster, *subnet, "tidb"))
	azure := must(azidentity.NewDefaultAzureCredential(&azidentity.DefaultAzureCredentialOptions{ClientOptions: options.ClientOptions}))
	tidb := must(tidbcloud.NewCredential(os.Getenv("TIDBCLOUD_PUBLIC_KEY"), os.Getenv("TIDBCLOUD_PRIVATE_KEY")))
	client := must(endpoint.NewClientWithCredentials(azure, tidb, &options))
	ep := must(client.Connect(context.Background(), spec, nil))
	fmt.Println(must(ep.ConnectionString(endpoint.FormatMySQLCLI, nil)))
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

package tidbcloud_test

import (
	"context"
	"fmt"
	"log"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func ExampleNewCredential() {
	cred, err := tidbcloud.NewCredential("PUBLICKEY", "private-key")
	fmt.Println(cred, err)
	// Output: tidbcloud.Credential(REDACTED) <nil>
}

// A cluster that nobody uses at night is paused.
func ExampleClient_BeginPauseCluster() {
	clouds := simulator.New(&simulator.Options{Clock: simulator.Speed(10_000)})
	id := clouds.AddCluster(simulator.Cluster{}).ClusterID
	key := clouds.Account().APIKey
	cred, err := tidbcloud.NewCredential(key.Public, string(key.Private))
	if err != nil {
		log.Fatal(err)
	}
	options := &tidbcloud.ClientOptions{}
	options.Transport = clouds // your program leaves it out
	client, err := tidbcloud.NewClient(cred, options)
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	evening, err := client.BeginPauseCluster(ctx, id, nil)
	if err != nil {
		log.Fatal(err)
	}
	cluster, err := evening.PollUntilDone(ctx, nil)
	fmt.Println(cluster.State, err)
	morning, err := client.BeginResumeCluster(ctx, id, nil)
	if err != nil {
		log.Fatal(err)
	}
	cluster, err = morning.PollUntilDone(ctx, nil)
	fmt.Println(cluster.State, err)
	// Output:
	// PAUSED <nil>
	// ACTIVE <nil>
}

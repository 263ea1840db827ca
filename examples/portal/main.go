// Command portal is a small HTTP service that connects endpoints, shows the progress of each request and
// lists endpoints. It has no authentication, so it listens only on loopback.
//
//	go run ./examples/portal -simulator
//	curl -X PUT http://127.0.0.1:8080/connections/orders
//	curl http://127.0.0.1:8080/connections/orders
//	curl http://127.0.0.1:8080/endpoints
//
// To use real accounts, set the CLI's environment variables and pass -cluster and -subnet instead of
// -simulator. Progress is kept in memory. After a restart, repeat the PUT request to resume a connection.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointenv"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func main() {
	port := flag.Int("port", 8080, "port to listen on")
	cluster := flag.String("cluster", "", "ID or name of the TiDB Cloud cluster")
	subnet := flag.String("subnet", "", "resource ID of a subnet in the cluster's region")
	simulated := flag.Bool("simulator", false, "use simulated clouds that run 60 times as fast")
	flag.Parse()
	if err := run(*port, *cluster, *subnet, *simulated); err != nil {
		log.Fatal(err)
	}
}

func run(port int, cluster, subnet string, simulated bool) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	p, err := configure(ctx, cluster, subnet, simulated)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		return err
	}
	log.Printf("listening on http://%s", listener.Addr())
	server := &http.Server{Handler: p.handler(ctx), ReadHeaderTimeout: 10 * time.Second}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

func configure(ctx context.Context, cluster, subnet string, simulated bool) (*portal, error) {
	if simulated {
		clouds, err := endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Speed(60)}})
		if err != nil {
			return nil, err
		}
		return newPortal(clouds.Client, clouds.Spec.NodeGroup.Cluster, clouds.Spec.SubnetID), nil
	}
	subnetID, err := privatelink.ParseSubnetID(subnet)
	if err != nil {
		return nil, fmt.Errorf("-subnet: %w", err)
	}
	client, err := endpointenv.NewClient(nil)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	found, err := client.FindCluster(ctx, cluster, nil)
	if err != nil {
		return nil, fmt.Errorf("-cluster: %w", err)
	}
	return newPortal(client, found.ClusterID, subnetID), nil
}

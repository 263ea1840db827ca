package recipes

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func connect(ctx context.Context, client *endpoint.Client, clusterID, subnetID string) (*endpoint.Endpoint, error) {
	spec, err := endpoint.ParseSpec(clusterID, subnetID, "orders")
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, 30*time.Minute)
	defer cancel()
	return client.Connect(ctx, spec, nil)
}

func disconnect(ctx context.Context, client *endpoint.Client, clusterID, subnetID string) error {
	spec, err := endpoint.ParseSpec(clusterID, subnetID, "orders")
	if err != nil {
		return err
	}
	err = client.Disconnect(ctx, spec, nil)
	if errors.Is(err, endpoint.ErrMismatch) {
		return fmt.Errorf("the endpoint is not ours and was not deleted: %w", err)
	}
	return err
}

func inspect(ctx context.Context, client *endpoint.Client, spec endpoint.Spec, caPEM []byte) error {
	report, err := client.Inspect(ctx, spec, &endpoint.InspectOptions{CA: caPEM})
	if err != nil {
		return err
	}
	fmt.Println(report)
	return report.Err() // nil if no check failed
}

func newLoggingClient(clouds *endpointtest.Clouds) (*endpoint.Client, error) {
	azureCred, tidbCred := clouds.AzureCredential, clouds.TiDBCredential
	options := &endpoint.ClientOptions{Progress: endpoint.LogProgress(slog.Default())}
	options.ClientOptions = clouds.ClientOptions
	return endpoint.NewClientWithCredentials(azureCred, tidbCred, options)
}

func TestLifecycle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := sharedClouds(t, nil)
		ctx, cluster, subnet := t.Context(), clouds.Spec.NodeGroup.Cluster, clouds.Spec.SubnetID
		client, err := newLoggingClient(clouds)
		if err != nil {
			t.Fatal(err)
		}
		ep, err := connect(ctx, client, cluster, subnet.String())
		if err != nil {
			t.Fatal(err)
		}
		spec := endpoint.Spec{NodeGroup: clouds.Spec.NodeGroup, EndpointID: ep.Snapshot().ID}
		err = errors.Join(
			inspect(ctx, client, spec, clouds.Simulator.Authority().PEM()),
			disconnect(ctx, client, cluster, subnet.String()),
		)
		if left := inGroup(clouds, "network"); err != nil || len(left.PrivateEndpoints)+len(left.Connections) != 0 {
			t.Errorf("got %v and %+v, want no error and no endpoint", err, left)
		}
	})
}

func TestSpecOptions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := sharedClouds(t, nil)
		spec := clouds.Spec

		spec.PrivateIPAddress = "10.0.0.50"
		spec.Tags = map[string]string{"team": "billing"}
		spec.MaxReplacements = 1

		ep, err := clouds.Client.Connect(t.Context(), spec, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := ep.Snapshot().Connection.PrivateIPAddress; got != spec.PrivateIPAddress {
			t.Errorf("registered %s, want %s", got, spec.PrivateIPAddress)
		}
	})
}

func TestAdoptWithReadPermissions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := sharedClouds(t, &endpointtest.Options{EndpointState: simulator.EndpointStateDiscovered})
		err := errors.Join(
			clouds.Simulator.DefineAzureRole("Adopter", []string{"Microsoft.Network/privateEndpoints/read", "Microsoft.Network/networkInterfaces/read"}, nil),
			clouds.Simulator.AssignRole(clouds.Spec.SubnetID.SubscriptionID, "Adopter"),
		)
		if err != nil {
			t.Fatal(err)
		}
		ep, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil)
		if err != nil || ep.Status() != endpoint.StatusActive {
			t.Errorf("the endpoint is not Active: %v", err)
		}
	})
}

func TestRestoreDeletedEndpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := sharedClouds(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})
		ctx, spec := t.Context(), clouds.Spec
		poller, err := clouds.Azure.BeginDeletePrivateEndpoint(ctx, spec.ID(), nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := poller.PollUntilDone(ctx, nil); err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(ctx, spec, nil); !errors.Is(err, endpoint.ErrUnusable) {
			t.Fatalf("got %v, want ErrUnusable", err)
		}
		spec.PrivateIPAddress, spec.MaxReplacements = inGroup(clouds, "network").Connections[0].PrivateIPAddress, 1
		ep, err := clouds.Client.Connect(ctx, spec, nil)
		if err != nil || ep.Snapshot().PrivateIPAddress != spec.PrivateIPAddress {
			t.Errorf("the endpoint was not restored at %s: %v", spec.PrivateIPAddress, err)
		}
	})
}

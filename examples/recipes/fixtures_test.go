package recipes

import (
	"errors"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestExistingEndpoint(t *testing.T) {
	clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})
	ep, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil) // returns at once
	if err != nil {
		t.Fatal(err)
	}
	if status := ep.Status(); status != endpoint.StatusActive {
		t.Errorf("got %v, want Active", status)
	}
}

func TestPendingEndpoint(t *testing.T) {
	clouds := endpointtest.ForTest(t, &endpointtest.Options{
		Simulator:     simulator.Options{Clock: simulator.Manual()},
		EndpointState: simulator.EndpointStatePending,
	})
	for _, want := range []endpoint.Status{endpoint.StatusPending, endpoint.StatusActive} {
		listed, err := clouds.Client.Get(t.Context(), clouds.Spec, nil)
		if err != nil {
			t.Fatal(err)
		}
		if status := listed.Endpoint.Status(); status != want {
			t.Errorf("got %v, want %v", status, want)
		}
		clouds.Simulator.Advance(5 * time.Minute)
	}
}

func TestOwnIDs(t *testing.T) {
	clouds := endpointtest.ForTest(t, &endpointtest.Options{
		Simulator: simulator.Options{
			SubscriptionID: "11111111-2222-3333-4444-555555555555",
			APIKey:         simulator.APIKey{Public: "test-public", Private: "test-private"},
		},
		Cluster: simulator.Cluster{ID: "1234"},
	})
	if _, err := clouds.TiDB.GetCluster(t.Context(), "1234", nil); err != nil {
		t.Fatal(err)
	}
}

func TestRevokedKey(t *testing.T) {
	onEachClock(t, func(t *testing.T, clouds *endpointtest.Clouds) {
		if err := clouds.Simulator.RevokeAPIKey(clouds.Simulator.Account().APIKey.Public); err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); !errors.Is(err, endpoint.ErrAuthentication) {
			t.Fatalf("got %v, want ErrAuthentication", err)
		}
	})
}

func TestOtherErrorFormat(t *testing.T) {
	onEachClock(t, func(t *testing.T, clouds *endpointtest.Clouds) {
		err := clouds.Simulator.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{
			ErrorFormat: simulator.ErrorFormatMessage,
		})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}
	})
}

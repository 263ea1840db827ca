package recipes

import (
	"bytes"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestOwnClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		options := &endpoint.ClientOptions{ClientOptions: clouds.ClientOptions}
		client, err := endpoint.NewClientWithCredentials(clouds.AzureCredential, clouds.TiDBCredential, options)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}
		state := clouds.Simulator.Snapshot()
		if len(state.Connections) != 1 || state.Connections[0].State != "ACTIVE" {
			t.Errorf("got %+v, want one ACTIVE registration", state.Connections)
		}
	})
}

func TestFastClock(t *testing.T) {
	clouds := endpointtest.ForTest(t, &endpointtest.Options{
		Simulator: simulator.Options{Clock: simulator.Speed(2000)},
	})
	if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
		t.Fatal(err)
	}
}

func TestSaveAndLoad(t *testing.T) {
	sim := simulator.New(&simulator.Options{Record: true})
	sim.AddCluster(simulator.Cluster{DisplayName: "orders"})

	var state bytes.Buffer
	if err := sim.Save(&state); err != nil {
		t.Fatal(err)
	}
	loaded, err := simulator.Load(&state, nil)
	if err != nil {
		t.Fatal(err)
	}

	if got := loaded.Snapshot().Clusters; len(got) != 1 || got[0].DisplayName != "orders" {
		t.Errorf("got %+v, want the cluster orders", got)
	}
}

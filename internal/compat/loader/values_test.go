package loader

import (
	"encoding/json"
	"maps"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// savedValues are an encoded endpoint and service, and the state of an instant simulator that has them.
type savedValues struct {
	State, Endpoint, Service json.RawMessage
	Connections              map[string]connection
}

func TestWriteValues(t *testing.T) {
	dir := outputDir(t)
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Record: true, Seed: 49}})
		_, err := clouds.Simulator.Apply("SetInstant", json.RawMessage(`{"instant":true}`))
		check(t, err)
		connected, err := clouds.Client.Connect(t.Context(), spec(clouds, "orders"), nil)
		check(t, err)
		service, err := clouds.Client.Service(t.Context(), clouds.Spec.NodeGroup, nil)
		check(t, err)
		_, err = clouds.AddEndpoint("misdirected", simulator.EndpointStateWrongAddress)
		check(t, err)
		_, err = clouds.AddEndpoint("gone", simulator.EndpointStateGone)
		check(t, err)
		write(t, dir, "values.json.gz", savedValues{save(t, clouds.Simulator), encode(t, connected), encode(t, service), connections(t, clouds.Simulator)})
	})
}

func TestValuesDecode(t *testing.T) {
	files, err := filepath.Glob("../*/data/values.json.gz")
	check(t, err)
	forEachDir(t, files, decodeValues)
}

func decodeValues(t *testing.T, dir string) {
	saved := read[savedValues](t, dir, "values.json.gz")
	synctest.Test(t, func(t *testing.T) {
		clouds := load(t, saved.State)
		if got := connections(t, clouds.Simulator); len(got) != 3 || !maps.Equal(got, saved.Connections) {
			t.Fatalf("loaded connections = %+v, want %+v", got, saved.Connections)
		}

		var decoded endpoint.Endpoint
		check(t, json.Unmarshal(saved.Endpoint, &decoded))
		got, want := decoded.Snapshot(), saved.Connections["orders"]
		if got.Connection.Host != want.Host || got.Connection.ID != want.Registration || got.PrivateIPAddress != want.IPAddress {
			t.Errorf("decoded endpoint = %+v, want %+v", got, want)
		}
		var again struct{ State endpoint.State }
		check(t, json.Unmarshal(encode(t, &decoded), &again))
		if again.State != endpoint.StateActive {
			t.Errorf("the decoded endpoint is encoded with the state %q", again.State)
		}

		var service endpoint.EndpointService
		check(t, json.Unmarshal(saved.Service, &service))
		current, err := clouds.Client.Service(t.Context(), service.Snapshot().NodeGroup, nil)
		check(t, err)
		if got, want := service.Snapshot(), current.Snapshot(); got.ResourceID != want.ResourceID || got.DNSZone != want.DNSZone || got.Status != want.Status {
			t.Errorf("decoded service = %+v, want %+v", got, want)
		}
	})
}

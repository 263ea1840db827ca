package app

import (
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
)

func TestWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil) // a cluster, a subnet and ready-made clients

		if _, err := connect(t.Context(), clouds.Client, clouds.Spec); err != nil {
			t.Fatal(err)
		}
		clouds.Simulator.Journal().AssertWrites(t, "PUT privateEndpoints/tidb", "POST privateEndpointConnections")
	})
}

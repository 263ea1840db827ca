package app

import (
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
)

func TestWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil) // a cluster, a subnet and ready-made clients

		// Replace this call with the code that you want to test.
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}
		clouds.Simulator.Journal().AssertWrites(t, "PUT privateEndpoints/tidb", "POST privateEndpointConnections")
	})
}

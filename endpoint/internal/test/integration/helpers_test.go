package integration

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// cloudsWith returns simulated clouds in which TiDB Cloud behaves as specified.
func cloudsWith(t *testing.T, behavior simulator.TiDBCloudBehavior) *endpointtest.Clouds {
	t.Helper()
	clouds := fixture.ForTest(t, nil)
	check(t, clouds.Simulator.SetTiDBCloudBehavior(behavior))
	return clouds
}

func connect(t *testing.T, clouds *endpointtest.Clouds) *endpoint.Endpoint {
	t.Helper()
	ep, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil)
	check(t, err)
	return ep
}

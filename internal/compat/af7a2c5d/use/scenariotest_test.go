package use

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/scenariotest"
)

func TestScenario(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds, err := scenariotest.New(scenario, &endpointtest.Options{})
		check(t, err)
		equal(t, "states", states(t, clouds.Client), []string{"active Active", "failed Failed", "rejected Rejected"})

		spec := clouds.Spec
		listed, err := clouds.Client.Get(t.Context(), spec, nil)
		equal(t, "matches ErrNotFound", errors.Is(err, endpoint.ErrNotFound), true)
		equal(t, "state", listed.State, endpoint.StateAbsent)

		spec.EndpointID.Name = "active"
		listed, err = clouds.Client.Get(t.Context(), spec, &endpoint.GetOptions{})
		check(t, err)
		equal(t, "cluster", listed.ClusterName, "shop")
		equal(t, "tags", listed.Tags, map[string]string{"team": "web"})
		equal(t, "status", listed.Endpoint.Status(), endpoint.StatusActive)
	})
}

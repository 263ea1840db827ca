package fleet_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestOneFleetIsSteppedInSeveralBubbles(t *testing.T) {
	t.Parallel()
	clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Manual()}})
	var client *endpoint.Client
	synctest.Test(t, func(t *testing.T) {
		var err error
		client, err = clouds.NewClient()
		fixture.Check(t, err)
	})
	var fleet endpoint.Fleet
	for _, name := range []string{"orders", "billing"} {
		spec, err := clouds.AddEndpoint(name, simulator.EndpointStateActive)
		fixture.Check(t, err)
		synctest.Test(t, func(t *testing.T) {
			fixture.Check(t, fleet.Set(spec))
			for range 2 {
				step, err := client.StepFleet(t.Context(), &fleet, nil)
				fixture.Check(t, err)
				time.Sleep(time.Until(step.Next))
			}
			if member, _ := fleet.Member(spec.ID()); !member.Ready {
				t.Errorf("got %+v, want a ready member", member)
			}
		})
	}
}

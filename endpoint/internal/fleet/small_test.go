package fleet_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// Five endpoints take as long as ever, however many connections the key sees, and whether the
// fleet has them or others do: on the way to ACTIVE, and after somebody has rejected them.
func TestSmallFleetDoesNotWaitForOthers(t *testing.T) {
	testsize.SkipUnlessFull(t)
	t.Parallel()
	for _, others := range []int{0, 450} {
		synctest.Test(t, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			specs := w.SpecsOnClusters(t, 4, others+5)
			for i := range specs {
				specs[i].MaxReplacements = 1
			}
			large, small := new(endpoint.Fleet), new(endpoint.Fleet)
			fixture.Check(t, large.Set(specs[5:]...))
			large, _ = w.Steps(t, large, w.Sim, endpoint.StepFleetOptions{})
			options := endpoint.StepFleetOptions{Reserve: 5, LookAgainAfter: time.Hour}
			for name, fleet := range map[string]*endpoint.Fleet{"small": small, "large": large} {
				var asked meter
				start := time.Now()
				fixture.Check(t, fleet.Set(specs[:5]...))
				fleet, _ = w.Steps(t, fleet, asked.transport(w.Sim), options)
				if took := time.Since(start); took > 6*time.Minute {
					t.Errorf("among %d others, a %s fleet took %v to connect 5: %v", others, name, took, asked.kinds)
				}
				for _, spec := range specs[:5] {
					fixture.Check(t, w.Sim.RejectConnection(spec.EndpointID.String(), "not you"))
				}
				time.Sleep(time.Hour)
				start = time.Now()
				fleet, _ = w.Steps(t, fleet, asked.transport(w.Sim), options)
				if took := time.Since(start); took > 9*time.Minute {
					t.Errorf("among %d others, a %s fleet took %v to replace 5: %v", others, name, took, asked.kinds)
				}
				for _, spec := range specs[:5] {
					fleet.Remove(spec.EndpointID)
				}
				w.Steps(t, fleet, w.Sim, options)
			}
		})
	}
}

// A small fleet at rest is looked at by the IDs of its connections.
func TestSmallFleetListsNothingWhenAllIsWell(t *testing.T) {
	testsize.SkipUnlessFull(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		specs := w.SpecsOnClusters(t, 4, 600)
		for i := range specs {
			specs[i].MaxReplacements = 1
		}
		large, small := new(endpoint.Fleet), new(endpoint.Fleet)
		fixture.Check(t, large.Set(specs...))
		w.Steps(t, large, w.Sim, endpoint.StepFleetOptions{})
		fixture.Check(t, small.Set(specs[:5]...))
		options := endpoint.StepFleetOptions{LookAgainAfter: time.Hour}
		small, _ = w.Steps(t, small, w.Sim, options)
		time.Sleep(time.Hour)
		var asked meter
		small, _ = w.Steps(t, small, asked.transport(w.Sim), options)
		if len(addresses(small)) != 5 || asked.kinds[wire.ListAll]+asked.kinds[wire.ListGroup] > 0 || asked.kinds[wire.GetConnection] != 5 {
			t.Errorf("%d are ready after %v", len(addresses(small)), asked.kinds)
		}
		w.Spec = specs[0]
		w.DeleteInAzure(t, true)
		time.Sleep(time.Hour)
		small, _ = w.Steps(t, small, w.Sim, options)
		if len(addresses(small)) != 5 {
			t.Errorf("problems %v", problems(small))
		}
	})
}

package regression

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// readyThenRejected returns a fleet whose member was ready and may be replaced. Its connection has been rejected,
// and a check is due.
func (w testbed) readyThenRejected() *endpoint.Fleet {
	w.t.Helper()
	spec := w.Spec
	spec.MaxReplacements = 1
	fleet := fleetOf(w.t, spec)
	finish(w.t, w.Client, fleet)
	w.reject(spec)
	fleet.LookNow()
	return fleet
}

// A lost step sends the first deletion of a replacement. The next process cannot read TiDB Cloud at first.
func TestMemberIsNeitherReadyNorReleasedAfterALostReplacement(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		maxReplacements int // after the restart
		member, clouds  string
	}{
		"same spec":            {1, "tidb: ready", "tidb: Approved ACTIVE"},
		"no more replacements": {0, "tidb: Unusable", "tidb: Disconnected"},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet, spec := w.readyThenRejected(), w.Spec
			for w.loseStep(fleet); w.deletions() == 0; w.loseStep(fleet) {
				next := stepOnce(t, w.Client, fleet)
				if next.IsZero() {
					t.Fatal("the fleet replaces nothing")
				}
				time.Sleep(time.Until(next))
			}
			spec.MaxReplacements = test.maxReplacements
			check(t, fleet.Set(spec))
			_, err := w.process(w.on(toTiDB).respond(retryAfter(60))).StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{Resumed: true})
			check(t, err)
			wantMembers(t, fleet, "tidb: in progress")
			wantReleaseIgnored(t, fleet, spec.ID())
			finish(t, w.Client, fleet)
			wantMembers(t, fleet, test.member)
			w.wantClouds(test.clouds)
		})
	}
}

// Another member's slow request makes one step last for a whole confirmation. If that step began the replacement
// and was lost, the saved fleet would show only a working endpoint.
func TestReplacementWaitsUntilTheDefectCanBeSaved(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet, slow := w.readyThenRejected(), withAnotherName(w.Spec)
		check(t, fleet.Set(slow))
		stepOnce(t, w.process(w.on(readsEndpoint(slow)).once().before(func() { time.Sleep(5 * time.Minute) })), fleet)
		w.wantDeletions(0)
		finishSaved(t, w.Client, fleet)
		w.wantClouds("renamed: Approved ACTIVE; tidb: Approved ACTIVE")
	})
}

package regression

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestLastSpecSetDuringARemovalIsCreated(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet, spec := fleetOf(t, w.Spec), w.Spec
		finish(t, w.Client, fleet)
		fleet.Remove(spec.ID())
		for _, address := range []string{"10.0.0.50", "10.0.0.60"} {
			spec.PrivateIPAddress = address
			check(t, fleet.Set(spec))
		}
		finish(t, w.Client, fleet)
		w.wantConnected(fleet, true)
		if got := w.Simulator.Snapshot().PrivateEndpoints[0].PrivateIPAddress; got != spec.PrivateIPAddress {
			t.Errorf("got the IP address %s, want %s", got, spec.PrivateIPAddress)
		}
	})
}

// The fleet has taken no step, so it does not know that both specs refer to the default node group.
func TestUnreadRemovalIsCanceledWithAnotherSpellingOfTheNodeGroup(t *testing.T) {
	t.Parallel()
	for name, withoutID := range map[string]int{"Set adds the ID": 0, "Set omits the ID": 1} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			mine, specs := w.connect(w.Spec), []endpoint.Spec{w.Spec, w.Spec}
			specs[withoutID].NodeGroup.ID = ""
			fleet := fleetOf(t, specs[0])
			fleet.Remove(mine.ID)
			check(t, fleet.Set(specs[1]))
			finish(t, w.Client, fleet)
			w.wantWorking(mine)
			wantMembers(t, fleet, "tidb: ready")
		})
	}
}

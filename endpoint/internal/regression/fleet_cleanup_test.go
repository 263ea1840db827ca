package regression

import (
	"errors"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A member's creation over a leftover registration gets server errors, and a later read confirms that
// it had no effect. The member moves to another cluster and starts to clean up the leftover. A neighbor
// then connects an endpoint that matches the former spec. The member never had it, so Remove keeps it.
func TestRemoveDuringACleanupDoesNotUseAnExpiredSpec(t *testing.T) {
	t.Parallel()
	for _, when := range []string{"before the cleanup", "during the cleanup", "after a failed cleanup"} {
		bubble(t, when, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.MaxReplacements = 1
			moved, _ := w.another(simulator.Cluster{})
			w.activeService(moved)
			w.connect(spec)
			w.deleteInAzure(spec.EndpointID)
			time.Sleep(time.Hour)

			w.refuseCreations()
			fleet := fleetOf(t, spec)
			finishSaved(t, w.Client, fleet)
			w.Simulator.ClearFaults()
			time.Sleep(time.Hour)
			check(t, fleet.Set(w.Spec)) // without replacements, the member only reads
			finishSaved(t, w.Client, fleet)
			if err := fleet.Members()[0].Err; !errors.Is(err, endpoint.ErrUnusable) {
				t.Fatalf("the error is %v, want ErrUnusable", err)
			}

			check(t, fleet.Set(moved))
			switch when {
			case "during the cleanup":
				w.stepUntil(fleet, func() bool { return fleet.Members()[0].Removing })
			case "after a failed cleanup":
				w.refuseUnregistrations()
				finishSaved(t, w.Client, fleet)
				w.Simulator.ClearFaults()
				time.Sleep(24 * time.Hour)
			}
			theirs := w.connect(spec)
			fleet.Remove(moved.ID())
			finishSaved(t, w.Client, fleet)
			if !w.works(theirs) {
				t.Error("Remove deleted the neighbor's working endpoint")
			}
		})
	}
}

// A member's creation gets server errors, and the member moves to another cluster. While the fleet
// checks the first cluster for a registration, its owner connects the new spec by hand. No spec has
// matched an endpoint yet, so Remove deletes the endpoint of the current spec, or reports it.
func TestRemoveDuringACleanupStillRemovesTheCurrentSpec(t *testing.T) {
	t.Parallel()
	for _, when := range []string{"before the cleanup", "during the cleanup", "after the cleanup"} {
		bubble(t, when, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			moved, _ := w.another(simulator.Cluster{})
			w.activeService(moved)
			w.refuseCreations()
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			w.Simulator.ClearFaults()
			time.Sleep(time.Hour)

			check(t, fleet.Set(moved))
			stepOnce(t, w.Client, fleet)
			if when != "before the cleanup" {
				w.stepUntil(fleet, func() bool { return fleet.Members()[0].Removing })
			}
			if when == "after the cleanup" {
				w.stepUntil(fleet, func() bool { return !fleet.Members()[0].Removing })
			}
			w.connect(moved)
			fleet.Remove(moved.ID())
			finishSaved(t, w.Client, fleet)
			if left := w.remains(); fleet.Len() == 0 && left != "" {
				t.Errorf("the removal reported success, but %s remain", left)
			}
		})
	}
}

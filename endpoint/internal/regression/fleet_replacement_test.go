package regression

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// halfReplaced returns a fleet that has just sent the first deletion of a replacement, and its spec.
func (w testbed) halfReplaced() (*endpoint.Fleet, endpoint.Spec) {
	w.t.Helper()
	spec := w.failAcceptance()
	fleet := fleetOf(w.t, spec)
	for next := stepOnce(w.t, w.Client, fleet); w.deletions() == 0; next = stepOnce(w.t, w.Client, fleet) {
		if next.IsZero() {
			w.t.Fatal("the fleet replaces nothing")
		}
		time.Sleep(time.Until(next))
	}
	return fleet, spec
}

// A member is removed after its replacement has begun to delete, and Set may cancel that removal. The
// deletion is still under way, so Release ignores the member.
func TestReleaseKeepsAMemberThatIsRemovedDuringAReplacement(t *testing.T) {
	t.Parallel()
	for name, canceled := range map[string]bool{"Remove": false, "RemoveAndSet": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet, spec := w.halfReplaced()
			if fleet.Release(spec.ID()) != 0 {
				t.Fatal("the member was released before Remove")
			}
			if fleet.Remove(spec.ID()); canceled {
				check(t, fleet.Set(spec))
			}
			if fleet.Release(spec.ID()) != 0 {
				time.Sleep(time.Hour)
				t.Errorf("Release dropped a half-deleted member, which leaves %d private endpoints and %d registrations", len(w.Simulator.Snapshot().PrivateEndpoints), w.registrations())
			}
		})
	}
}

// A replacement deletes the private endpoint, and then TiDB Cloud has an outage. The member's error names
// the registration that remains, also after the fleet has tried again or the spec's tags have changed.
func TestErrorOfAHalfFinishedReplacementSurvivesANewRun(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"Retry", "NewTags"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet, spec := w.halfReplaced()
			registration := fleet.Members()[0].Endpoint.Connection.ID
			requireNamed := func(fail func(string, ...any)) {
				t.Helper()
				finishSaved(t, w.Client, fleet)
				if len(w.Simulator.Snapshot().PrivateEndpoints) != 0 || w.registrations() != 1 {
					t.Fatalf("the replacement did not stop halfway: %s remain", w.remains())
				}
				if err := fleet.Members()[0].Err; err == nil || !strings.Contains(err.Error(), "registration "+registration) {
					fail("only registration %s remains, but the error is: %v", registration, err)
				}
			}
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: -1}))
			if name == "Retry" {
				requireNamed(t.Fatalf)
				fleet.LookNow()
			} else {
				spec.Tags = map[string]string{"team": "sales"}
				check(t, fleet.Set(spec))
			}
			requireNamed(t.Errorf)
		})
	}
}

// A lost step re-creates a missing endpoint, which deletes nothing. When the new endpoint is deleted too,
// a canceled removal must not be taken for one that has begun, because the spec allows no replacement.
func TestLostCreationDoesNotCountAsADeletion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		spec.MaxReplacements = 1
		fleet := fleetOf(t, spec)
		finishSaved(t, w.Client, fleet)
		w.deleteInAzure(spec.EndpointID)
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusBadRequest, Times: -1}))
		fleet.LookNow()
		for w.loseStep(fleet); len(w.Simulator.Snapshot().PrivateEndpoints) == 0; w.loseStep(fleet) {
			time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		}
		w.resume(fleet)
		finishSaved(t, w.Client, fleet)
		w.Simulator.ClearFaults()

		w.deleteInAzure(spec.EndpointID)
		time.Sleep(10 * time.Minute)
		fleet.Remove(spec.EndpointID)
		check(t, fleet.Set(w.Spec))
		finishSaved(t, w.Client, fleet)
		if err := fleet.Members()[0].Err; !errors.Is(err, endpoint.ErrUnusable) {
			t.Errorf("the error is %v, want ErrUnusable", err)
		}
	})
}

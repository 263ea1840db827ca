package regression

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The state that recorded the endpoint of an earlier spec is truncated, so the finalizer cannot delete that endpoint.
func TestFinalizerWarnsOfADamagedState(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, reconciledAgain := range []bool{false, true} {
		addBubble(cases, fmt.Sprint("reconciled again ", reconciledAgain), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			renamed := w.Spec
			renamed.EndpointID.Name = "renamed"
			state := w.reconciled(renamed, w.reconciled(w.Spec, ""))[:256]
			if reconciledAgain {
				state = w.reconciled(renamed, state)
			}
			w.finalizeWithWarning(renamed, state, "could not be decoded")
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// The state is truncated, and the controller passes an empty spec because the object's subnet is invalid.
// The manual allows it to remove the finalizer after that call, so the call must warn about the lost records.
func TestFinalizerWithAnEmptySpecWarnsOfADamagedState(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		state := w.reconciled(w.Spec, "")
		_, err := w.finalized(endpoint.Spec{}, state[:len(state)/2])
		wantCode(t, err, endpoint.CodeInvalidArgument)
		wantText(t, err, "could not be decoded")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// A backup is made while Remove and Set change an endpoint's IP address, and it is restored a day later.
// The old spec also matches the new endpoint, which the removal in the backup must not delete.
func TestRestoredRemovalKeepsTheEndpointThatFollowedIt(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, steps := range []int{0, 1, 2} {
		addBubble(cases, fmt.Sprint("backup after step ", steps), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet, static := fleetOf(t, w.Spec), w.Spec
			finish(t, w.Client, fleet)
			static.PrivateIPAddress = "10.0.0.77"
			fleet.Remove(w.Spec.ID())
			check(t, fleet.Set(static))
			for range steps {
				time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
			}
			backup, err := json.Marshal(fleet)
			check(t, err)
			finish(t, w.Client, fleet)
			time.Sleep(24 * time.Hour)

			before := w.deletions()
			check(t, json.Unmarshal(backup, fleet))
			w.resume(fleet)
			finish(t, w.Client, fleet)
			if m := fleet.Members()[0]; !m.Ready || m.Err != nil || w.deletions() > before {
				t.Errorf("after %d deletions, Ready is %t and the error is %v, want the endpoint to be kept", w.deletions()-before, m.Ready, m.Err)
			}
			wantMembers(t, fleet, "tidb: ready")
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

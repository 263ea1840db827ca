package regression

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A removal has found a neighbor's endpoint, whose successor then matches the member's spec. Whatever makes the
// fleet check its other member must not retry that removal.
func TestRecheckOfAFleetDoesNotRetryARejectedRemoval(t *testing.T) {
	t.Parallel()
	for name, recheck := range map[string]func(testbed, *endpoint.Fleet){
		"hourly check": testbed.checkHourly,
		"restart":      testbed.resume,
		"end of an outage": func(w testbed, fleet *endpoint.Fleet) {
			fleet.LookNow(withAnotherName(w.Spec).ID())
			finish(w.t, w.process(w.on(toAzure).respond(azureUnavailable)), fleet)
			w.checkHourly(fleet)
		},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			neighbor := w.inAnotherNetwork()
			w.connect(neighbor)
			fleet := fleetOf(t, w.Spec, withAnotherName(w.Spec))
			w.removeInVain(fleet, w.Spec)
			w.disconnect(neighbor)
			theirs := w.connect(w.Spec)

			recheck(w, fleet)
			finish(t, w.Client, fleet)
			w.wantWorking(theirs)
			wantMembers(t, fleet, "renamed: ready; tidb: removing Mismatch")
		})
	}
}

// Somebody rejects the endpoint while the fleet waits for its tag update.
func TestMemberThatBreaksDuringATagUpdateIsNotReady(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet, spec := fleetOf(t, w.Spec), w.Spec
		finish(t, w.Client, fleet)
		spec.Tags, spec.UpdateTags, spec.MaxReplacements = map[string]string{"team": "sales"}, true, 1
		check(t, fleet.Set(spec))
		stepOnce(t, w.process(w.on(puts)), fleet)
		w.reject(spec)
		w.stepUntil(fleet, func() bool { return w.deletions() > 0 })
		wantMembers(t, fleet, "tidb: in progress")
		finish(t, w.Client, fleet)
		w.wantConnected(fleet, true)
	})
}

// The removal has deleted nothing yet, but it has read that only the registration is left.
func TestReleaseKeepsARemovalThatFindsOnlyARegistration(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finish(t, w.Client, fleet)
		w.deleteInAzure(w.Spec.ID())
		fleet.Remove(w.Spec.ID())
		stepOnce(t, w.Client, fleet)
		wantReleaseIgnored(t, fleet, w.Spec.ID())
		finish(t, w.Client, fleet)
		w.wantConnected(fleet, false)
	})
}

// Somebody is deleting the registration, so a release would leave a dead private endpoint.
func TestReleaseKeepsARemovalWhoseRegistrationIsBeingDeleted(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		_, err := w.AddEndpoint(w.Spec.EndpointID.Name, simulator.EndpointStateDeleting)
		check(t, err)
		fleet := fleetOf(t, w.Spec)
		fleet.Remove(w.Spec.ID())
		stepOnce(t, w.Client, fleet)
		wantReleaseIgnored(t, fleet, w.Spec.ID())
		finish(t, w.Client, fleet)
		w.wantConnected(fleet, false)
	})
}

// The removal has confirmed that only the registration is left, but must wait for the rate limit.
func TestDelayedUnregistrationNoticesANewEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finish(t, w.Client, fleet)
		w.deleteInAzure(w.Spec.ID())
		fleet.Remove(w.Spec.ID())
		w.stepUntilFired(fleet, w.on(toTiDB, deletes).once().respond(keyLimitReached))
		w.createInAzure(w.inAnotherNetwork(), w.ServiceID)
		time.Sleep(10 * time.Minute)

		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: removing Mismatch")
		w.wantClouds("tidb: Pending ACTIVE")
	})
}

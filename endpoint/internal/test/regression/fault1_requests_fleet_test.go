package regression

import (
	"slices"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The API key may not list all connections, so the member reads its registration by ID. That read fails.
func TestFailedReadOfARegistrationDoesNotConfirmAMember(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finish(t, w.Client, fleet)
		time.Sleep(time.Hour)
		fleet.LookNow()
		finish(t, w.process(w.on(pathHas("/clusters/-/")).respond(tidbDenied), w.on(aboutRegistrations).respond(tidbUnavailable)), fleet)
		wantMembers(t, fleet, "tidb: Unavailable")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

func TestEarlyStepDoesNotShortenThePauseAfterAnOutage(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet, options := fleetOf(t, w.Spec), &endpoint.StepFleetOptions{LookAgainAfter: time.Hour}
		finish(t, w.process(w.on(toAzure).respond(azureUnavailable)), fleet)
		_, err := w.process(w.forbid()).StepFleet(t.Context(), fleet, options)
		check(t, err)
		wantMembers(t, fleet, "tidb: Unavailable")
		untilOneIsReady(t, w.Client, fleet, options)
		w.wantConnected(fleet, true)
	})
}

// The last read showed no endpoint, but Azure may have carried out the request that followed it.
func TestConnectAllReportsAnUnknownStateAfterACreationTimesOut(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		client := w.process(w.on(puts).respond(azureTimeout))
		result := slices.Collect(client.ConnectAll(t.Context(), []endpoint.Spec{w.Spec}, nil))[0]
		wantCode(t, result.Err, endpoint.CodeUnavailable)
		if result.State != endpoint.StateUnknown {
			t.Errorf("got the state %s, want Unknown", result.State)
		}
		w.wantNothingLeft()
	})
}

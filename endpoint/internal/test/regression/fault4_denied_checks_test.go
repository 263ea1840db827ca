package regression

import (
	"net/http"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestReplacementChangesNothingUnlessItsChecksPass(t *testing.T) {
	t.Parallel()
	withdrawn := testbed.withdrawn
	gone := func(w testbed) endpoint.Spec { return w.replaceable(simulator.EndpointStateGone) }
	deniedAsMissing := fixture.Respond(http.StatusNotFound, `{"code":7,"message":"permission denied"}`)
	denial := func(code string) wire { return azureError(http.StatusForbidden, code) }
	for name, test := range map[string]struct {
		broken   func(testbed) endpoint.Spec
		check    condition
		response wire
		want     endpoint.Code
	}{
		"subnet unavailable":              {withdrawn, readsNetwork, azureUnavailable, endpoint.CodeUnavailable},
		"subnet throttled":                {gone, readsNetwork, azureError(http.StatusTooManyRequests, "TooManyRequests"), endpoint.CodeRateLimited},
		"address denied by an assignment": {gone, checksAddressRole, denial("DenyAssignmentAuthorizationFailed"), endpoint.CodeDenyAssignment},
		"address denied without a reason": {withdrawn, checksAddressRole, denial("Forbidden"), endpoint.CodePermissionDenied},
		"key denied without a reason":     {withdrawn, validates, tidbDenied, endpoint.CodePermissionDenied},
		"quota exceeded":                  {withdrawn, validates, tidbQuota, endpoint.CodeQuotaExceeded},
		"validation unavailable":          {withdrawn, validates, tidbUnavailable, endpoint.CodeUnavailable},
		"validation throttled":            {gone, validates, retryAfter(60), endpoint.CodeRateLimited},
		"key denied with 404":             {testbed.failAcceptance, validates, deniedAsMissing, endpoint.CodeNotFound},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			client := w.process(w.on(test.check).respond(test.response), w.forbid(deletes), w.forbid(puts))
			wantCode(t, w.connectBy("Connect", client, test.broken(w)), test.want)
		})
	}
}

func TestReplacementRepeatsAValidationThatGotNoResponse(t *testing.T) {
	t.Parallel()
	for want, response := range map[endpoint.Code]wire{endpoint.CodePermissionDenied: tidbDenied, endpoint.CodeQuotaExceeded: tidbQuota} {
		bubble(t, string(want), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.withdrawn()
			client := w.process(w.on(following(validates), validates).respond(response), w.on(validates).respond(proxyNotFound))
			wantCode(t, w.connectBy("Connect", client, spec), want)
			w.wantClouds("tidb: Disconnected")
		})
	}
}

func TestFleetWaitsForAThrottledCheckBeforeAReplacement(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		check         condition
		pause, denial wire
	}{
		"address": {checksAddressRole, retryAfter(20), azureDenied},
		"key":     {validates, keyLimitReached, tidbDenied},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.withdrawn()
			client := w.process(w.on(test.check).lasting(10*time.Minute).respond(test.pause), w.on(test.check).respond(test.denial))
			fleet := fleetOf(t, spec)
			finish(t, client, fleet)
			wantMembers(t, fleet, "tidb: PermissionDenied")
			w.wantClouds("tidb: Disconnected")
		})
	}
}

func TestReplacementDeletesNothingAfterAFailedRecheck(t *testing.T) {
	t.Parallel()
	for _, method := range []string{"Connect", "Reconcile"} {
		bubble(t, method, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{RateLimit: -1}) // the rate limit could hide a missing pause
			spec := w.replaceable(simulator.EndpointStateFailed)
			wantCode(t, w.connectBy(method, w.process(w.onRecheck().respond(tidbDenied)), spec), endpoint.CodePermissionDenied)
			w.wantDeletions(0)
		})
	}
}

func TestReplacementDeletesNothingAtAClusterThatWasJustPaused(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec := w.replaceable(simulator.EndpointStateFailed)
		client := w.process(w.on(validates).once().handle(func(r *http.Request, next wire) (*http.Response, error) {
			response, err := next(r)
			_, pauseErr := w.TiDB.BeginPauseCluster(t.Context(), spec.NodeGroup.Cluster, nil)
			check(t, pauseErr)
			return response, err
		}))
		wantCode(t, w.connectBy("Connect", client, spec), endpoint.CodeClusterPaused)
		w.wantDeletions(0)
	})
}

func TestDelayedRepairChecksTheKeyOnceARegistrationAppears(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Durations: simulator.Durations{Acceptance: 20 * time.Minute}}, func(t *testing.T, w testbed) {
		w.connectByHand(w.Spec)
		w.failUpdate()
		throttled := w.on(puts).once().respond(retryAfter(15))
		stale := w.on(listsRegistrations, not(throttled.hasFired)).replace(noRegistrations)
		client := w.client(w.Simulator.AddAPIKey(simulator.RoleOrganizationMember), throttled, stale)
		wantCode(t, w.connectBy("ConnectAll", client, w.Spec), endpoint.CodePermissionDenied)
		if w.privateEndpoint().ProvisioningState != privatelink.ProvisioningStateFailed {
			t.Error("the private endpoint was repaired")
		}
	})
}

func TestReadOnlyKeyDisconnectsAnUnregisteredEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec := w.replaceable(simulator.EndpointStateDiscovered)
		check(t, w.process(w.on(toTiDB, not(gets)).respond(tidbDenied)).Disconnect(t.Context(), spec, nil))
		w.wantNothingLeft()
	})
}

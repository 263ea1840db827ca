package regression

import (
	"net/http"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestRepairThatIsNeverFoundPausesAndEnds(t *testing.T) {
	t.Parallel()
	for _, method := range connectors {
		bubble(t, method, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.endpointWithAFailedUpdate()
			repairs, start := w.on(puts).respond(azureNotFound), time.Now()
			err := w.connectBy(method, w.process(repairs), w.Spec)
			wantCode(t, err, endpoint.CodeNotFound)
			wantText(t, err, "Azure still shows the failed private endpoint, but did not find it for the repair")
			if sent, took := repairs.fired(), time.Since(start); sent > 7 || took < 2*time.Minute || took > 3*time.Minute {
				t.Errorf("sent %d repairs in %v, want at most 7 in two to three minutes", sent, took)
			}
			w.wantClouds("tidb: Pending DISCOVERED")
			wantText(t, err, "check that the resource group exists, then try again")
			check(t, w.connectBy(method, w.process(), w.Spec))
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
}

func TestRepairOfADeletedEndpointCreatesItOnceReadsCatchUp(t *testing.T) {
	t.Parallel()
	for _, method := range connectors {
		bubble(t, method, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			w.endpointWithAFailedUpdate()
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 119 * time.Second, Steady: true}))
			check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Status: http.StatusNotFound, Code: "ResourceNotFound", For: 119 * time.Second}))
			_, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
			check(t, err)
			check(t, w.connectBy(method, w.process(), w.Spec))
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
}

func TestRepairThatIsNotFoundAdoptsASuccessor(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.endpointWithAFailedUpdate()
		recreated := w.on(puts).once().respond(func(r *http.Request) (*http.Response, error) {
			w.deleteInAzure(w.Spec.EndpointID)
			w.startCreating(w.Spec)
			return azureNotFound(r)
		})
		check(t, w.connectBy("Connect", w.process(recreated, w.forbid(puts)), w.Spec))
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

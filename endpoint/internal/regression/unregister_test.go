package regression

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// handle returns the testbed's endpoint for the step-by-step methods.
func (w testbed) handle(client *endpoint.Client) *endpoint.Endpoint {
	w.t.Helper()
	service, err := client.Service(w.t.Context(), w.Spec.NodeGroup, nil)
	check(w.t, err)
	ep, err := service.Endpoint(w.t.Context(), w.Spec.EndpointID.String(), nil)
	check(w.t, err)
	return ep
}

// An acceptance is undone at once, while TiDB Cloud's reads lag by 30 seconds. Unregister must not
// report success while the registration remains.
func TestUnregisterAfterAcceptWhileReadsLag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 30 * time.Second, Steady: true}})
		w.createInAzure(w.Spec, w.ServiceID)
		ep := w.handle(w.Client)
		check(t, ep.Accept(t.Context(), nil))
		registration := ep.Snapshot().Connection.ID
		check(t, ep.Unregister(t.Context(), nil))
		if time.Sleep(time.Hour); w.stateOf(registration) == "ACTIVE" {
			t.Error("Unregister succeeded, and the registration is ACTIVE")
		}
	})
}

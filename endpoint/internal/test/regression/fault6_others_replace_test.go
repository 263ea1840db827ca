package regression

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// quickUnregistration lets somebody replace an endpoint in much less than ConfirmAfter.
var quickUnregistration = simulator.Options{RateLimit: -1, Durations: simulator.Durations{ConnectionDeletion: 10 * time.Second}}

// failedLookalike leaves a FAILED endpoint whose successor looks the same in Azure, and returns a spec that may replace it.
func (w testbed) failedLookalike(name, address string) endpoint.Spec {
	w.t.Helper()
	spec := w.Spec
	spec.EndpointID.Name, spec.CustomNetworkInterfaceName, spec.PrivateIPAddress = name, name+"-nic", address
	check(w.t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no"))
	wantCode(w.t, w.connectBy("Connect", w.process(), spec), endpoint.CodeUnusable)
	spec.MaxReplacements = 1
	return spec
}

// replaceByHand re-creates and accepts an endpoint, and returns the ID of its new registration.
func (w testbed) replaceByHand(spec endpoint.Spec) string {
	w.t.Helper()
	for _, c := range w.Simulator.Snapshot().Connections {
		if c.EndpointID == spec.EndpointID.String() {
			_, err := w.TiDB.BeginDeletePrivateEndpointConnection(w.t.Context(), c.ClusterID, c.NodeGroupID, c.ID, nil)
			check(w.t, err)
		}
	}
	w.deleteInAzure(spec.EndpointID)
	service, err := w.process().Service(w.t.Context(), spec.NodeGroup, nil)
	check(w.t, err)
	_, err = service.CreateEndpoint(w.t.Context(), spec, nil)
	check(w.t, err)
	return w.register(spec, spec.PrivateIPAddress)
}

func TestConnectAllSparesAnEndpointReplacedDuringASlowRead(t *testing.T) {
	t.Parallel()
	withTestbed(t, quickUnregistration, func(t *testing.T, w testbed) {
		a, b := w.failedLookalike("a", "10.0.0.10"), w.failedLookalike("b", "10.0.0.11")
		var theirs string
		firstDeletion := w.on(deletes, toAzure)
		client := w.process(firstDeletion, w.on(firstDeletion.hasFired, readsEndpoint(b)).once().before(func() { theirs = w.replaceByHand(b) }))
		for result := range client.ConnectAll(t.Context(), []endpoint.Spec{a, b}, &endpoint.ConnectAllOptions{Concurrency: 1}) {
			check(t, result.Err)
		}
		w.wantClouds("a: Approved ACTIVE; b: Approved ACTIVE")
		w.wantActive(theirs)
	})
}

func TestRetriedReplacementSparesAnEndpointReplacedDuringASlowRead(t *testing.T) {
	t.Parallel()
	withTestbed(t, quickUnregistration, func(t *testing.T, w testbed) {
		spec := w.failedLookalike("a", "10.0.0.10")
		var theirs string
		outage := w.on(deletes, toAzure).once().respond(azureUnavailable)
		slowRead := w.on(outage.hasFired, not(outage.firedWithin(2*time.Minute)), readsEndpoint(spec)).once()
		check(t, w.connectBy("Connect", w.process(outage, slowRead.before(func() { theirs = w.replaceByHand(spec) })), spec))
		w.wantClouds("a: Approved ACTIVE")
		w.wantActive(theirs)
	})
}

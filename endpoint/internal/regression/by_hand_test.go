package regression

import (
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// startCreating sends the creation of a private endpoint as another tool does.
func (w testbed) startCreating(spec endpoint.Spec) {
	w.t.Helper()
	_, err := w.Azure.BeginCreatePrivateEndpoint(w.t.Context(), spec.EndpointID, privatelink.PrivateEndpointParameters{
		Location: "eastus2", SubnetID: spec.SubnetID, Service: w.ServiceID, CustomNetworkInterfaceName: spec.CustomNetworkInterfaceName,
	}, nil)
	check(w.t, err)
}

// register accepts an endpoint as the console does.
func (w testbed) register(spec endpoint.Spec, address string) string {
	w.t.Helper()
	c, err := w.TiDB.CreatePrivateEndpointConnection(w.t.Context(), spec.NodeGroup.Cluster, spec.NodeGroup.ID,
		tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: spec.EndpointID.String(), PrivateIPAddress: address}, nil)
	check(w.t, err)
	return c.PrivateEndpointConnectionID
}

// connectByHand creates and registers the only endpoint, and returns the registration's ID.
func (w testbed) connectByHand(spec endpoint.Spec) string {
	w.t.Helper()
	w.startCreating(spec)
	time.Sleep(30 * time.Second)
	return w.register(spec, w.Simulator.Snapshot().PrivateEndpoints[0].PrivateIPAddress)
}

// moveToAnotherCluster deletes the testbed's endpoint in Azure, connects its name to a new cluster in
// another process, and sets that spec in the fleet. The old registration remains.
func (w testbed) moveToAnotherCluster(fleet *endpoint.Fleet) (endpoint.Spec, endpoint.EndpointSnapshot) {
	w.t.Helper()
	w.deleteInAzure(w.Spec.EndpointID)
	spec, _ := w.another(simulator.Cluster{})
	connected := w.connect(spec)
	check(w.t, fleet.Set(spec))
	return spec, connected
}

// unregister deletes the first registration as the console does, and waits until it is gone.
func (w testbed) unregister() {
	w.t.Helper()
	c := w.Simulator.Snapshot().Connections[0]
	_, err := w.TiDB.BeginDeletePrivateEndpointConnection(w.t.Context(), c.ClusterID, c.NodeGroupID, c.ID, nil)
	check(w.t, err)
	time.Sleep(61 * time.Second)
}

// stateOf returns the state of a registration, or "" if it is gone.
func (w testbed) stateOf(registration string) string {
	for _, c := range w.Simulator.Snapshot().Connections {
		if c.ID == registration {
			return c.State
		}
	}
	return ""
}

package regression

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// leaveRegistration connects the testbed's endpoint and deletes it in Azure. It returns the remaining
// registration, and the spec of another endpoint that will get the same IP address.
func (w testbed) leaveRegistration() (endpoint.Connection, endpoint.Spec) {
	w.t.Helper()
	old := w.connect(w.Spec).Connection
	w.deleteInAzure(w.Spec.EndpointID)
	time.Sleep(time.Hour)
	renamed := w.Spec
	renamed.EndpointID.Name = "renamed"
	return old, renamed
}

// startCreating sends the creation of a private endpoint as another tool does.
func (w testbed) startCreating(spec endpoint.Spec) {
	w.t.Helper()
	_, err := w.Azure.BeginCreatePrivateEndpoint(w.t.Context(), spec.EndpointID, privatelink.PrivateEndpointParameters{
		Location: "eastus2", SubnetID: spec.SubnetID, Service: w.ServiceID, CustomNetworkInterfaceName: spec.CustomNetworkInterfaceName, Tags: spec.Tags,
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

// recreatedAddress is the IP address of the endpoint that recreateAtAnotherAddress creates.
const recreatedAddress = "10.0.0.50"

// recreateAtAnotherAddress connects the testbed's endpoint, and re-creates it in Azure as Terraform does. It
// returns a spec that allows one replacement, the ID of the old registration and the new private endpoint.
func (w testbed) recreateAtAnotherAddress() (spec endpoint.Spec, old string, created privatelink.PrivateEndpoint) {
	w.t.Helper()
	spec, moved := w.Spec, w.Spec
	spec.MaxReplacements, moved.PrivateIPAddress = 1, recreatedAddress
	old = w.connect(spec).Connection.ID
	w.deleteInAzure(spec.EndpointID)
	created = w.createInAzure(moved, w.ServiceID)
	time.Sleep(time.Hour)
	return spec, old, created
}

// connect connects an endpoint in a process of its own.
func (w testbed) connect(spec endpoint.Spec) endpoint.EndpointSnapshot {
	w.t.Helper()
	ep, err := w.process().Connect(w.t.Context(), spec, nil)
	check(w.t, err)
	return ep.Snapshot()
}

// disconnect disconnects an endpoint in a separate process.
func (w testbed) disconnect(spec endpoint.Spec) {
	w.t.Helper()
	check(w.t, w.process().Disconnect(w.t.Context(), spec, nil))
}

// inAnotherNetwork adds a neighbor's virtual network, and returns the testbed's spec with its subnet.
func (w testbed) inAnotherNetwork() endpoint.Spec {
	spec := w.Spec
	spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
	return spec
}

// createInAzure creates the private endpoint of a spec as the portal or Terraform does.
func (w testbed) createInAzure(spec endpoint.Spec, service privatelink.Service) privatelink.PrivateEndpoint {
	w.t.Helper()
	poller, err := w.Azure.BeginCreatePrivateEndpoint(w.t.Context(), spec.EndpointID, privatelink.PrivateEndpointParameters{
		Location: "eastus2", SubnetID: spec.SubnetID, Service: service, PrivateIPAddress: spec.PrivateIPAddress, Tags: spec.Tags,
	}, nil)
	check(w.t, err)
	created, err := poller.PollUntilDone(w.t.Context(), nil)
	check(w.t, err)
	return created
}

// deleteInAzure deletes a private endpoint and leaves its registration.
func (w testbed) deleteInAzure(id privatelink.PrivateEndpointID) {
	w.t.Helper()
	poller, err := w.Azure.BeginDeletePrivateEndpoint(w.t.Context(), id, nil)
	check(w.t, err)
	_, err = poller.PollUntilDone(w.t.Context(), nil)
	check(w.t, err)
}

// azure sends Azure a request, and waits until its operation has ended.
func (w testbed) azure(method, id, body string) {
	w.t.Helper()
	token, err := w.AzureCredential.GetToken(w.t.Context(), policy.TokenRequestOptions{Scopes: []string{"https://management.azure.com/.default"}})
	check(w.t, err)
	r, err := http.NewRequest(method, "https://management.azure.com"+id+"?api-version=2024-05-01", strings.NewReader(body))
	check(w.t, err)
	r.Header.Set("Authorization", "Bearer "+token.Token)
	r.Header.Set("Content-Type", "application/json")
	response, err := w.Simulator.Do(r)
	check(w.t, err)
	check(w.t, response.Body.Close())
	if response.StatusCode >= http.StatusMultipleChoices {
		w.t.Fatal(response.Status)
	}
	time.Sleep(time.Minute)
}

// endpointWithAFailedUpdate creates the testbed's endpoint with a dynamic address. A tag update then fails,
// which leaves it in provisioning state Failed.
func (w testbed) endpointWithAFailedUpdate() privatelink.PrivateEndpoint {
	w.t.Helper()
	created := w.createInAzure(w.Spec, w.ServiceID)
	w.failUpdate()
	time.Sleep(time.Hour)
	return created
}

// failUpdate leaves the testbed's private endpoint in provisioning state Failed.
func (w testbed) failUpdate() {
	w.t.Helper()
	check(w.t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no"))
	poller, err := w.Azure.BeginUpdatePrivateEndpointTags(w.t.Context(), w.Spec.EndpointID, map[string]string{"team": "billing"}, nil)
	check(w.t, err)
	if _, err := poller.PollUntilDone(w.t.Context(), nil); !errors.Is(err, endpoint.ErrFailed) {
		w.t.Fatalf("got %v, want a failed update", err)
	}
}

// aliasOverALeftover leaves a FAILED registration at the testbed's cluster. Another team then uses the
// name for a second cluster, by alias, and registers it. aliasOverALeftover returns a client to which
// both endpoint services have the same name.
func (w testbed) aliasOverALeftover() *endpoint.Client {
	w.t.Helper()
	first := w.alias(w.ServiceID.String())
	second, ids := w.another(simulator.Cluster{})
	alias := w.alias(ids.ServiceID)
	w.failAcceptance()
	w.deleteInAzure(w.Spec.EndpointID)
	time.Sleep(time.Hour)
	w.createInAzure(second, alias)
	time.Sleep(time.Hour)
	created, err := w.Azure.GetPrivateEndpoint(w.t.Context(), second.EndpointID, nil)
	check(w.t, err)
	w.register(second, created.PrivateIPAddress)
	return w.clientSeeing(first.Name, alias.Name)
}

func (w testbed) reject(spec endpoint.Spec) {
	w.t.Helper()
	check(w.t, w.Simulator.RejectConnection(spec.EndpointID.String(), "no"))
}

// inSecondNodeGroup adds a node group, waits until it is ready, and returns the spec for it.
func (w testbed) inSecondNodeGroup(spec endpoint.Spec) endpoint.Spec {
	spec.NodeGroup.ID = w.addNodeGroup()
	time.Sleep(time.Hour)
	return spec
}

// replaceable adds the testbed's endpoint in a state, and returns a spec that may replace it.
func (w testbed) replaceable(state simulator.EndpointState) endpoint.Spec {
	w.t.Helper()
	spec, err := w.AddEndpoint(w.Spec.EndpointID.Name, state)
	check(w.t, err)
	spec.MaxReplacements = 1
	return spec
}

// withdrawn is like replaceable, for a private endpoint whose registration has been deleted.
func (w testbed) withdrawn() endpoint.Spec {
	w.t.Helper()
	spec := w.replaceable(simulator.EndpointStateActive)
	w.unregister()
	return spec
}

// ofTeam returns a spec whose tag shows who has written the private endpoint last.
func ofTeam(team string, spec endpoint.Spec) endpoint.Spec {
	spec.Tags = map[string]string{"team": team}
	return spec
}

// mismatches returns an edit for each property that keeps a spec from describing the testbed's endpoint.
func mismatches() map[string]func(testbed, *endpoint.Spec) {
	return map[string]func(testbed, *endpoint.Spec){
		"subnet": func(w testbed, spec *endpoint.Spec) {
			spec.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		},
		"IP address": func(_ testbed, spec *endpoint.Spec) { spec.PrivateIPAddress = "10.0.0.99" },
		"interface":  func(_ testbed, spec *endpoint.Spec) { spec.CustomNetworkInterfaceName = "ours" },
		"cluster":    func(w testbed, spec *endpoint.Spec) { *spec, _ = w.another(simulator.Cluster{}) },
	}
}

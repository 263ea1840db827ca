package regression

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func withAnotherName(spec endpoint.Spec) endpoint.Spec {
	spec.EndpointID.Name = "renamed"
	return spec
}

// secondSubnet adds a subnet to the testbed's network.
func (w testbed) secondSubnet() privatelink.SubnetID {
	w.t.Helper()
	network, _, _ := strings.Cut(w.Spec.SubnetID.String(), "/subnets/")
	added, err := w.Simulator.AddSubnet(network, "second", "10.9.0.0/24")
	check(w.t, err)
	id, err := privatelink.ParseSubnetID(added)
	check(w.t, err)
	return id
}

// testbed is both clouds with one cluster and one subnet.
type testbed struct {
	*endpointtest.Clouds
	t *testing.T
}

func newTestbed(t *testing.T, options simulator.Options) testbed {
	t.Helper()
	return testbed{fixture.ForTest(t, &endpointtest.Options{Simulator: options}), t}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wire carries requests to the simulated clouds.
type wire = fixture.TransportFunc

// another adds a cluster and returns the testbed's spec for it.
func (w testbed) another(cluster simulator.Cluster) (endpoint.Spec, simulator.ClusterIDs) {
	ids, spec := w.Simulator.AddCluster(cluster), w.Spec
	spec.NodeGroup = endpoint.NodeGroupID{Cluster: ids.ClusterID, ID: ids.NodeGroupID}
	return spec, ids
}

// alias returns the alias of an endpoint service.
func (w testbed) alias(serviceID string) privatelink.Alias {
	w.t.Helper()
	for _, service := range w.Simulator.Snapshot().PrivateLinkServices {
		if strings.EqualFold(service.ID, serviceID) {
			alias, err := privatelink.ParseAlias(service.Alias)
			check(w.t, err)
			return alias
		}
	}
	w.t.Fatal("there is no such service")
	return privatelink.Alias{}
}

func (w testbed) subnet(network simulator.VirtualNetwork) privatelink.SubnetID {
	w.t.Helper()
	id, err := privatelink.ParseSubnetID(w.Simulator.AddVirtualNetwork(network))
	check(w.t, err)
	return id
}

// addNodeGroup starts to add a node group to the testbed's cluster, and returns its ID.
func (w testbed) addNodeGroup() string {
	w.t.Helper()
	key := w.Simulator.Account().APIKey
	signed := http.Client{Transport: &digest.Transport{Username: key.Public, Password: string(key.Private), Transport: w.Simulator}}
	response, err := signed.Post("https://dedicated.tidbapi.com/v1beta1/clusters/"+w.Spec.NodeGroup.Cluster+"/tidbNodeGroups",
		"application/json", strings.NewReader(`{"displayName":"reports","nodeCount":1}`))
	check(w.t, err)
	var group struct{ TidbNodeGroupID string }
	check(w.t, json.NewDecoder(response.Body).Decode(&group))
	check(w.t, response.Body.Close())
	return group.TidbNodeGroupID
}

// several returns n specs like the given one, and their IDs.
func several(spec endpoint.Spec, n int) (specs []endpoint.Spec, ids []privatelink.PrivateEndpointID) {
	for i := range n {
		spec.EndpointID.Name = fmt.Sprintf("pe-%d", i)
		specs, ids = append(specs, spec), append(ids, spec.EndpointID)
	}
	return specs, ids
}

// bubble runs a subtest in virtual time.
func bubble(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) { synctest.Test(t, test) })
}

// addBubble is like bubble, for a table that is sampled with -short or -race.
func addBubble(cases *testsize.Cases, name string, test func(*testing.T)) {
	cases.Add(name, func(t *testing.T) { synctest.Test(t, test) })
}

func laggingBy(lag time.Duration) simulator.Options {
	return simulator.Options{ReadLag: simulator.ReadLag{Azure: lag, TiDBCloud: lag, Steady: true}}
}

// inAnotherOrganization returns a client whose API key cannot see the testbed's cluster.
func (w testbed) inAnotherOrganization() *endpoint.Client {
	other := newTestbed(w.t, simulator.Options{Seed: 2})
	return w.client(other.Simulator.Account().APIKey, w.on(toTiDB).respond(other.Simulator.Do))
}

// inAnotherProject limits the list of all connections to the default project, and returns a spec
// for a cluster of another project.
func (w testbed) inAnotherProject() endpoint.Spec {
	check(w.t, w.Simulator.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{DefaultProjectOnly: true}))
	spec, _ := w.another(simulator.Cluster{ProjectID: w.Simulator.AddProject("other")})
	spec.EndpointID.Name = "other"
	return spec
}

// withTestbed runs a test with a new testbed in virtual time.
func withTestbed(t *testing.T, options simulator.Options, test func(*testing.T, testbed)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { test(t, newTestbed(t, options)) })
}

// process returns the client of another process, which has seen nothing yet. Its requests pass the
// faults in order.
func (w testbed) process(faults ...*fault) *endpoint.Client {
	return w.client(w.Simulator.Account().APIKey, faults...)
}

// client is like process, with another API key.
func (w testbed) client(key simulator.APIKey, faults ...*fault) *endpoint.Client {
	w.t.Helper()
	transport := wire(w.Simulator.Do)
	for _, f := range slices.Backward(faults) {
		transport = f.wrap(transport)
	}
	credential, err := tidbcloud.NewCredential(key.Public, string(key.Private))
	check(w.t, err)
	options := fixture.RequirePauses(w.t.Errorf, azcore.ClientOptions{Transport: transport})
	client, err := endpoint.NewClientWithCredentials(w.AzureCredential, credential, &endpoint.ClientOptions{ClientOptions: options})
	check(w.t, err)
	return client
}

// inBackground starts a call, and returns the channel that receives its error.
func inBackground(call func() error) <-chan error {
	done := make(chan error, 1)
	go func() { done <- call() }()
	return done
}

func (w testbed) startConnect(client *endpoint.Client, spec endpoint.Spec) <-chan error {
	return inBackground(func() error {
		_, err := client.Connect(w.t.Context(), spec, nil)
		return err
	})
}

func (w testbed) startDisconnect(client *endpoint.Client, spec endpoint.Spec) <-chan error {
	return inBackground(func() error { return client.Disconnect(w.t.Context(), spec, nil) })
}

func (w testbed) startCall(ep *endpoint.Endpoint, method string) <-chan error {
	return inBackground(func() error { return w.call(ep, method) })
}

// connectors lists a blocking, a scheduled and a resumed way to connect an endpoint.
var connectors = []string{"Connect", "ConnectAll", "Reconcile"}

// connectBy connects an endpoint in one of the ways of [connectors].
func (w testbed) connectBy(method string, client *endpoint.Client, spec endpoint.Spec) error {
	return fixture.Connectors()[method](w.within(time.Hour), &fixture.Clouds{Client: client, Spec: spec})
}

// within returns a context with a timeout.
func (w testbed) within(timeout time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(w.t.Context(), timeout)
	w.t.Cleanup(cancel)
	return ctx
}

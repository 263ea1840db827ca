package selection_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// situation describes the clouds and the command line. The clouds have cluster 1, which is the default and
// has a second node group, and cluster 2. The account's subscription has the resource groups a, b and network.
// A second subscription has the resource group far.
//
// Texts can contain the placeholders SUB, SUBNET, FAR_SUBNET and OLAP (the second node group). ID_A is the
// resource ID of the endpoint in resource group a.
type situation struct {
	endpoints  []simulator.Endpoint // all named pe
	fault      simulator.Fault
	defaults   locate.Defaults
	flags      locate.Names
	properties locate.Properties
	argument   string // pe by default
}

func working(group string) simulator.Endpoint { return simulator.Endpoint{ResourceGroup: group} }

func atOtherCluster(group string) simulator.Endpoint {
	return simulator.Endpoint{ResourceGroup: group, ClusterID: "2"}
}

func atOtherNodeGroup(group string) simulator.Endpoint {
	return simulator.Endpoint{ResourceGroup: group, NodeGroupID: "OLAP"}
}

func disconnected(group string) simulator.Endpoint {
	return simulator.Endpoint{ResourceGroup: group, ClusterID: "2", State: simulator.EndpointStateDisconnected}
}

// unregistered returns an endpoint that only Azure lists.
func unregistered(group string) simulator.Endpoint {
	return simulator.Endpoint{ResourceGroup: group, State: simulator.EndpointStateCreating}
}

func have(endpoints ...simulator.Endpoint) []simulator.Endpoint { return endpoints }

func denied(path string) simulator.Fault {
	return simulator.Fault{Path: path, Status: 403, Code: "AuthorizationFailed", Times: -1}
}

func unavailable(path string) simulator.Fault {
	return simulator.Fault{Path: path, Status: 503, Times: -1}
}

// fixture is a situation that has been set up.
type fixture struct {
	*testing.T
	situation
	clouds       *endpointtest.Clouds
	session      *session.Session
	placeholders *strings.Replacer
	warnings     []string
}

// run sets up the situation in a subtest.
func (s situation) run(t *testing.T, name string, test func(*fixture)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) { test(newFixture(t, s)) })
	})
}

func newFixture(t *testing.T, s situation) *fixture {
	clouds := endpointtest.ForTest(t, &endpointtest.Options{Cluster: simulator.Cluster{ID: "1"}})
	f := &fixture{T: t, situation: s, clouds: clouds}
	sim := clouds.Simulator
	sim.AddCluster(simulator.Cluster{ID: "2"})
	sim.AddResourceGroup("b", "eastus2")
	result, err := sim.Apply("AddNodeGroup", []byte(`{"clusterId":"1","name":"olap"}`))
	f.check(err)
	var olap simulator.ClusterIDs
	f.check(json.Unmarshal(result, &olap))
	f.placeholders = strings.NewReplacer(
		"FAR_SUBNET", sim.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: sim.AddSubscription("Owner"), ResourceGroup: "far"}),
		"SUBNET", clouds.Spec.SubnetID.String(),
		"SUB", sim.Account().SubscriptionID,
		"OLAP", olap.NodeGroupID,
		"ID_A", sim.AddResourceGroup("a", "eastus2")+"/providers/Microsoft.Network/privateEndpoints/pe",
	)
	f.argument = cmp.Or(f.argument, "pe")
	f.defaults.Cluster = cmp.Or(f.defaults.Cluster, "1")
	for _, text := range []*string{&f.argument, &f.fault.Path, &f.defaults.Subscription, &f.defaults.Subnet, &f.flags.Subscription, &f.flags.NodeGroup, &f.properties.Subnet} {
		*text = f.placeholders.Replace(*text)
	}
	for _, e := range f.endpoints {
		f.add(e)
	}
	_, err = clouds.AddEndpoint("unrelated", simulator.EndpointStateActive)
	f.check(err)
	if f.fault.Status != 0 {
		f.check(sim.InjectFault(f.fault))
	}
	f.session = &session.Session{
		Client: clouds.Client, Azure: clouds.Azure, TiDB: clouds.TiDB, Defaults: f.defaults,
		Warn: func(text string) { f.warnings = append(f.warnings, text) },
	}
	return f
}

func (f *fixture) add(e simulator.Endpoint) {
	f.Helper()
	if e.ResourceGroup == "far" {
		e.SubnetID = "FAR_SUBNET"
	}
	e.Name = "pe"
	e.SubnetID = f.placeholders.Replace(cmp.Or(e.SubnetID, "SUBNET"))
	e.NodeGroupID = f.placeholders.Replace(e.NodeGroupID)
	_, err := f.clouds.Simulator.AddEndpoint(e)
	f.check(err)
}

func (f *fixture) check(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// outcome is the resource group of the selected endpoint, or a part of the error, with a part of each warning.
type outcome struct {
	group    string
	err      string
	warnings []string
}

func selects(group string, warnings ...string) outcome {
	return outcome{group: group, warnings: warnings}
}

func fails(err string, warnings ...string) outcome { return outcome{err: err, warnings: warnings} }

func (f *fixture) want(want outcome, group string, err error) {
	f.Helper()
	switch {
	case want.err != "":
		if !strings.Contains(fmt.Sprint(err), want.err) {
			f.Errorf("got resource group %q, %v; want an error with %q", group, err, want.err)
		}
	case err != nil || group != want.group:
		f.Errorf("got resource group %q, %v; want %q", group, err, want.group)
	}
	if !slices.EqualFunc(f.warnings, want.warnings, strings.Contains) {
		f.Errorf("got the warnings %q, want %q", f.warnings, want.warnings)
	}
}

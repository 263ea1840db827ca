package recipes

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// sharedClouds is [endpointtest.ForTest] with another team's endpoints at the same cluster. They have the names
// that the recipes use. The test fails if it changes one of them.
func sharedClouds(t *testing.T, options *endpointtest.Options) *endpointtest.Clouds {
	t.Helper()
	clouds := endpointtest.ForTest(t, options)
	subnet := clouds.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: "theirs", AddressPrefix: "10.9.0.0/16"})
	for _, e := range []simulator.Endpoint{
		{Name: "orders"},
		{Name: "tidb", State: simulator.EndpointStateDiscovered},
		{Name: "broken", State: simulator.EndpointStateFailed},
		{Name: "gone", State: simulator.EndpointStateGone},
	} {
		e.SubnetID = subnet
		if _, err := clouds.Simulator.AddEndpoint(e); err != nil {
			t.Fatal(err)
		}
	}
	before := inGroup(clouds, "theirs")
	t.Cleanup(func() {
		if after := inGroup(clouds, "theirs"); !reflect.DeepEqual(before, after) {
			t.Errorf("the other team's endpoints have changed from\n%+v to\n%+v", before, after)
		}
	})
	return clouds
}

// inGroup returns the private endpoints and registrations of a resource group.
func inGroup(clouds *endpointtest.Clouds, group string) simulator.Snapshot {
	all := clouds.Simulator.Snapshot()
	outside := func(id string) bool { return !strings.Contains(id, "/resourceGroups/"+group+"/") }
	return simulator.Snapshot{
		PrivateEndpoints: slices.DeleteFunc(all.PrivateEndpoints, func(e simulator.PrivateEndpointSnapshot) bool { return outside(e.ID) }),
		Connections:      slices.DeleteFunc(all.Connections, func(c simulator.ConnectionSnapshot) bool { return outside(c.EndpointID) }),
	}
}

package inventory_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestRead(t *testing.T) {
	t.Parallel()
	deny := func(path string) simulator.Fault {
		return simulator.Fault{Path: path, Status: 403, Code: "AuthorizationFailed"}
	}
	// Each case also reads one missing endpoint, which takes one request.
	for name, test := range map[string]struct {
		groups, each int
		fault        simulator.Fault
		requests     int
		noAddress    bool
		err          error
	}{
		"few endpoints":            {groups: 1, each: 2, requests: 2*2 + 1},
		"few groups":               {groups: 2, each: 10, requests: 2*2 + 1},
		"many groups":              {groups: 25, each: 1, requests: 2 + 1},
		"subscription list denied": {groups: 20, each: 5, fault: deny("/subscriptions/*/providers/**"), requests: 2 + 20*2 + 1},
		"group list denied":        {groups: 1, each: 10, fault: deny("privateEndpoints"), requests: 1 + 10*2 + 1},
		"interface list denied":    {groups: 1, each: 10, fault: deny("networkInterfaces"), requests: 2 + 10 + 1},
		"interface denied":         {groups: 1, each: 2, fault: deny("networkInterfaces/*"), requests: 2*3 + 1, noAddress: true},
		"list fails":               {groups: 1, each: 10, fault: simulator.Fault{Path: "privateEndpoints", Status: 503}, requests: 2 + 10*2 + 1},
		"list throttled":           {groups: 1, each: 10, fault: simulator.Fault{Path: "privateEndpoints", Status: 429}, requests: 1, noAddress: true, err: privatelink.ErrRateLimited},
		"interface list throttled": {groups: 1, each: 10, fault: simulator.Fault{Path: "networkInterfaces", Status: 429}, requests: 2, noAddress: true, err: privatelink.ErrRateLimited},
		"outage":                   {groups: 1, each: 10, fault: simulator.Fault{Cloud: "azure", Status: 503}, requests: 2, noAddress: true, err: privatelink.ErrTemporary},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sim := simulator.ForTest(t, nil)
				ids := addEndpoints(t, sim, test.groups, test.each)
				if f := test.fault; f.Status != 0 {
					f.Kind, f.Times = simulator.FaultKindRefuse, -1
					check(t, sim.InjectFault(f))
				}
				var options privatelink.ClientOptions
				options.Transport, options.Retry.MaxRetries = sim, -1
				azure, err := privatelink.NewClient(sim.Credential(), &options)
				check(t, err)
				missing := ids[0]
				missing.Name = "missing"
				before := len(sim.Journal().Requests())

				results := inventory.Read(t.Context(), azure, append(ids, missing), inventory.WithAddresses)
				for i, id := range ids {
					address := fmt.Sprint("10.0.0.", 4+i%test.each)
					if test.noAddress {
						address = ""
					}
					if r := results[i]; !errors.Is(r.Err, test.err) || r.Err == nil && !r.ID.Equal(id) || r.PrivateIPAddress != address {
						t.Errorf("%s: got %+v, want address %q and error %v", id.Name, r, address, test.err)
					}
				}
				if err := results[len(ids)].Err; errors.Is(err, privatelink.ErrNotFound) != (test.err == nil) {
					t.Errorf("the missing endpoint has the error %v", err)
				}
				if got := len(sim.Journal().Requests()) - before; got != test.requests {
					t.Errorf("sent %d requests, want %d", got, test.requests)
				}
			})
		})
	}
}

func addEndpoints(t *testing.T, sim *simulator.Simulator, groups, each int) (ids []privatelink.PrivateEndpointID) {
	t.Helper()
	sim.AddCluster(simulator.Cluster{})
	for g := range groups {
		subnet := sim.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: fmt.Sprint("Group-", g)})
		for range each {
			text, err := sim.AddEndpoint(simulator.Endpoint{Name: fmt.Sprint("Endpoint-", len(ids)), SubnetID: subnet})
			check(t, err)
			id, err := privatelink.ParsePrivateEndpointID(text)
			check(t, err)
			ids = append(ids, id)
		}
	}
	return ids
}

type cannedBody string

func (b cannedBody) Do(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(string(b)))}, nil
}

func TestProjectsOmitsThoseWithoutDedicatedClusters(t *testing.T) {
	t.Parallel()
	credential, err := tidbcloud.NewCredential("public", "private")
	check(t, err)
	var options tidbcloud.ClientOptions
	options.Transport = cannedBody(`{"projects":[{"id":"1","type":"dedicated"},{"id":"2","type":"tidbx_virtual"},{"id":"3"}]}`)
	tidb, err := tidbcloud.NewClient(credential, &options)
	check(t, err)
	if got, err := inventory.Projects(t.Context(), tidb); err != nil || !slices.Equal(got, []string{"1", "3"}) {
		t.Errorf("got %q, %v; want projects 1 and 3", got, err)
	}
}

func TestDefaultNodeGroupNeedNotBeListedFirst(t *testing.T) {
	t.Parallel()
	var cluster tidbcloud.Cluster
	cluster.TidbNodeSetting.TidbNodeGroups = []tidbcloud.NodeGroup{{TidbNodeGroupID: "1"}, {TidbNodeGroupID: "2", IsDefaultGroup: true}}
	if got := inventory.DefaultNodeGroup(cluster); got != "2" {
		t.Errorf("got node group %q, want 2", got)
	}
}

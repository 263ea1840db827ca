package simulator_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

// scatterResources creates resources that refer to one another, each in a random one of three groups.
func scatterResources(t *testing.T, random *rand.Rand) (w *simtest.World, groups []string) {
	w = simtest.With(t, &simulator.Options{Record: true})
	for _, name := range []string{"a", "b", "c"} {
		groups = append(groups, w.Sim.AddResourceGroup(name, "eastus2"))
	}
	put := func(id, body string, references ...any) string {
		w.Must("PUT", id, fmt.Sprintf(body, references...))
		w.Sim.Advance(time.Minute)
		return id
	}
	anywhere := func(path string) string {
		return groups[random.IntN(len(groups))] + "/providers/Microsoft.Network/" + path
	}

	rules := put(anywhere("networkSecurityGroups/rules"), `{"location":"eastus2"}`)
	routes := put(anywhere("routeTables/routes"), `{"location":"eastus2"}`)
	address := put(anywhere("publicIPAddresses/out"), `{"location":"eastus2","sku":{"name":"Standard"},"properties":{"publicIPAllocationMethod":"Static"}}`)
	gateway := put(anywhere("natGateways/out"), `{"location":"eastus2","sku":{"name":"Standard"},"properties":{"publicIpAddresses":[{"id":%q}]}}`, address)
	network := put(anywhere("virtualNetworks/hub"), `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.1.0.0/16"]}}}`)
	subnet := put(network+"/subnets/main", `{"properties":{"addressPrefix":"10.1.0.0/24","privateLinkServiceNetworkPolicies":"Disabled",
		"networkSecurityGroup":{"id":%q},"routeTable":{"id":%q},"natGateway":{"id":%q}}}`, rules, routes, gateway)
	inSubnet := fmt.Sprintf(`[{"name":"main","properties":{"subnet":{"id":%q}}}]`, subnet)
	balancer := put(anywhere("loadBalancers/front"), `{"location":"eastus2","sku":{"name":"Standard"},"properties":{"frontendIPConfigurations":%s}}`, inSubnet)
	service := put(anywhere("privateLinkServices/api"), `{"location":"eastus2","properties":{"ipConfigurations":%s,
		"loadBalancerFrontendIpConfigurations":[{"id":"%s/frontendIPConfigurations/main"}]}}`, inSubnet, balancer)
	endpoint := put(anywhere("privateEndpoints/api"), "%s", simtest.EndpointBody(subnet, service))
	zone := put(anywhere("privateDnsZones/example.com"), `{"location":"global"}`)
	put(zone+"/virtualNetworkLinks/hub", `{"location":"global","properties":{"virtualNetwork":{"id":%q}}}`, network)
	put(endpoint+"/privateDnsZoneGroups/main", `{"properties":{"privateDnsZoneConfigs":[{"name":"main","properties":{"privateDnsZoneId":%q}}]}}`, zone)
	if random.IntN(2) == 0 {
		put(anywhere("networkInterfaces/vm"), `{"location":"eastus2","properties":{"ipConfigurations":%s}}`, inSubnet)
	}
	return w, groups
}

// resourcesIn returns the IDs of the resources in the groups that exist.
func resourcesIn(w *simtest.World, groups ...string) (ids []string) {
	for _, group := range groups {
		_, list, _ := w.ARM("GET", group+"/resources", "")
		items, _ := list["value"].([]any)
		for _, item := range items {
			ids = append(ids, item.(map[string]any)["id"].(string))
		}
	}
	return ids
}

func reloadedWorld(w *simtest.World) *simtest.World {
	loaded := &simtest.World{T: w.T, Sim: saveAndLoad(w.T, w.Sim)}
	loaded.SignIn()
	return loaded
}

// deleteSingly deletes the resources of the groups one at a time, until no more can be deleted.
func deleteSingly(w *simtest.World, groups []string) {
	for again := true; again; {
		again = false
		for _, id := range resourcesIn(w, groups...) {
			status, _, _ := w.ARM("DELETE", id, "")
			again = again || status < 300
			w.Sim.Advance(time.Minute)
		}
	}
}

func TestDeletingGroupsEqualsDeletingTheirResourcesSingly(t *testing.T) {
	t.Parallel()
	outcomes := map[string]int{}
	for seed := range uint64(45) {
		random := rand.New(rand.NewPCG(seed, 0))
		w, groups := scatterResources(t, random)
		deleted := groups[:1+seed%3]
		singly := reloadedWorld(w)
		deleteSingly(singly, deleted)

		operations := map[string]string{}
		for _, group := range deleted {
			status, _, response := w.ARM("DELETE", group, "")
			if status != 202 {
				t.Fatalf("seed %d: the deletion got status %d, want 202", seed, status)
			}
			operations[group] = strings.TrimPrefix(response.Header.Get("Location"), "https://management.azure.com")
			w.Sim.Advance(time.Duration(random.IntN(10)) * time.Second)
		}
		w.Sim.Advance(time.Duration(random.IntN(25)) * time.Second)

		for _, w := range []*simtest.World{w, reloadedWorld(w)} {
			w.Sim.Advance(time.Minute)
			if diff := cmp.Diff(resourcesIn(singly, groups...), resourcesIn(w, groups...)); diff != "" {
				t.Errorf("seed %d: other resources have survived (-singly +by group):\n%s", seed, diff)
			}
			for group, operation := range operations {
				want := `operation 200 "", group 404`
				if len(resourcesIn(singly, group)) > 0 {
					want = `operation 409 "ResourceGroupDeletionBlocked", group 200`
				}
				status, body, _ := w.ARM("GET", operation, "")
				groupStatus, _, _ := w.ARM("GET", group, "")
				if got := fmt.Sprintf("operation %d %q, group %d", status, simtest.Code(body), groupStatus); got != want {
					t.Errorf("seed %d, %s: got %s, want %s", seed, group, got, want)
				}
				outcomes[want]++
			}
		}
	}
	if len(outcomes) != 2 {
		t.Errorf("the seeds must cover both outcomes, but gave %v", outcomes)
	}
}

func TestJournalShowsWhatABlockedGroupHasLost(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.NoDurations())
	w.PutEndpoint("orders", w.Cluster.ServiceID)
	w.Must("PUT", w.Sim.AddResourceGroup("billing", "eastus2")+"/providers/Microsoft.Network/privateEndpoints/invoices", simtest.EndpointBody(w.Subnet, w.Cluster.ServiceID))
	w.Must("DELETE", strings.TrimSuffix(w.Net, "/providers/Microsoft.Network"), "")
	w.Sim.Snapshot()
	var lost []string
	for _, entry := range w.Sim.Journal() {
		if entry.To == "deleted" && strings.HasPrefix(entry.Resource, w.Net) {
			lost = append(lost, entry.Resource)
		}
	}
	if want := []string{w.Net + "/privateEndpoints/orders"}; !slices.Equal(lost, want) {
		t.Errorf("the journal shows the deletion of %q, want %q", lost, want)
	}
}

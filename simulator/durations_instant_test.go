package simulator_test

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

const (
	regional   = `{"location":"eastus2"}`
	global     = `{"location":"global"}`
	deployPath = "/providers/Microsoft.Resources/deployments/clean"
)

func emptyDeployment(mode string) string {
	return `{"properties":{"mode":"` + mode + `","template":{"resources":[]}}}`
}

func linkTo(subnet string) string {
	network, _, _ := strings.Cut(subnet, "/subnets/")
	return `{"location":"global","properties":{"virtualNetwork":{"id":"` + network + `"}}}`
}

// firstPoll starts an operation in Azure, and returns the result of polling it once.
func firstPoll(w *simtest.World, method, path, body string) string {
	w.T.Helper()
	status, reply, response := w.ARM(method, path, body)
	operation := cmp.Or(response.Header.Get("Azure-AsyncOperation"), response.Header.Get("Location"))
	if operation == "" {
		w.T.Fatalf("%s %s has started no operation: %d %v", method, path, status, reply)
	}
	status, reply, _ = w.ARM("GET", strings.TrimPrefix(operation, "https://management.azure.com"), "")
	state, _ := reply["status"].(string)
	return cmp.Or(state, fmt.Sprint(status))
}

// Each row builds on the rows before it. The clock is manual, and the test never advances it.
func TestNoDurationsCompletesEveryOperationByTheNextRequest(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.NoDurations())
	group := w.Sim.AddResourceGroup("own", "eastus2")
	network := group + "/providers/Microsoft.Network"
	subnet, zone, service := network+"/virtualNetworks/hub/subnets/main", network+"/privateDnsZones/example.com", network+"/privateLinkServices/api"
	inSubnet := `[{"name":"main","properties":{"subnet":{"id":"` + subnet + `"}}}]`
	consumer, orders := w.Net+"/privateEndpoints/api", w.Net+"/privateEndpoints/orders"
	cluster := "clusters/" + w.Cluster.ClusterID
	registrations := cluster + "/tidbNodeGroups/" + w.Cluster.NodeGroupID + "/privateEndpointConnections"

	azure := func(method, path, body string) func() string {
		return func() string { return firstPoll(w, method, path, body) }
	}
	connection := func(method, body string) func() string {
		return func() string {
			first := w.Must("GET", service+"/privateEndpointConnections", "")["value"].([]any)[0]
			return firstPoll(w, method, first.(map[string]any)["id"].(string), body)
		}
	}
	var created string // the path of the TiDB Cloud resource that was created last
	send := func(method, path, body string) (int, map[string]any) {
		return w.TiDBAs(w.Sim.Account().APIKey, method, strings.Replace(path, "CREATED", created, 1), body)
	}
	state := func(path string) string {
		status, body := send("GET", path, "")
		return fmt.Sprint(cmp.Or[any](body["endpointState"], body["state"], status))
	}
	tidb := func(method, path, body string) func() string {
		return func() string {
			status, reply := send(method, path, body)
			if status != http.StatusOK {
				return fmt.Sprint(status, reply)
			}
			resource, _, isAction := strings.Cut(path, ":")
			if method == "POST" && !isAction {
				created = fmt.Sprint(path, "/", cmp.Or(reply["privateEndpointConnectionId"], reply["tidbNodeGroupId"], reply["clusterId"]))
				resource = created
			}
			return state(resource)
		}
	}

	for _, test := range []struct {
		operation, want string
		run             func() string
	}{
		{"create a virtual network", "Succeeded", azure("PUT", network+"/virtualNetworks/hub", `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.1.0.0/16"]}}}`)},
		{"create a subnet", "Succeeded", azure("PUT", subnet, `{"properties":{"addressPrefix":"10.1.0.0/24","privateLinkServiceNetworkPolicies":"Disabled"}}`)},
		{"create a peering", "Succeeded", azure("PUT", network+"/virtualNetworks/hub/virtualNetworkPeerings/main", `{"properties":{"remoteVirtualNetwork":{"id":"`+w.Net+`/virtualNetworks/vnet"}}}`)},
		{"create a security group", "Succeeded", azure("PUT", network+"/networkSecurityGroups/main", regional)},
		{"create an application security group", "Succeeded", azure("PUT", network+"/applicationSecurityGroups/main", regional)},
		{"create an IP group", "Succeeded", azure("PUT", network+"/ipGroups/main", regional)},
		{"create a route table", "Succeeded", azure("PUT", network+"/routeTables/main", regional)},
		{"create a route", "Succeeded", azure("PUT", network+"/routeTables/main/routes/main", `{"properties":{"addressPrefix":"0.0.0.0/0","nextHopType":"None"}}`)},
		{"create a public IP address", "Succeeded", azure("PUT", network+"/publicIPAddresses/main", `{"location":"eastus2","sku":{"name":"Standard"},"properties":{"publicIPAllocationMethod":"Static"}}`)},
		{"create a public IP prefix", "Succeeded", azure("PUT", network+"/publicIPPrefixes/main", `{"location":"eastus2","sku":{"name":"Standard"},"properties":{"prefixLength":30}}`)},
		{"create a NAT gateway", "Succeeded", azure("PUT", network+"/natGateways/main", `{"location":"eastus2","sku":{"name":"Standard"}}`)},
		{"create a load balancer", "Succeeded", azure("PUT", network+"/loadBalancers/main", `{"location":"eastus2","sku":{"name":"Standard"},"properties":{"frontendIPConfigurations":`+inSubnet+`}}`)},
		{"create a service", "Succeeded", azure("PUT", service, `{"location":"eastus2","properties":{"ipConfigurations":`+inSubnet+`,
			"loadBalancerFrontendIpConfigurations":[{"id":"`+network+`/loadBalancers/main/frontendIPConfigurations/main"}]}}`)},
		{"create an endpoint", "Succeeded", azure("PUT", consumer, simtest.EndpointBody(subnet, service))},
		{"update an endpoint", "Succeeded", azure("PUT", consumer, `{"tags":{"team":"web"},`+simtest.EndpointBody(subnet, service)[1:])},
		{"approve a connection", "Succeeded", connection("PUT", `{"properties":{"privateLinkServiceConnectionState":{"status":"Approved"}}}`)},
		{"delete a connection", "Succeeded", connection("DELETE", "")},
		{"create a storage account", "200", azure("PUT", group+"/providers/Microsoft.Storage/storageAccounts/data1", `{"location":"eastus2","kind":"StorageV2","sku":{"name":"Standard_LRS"}}`)},
		{"create a DNS zone", "Succeeded", azure("PUT", zone, global)},
		{"create a zone group", "Succeeded", azure("PUT", consumer+"/privateDnsZoneGroups/main", `{"properties":{"privateDnsZoneConfigs":[{"name":"main","properties":{"privateDnsZoneId":"`+zone+`"}}]}}`)},
		{"create a link", "Succeeded", azure("PUT", zone+"/virtualNetworkLinks/main", linkTo(w.Subnet))},
		{"delete a link", "Succeeded", azure("DELETE", zone+"/virtualNetworkLinks/main", "")},
		{"delete a zone after its link", "Succeeded", azure("DELETE", zone, "")},
		{"preview a deployment", "Succeeded", azure("POST", group+deployPath+"/whatIf", emptyDeployment("Incremental"))},
		{"deploy", "Succeeded", azure("PUT", group+deployPath, emptyDeployment("Incremental"))},
		{"deploy in complete mode, with a network in use", "Failed", azure("PUT", group+deployPath, emptyDeployment("Complete"))},
		{"delete a blocked group", "409", azure("DELETE", group, "")},
		{"delete an endpoint", "Succeeded", azure("DELETE", consumer, "")},
		{"create the zone again", "Succeeded", azure("PUT", zone, global)},
		{"create the link again", "Succeeded", azure("PUT", zone+"/virtualNetworkLinks/main", linkTo(w.Subnet))},
		{"deploy in complete mode, with a linked zone", "Succeeded", azure("PUT", group+deployPath, emptyDeployment("Complete"))},
		{"delete a deployment", "204", azure("DELETE", group+deployPath, "")},
		{"delete a group", "200", azure("DELETE", group, "")},

		{"discover an endpoint", "DISCOVERED", func() string {
			w.PutEndpoint("orders", w.Cluster.ServiceID)
			return string(w.Sim.Snapshot().Connections[0].State)
		}},
		{"accept an endpoint", "ACTIVE", tidb("POST", registrations, `{"endpointId":"`+orders+`","privateIpAddress":"10.0.0.4"}`)},
		{"delete a registration", "404", tidb("DELETE", "CREATED", "")},
		{"create a node group", "ACTIVE", tidb("POST", cluster+"/tidbNodeGroups", `{"displayName":"reports","nodeCount":1}`)},
		{"create an endpoint service", "ACTIVE", func() string { return state("CREATED/privateLinkService") }},
		{"scale a node group", "ACTIVE", tidb("PATCH", "CREATED", `{"nodeCount":3}`)},
		{"delete a node group", "404", tidb("DELETE", "CREATED", "")},
		{"scale a cluster", "ACTIVE", tidb("PATCH", cluster, `{"tikvNodeSetting":{"nodeCount":6}}`)},
		{"pause a cluster", "PAUSED", tidb("POST", cluster+":pauseCluster", "")},
		{"resume a cluster", "ACTIVE", tidb("POST", cluster+":resumeCluster", "")},
		{"create a cluster", "ACTIVE", tidb("POST", "clusters", `{"displayName":"second","regionId":"azure-eastus2",
			"tidbNodeSetting":{"nodeSpecKey":"8C16G","tidbNodeGroups":[{"nodeCount":1}]},"tikvNodeSetting":{"nodeCount":3,"nodeSpecKey":"8C32G","storageSizeGi":200}}`)},
		{"delete a cluster", "404", tidb("DELETE", "CREATED", "")},
	} {
		if got := test.run(); got != test.want {
			t.Errorf("%s: the next request shows %s, want %s", test.operation, got, test.want)
		}
	}
}

func TestCompleteModeKeepsItsTries(t *testing.T) {
	t.Parallel()
	lingering := simulator.NoDurations()
	lingering.LinkLingering = 30 * time.Second
	for name, test := range map[string]struct {
		durations simulator.Durations
		finish    func(*simtest.World)
	}{
		"a link lingers": {lingering, func(w *simtest.World) { w.Sim.Advance(2 * time.Minute) }},
		"the durations become instant": {simulator.Durations{}, func(w *simtest.World) {
			_, err := w.Sim.Apply("SetInstant", []byte(`{"instant":true}`))
			succeed(w.T, err)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w := simtest.New(t, test.durations)
			group := w.Sim.AddResourceGroup("dns", "eastus2")
			zone := group + "/providers/Microsoft.Network/privateDnsZones/example.com"
			w.Must("PUT", zone, global)
			w.Sim.Advance(time.Minute)
			w.Must("PUT", zone+"/virtualNetworkLinks/main", linkTo(w.Subnet))
			w.Sim.Advance(time.Minute)
			succeed(t, w.Sim.FailNextOperation(zone+"/virtualNetworkLinks/main", "once"))
			w.Must("PUT", group+deployPath, emptyDeployment("Complete"))
			w.Sim.Advance(20 * time.Second)
			before := deploymentState(w, group)
			test.finish(w)
			if after := deploymentState(w, group); before != "Running" || after != "Succeeded" {
				t.Errorf("the deployment was %s and then %s, want Running and then Succeeded", before, after)
			}
		})
	}
}

func deploymentState(w *simtest.World, group string) any {
	return w.Must("GET", group+deployPath, "")["properties"].(map[string]any)["provisioningState"]
}

func TestRetryAfterFollowsTheWork(t *testing.T) {
	t.Parallel()
	instant := func(lag simulator.ReadLag) simulator.Options {
		return simulator.Options{Clock: simulator.Speed(1), Durations: simulator.NoDurations(), ReadLag: lag}
	}
	for name, test := range map[string]struct {
		options simulator.Options
		want    string
	}{
		"instant":           {instant(simulator.ReadLag{}), "1"},
		"TiDB Cloud lags":   {instant(simulator.ReadLag{TiDBCloud: time.Second}), "1"},
		"Azure lags":        {instant(simulator.ReadLag{Azure: time.Second}), "30"},
		"operations lag":    {instant(simulator.ReadLag{Operations: time.Second}), "30"},
		"8 seconds of work": {simulator.Options{Clock: simulator.Speed(1)}, "8"},
		"triple speed":      {simulator.Options{Clock: simulator.Speed(3)}, "3"},
		"long work":         {simulator.Options{Clock: simulator.Speed(1), Durations: simulator.Durations{VirtualNetwork: time.Hour}}, "30"},
		"default clock":     {simulator.Options{Durations: simulator.NoDurations()}, "30"},
		"manual clock":      {simulator.Options{Clock: simulator.Manual(), Durations: simulator.NoDurations()}, "30"},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := &simtest.World{T: t, Sim: simulator.New(&test.options)}
			w.SignIn()
			zone := w.Sim.AddResourceGroup("dns", "eastus2") + "/providers/Microsoft.Network/privateDnsZones/example.com"
			succeed(t, w.Sim.InjectFault(simulator.Fault{Method: "PUT", Status: http.StatusTooManyRequests, RetryAfter: 17 * time.Second}))
			for _, want := range []string{"17", test.want} {
				if status, _, response := w.ARM("PUT", zone, global); response.Header.Get("Retry-After") != want {
					t.Errorf("%s: status %d has the Retry-After %q, want %s", name, status, response.Header.Get("Retry-After"), want)
				}
			}
		})
	}
}

package simulator_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// azureUser sends requests below the providers of the resource group "network".
type azureUser struct {
	deployer
	providers string
}

func newAzureUser(t *testing.T) azureUser {
	t.Helper()
	d := newDeployer(t)
	providers, _, _ := strings.Cut(d.subnet, "Microsoft.Network/")
	return azureUser{d, providers}
}

// send sends a request and checks that its response has the status and the text. In the path and the
// body, $NET stands for the ID of Microsoft.Network in the resource group.
func (u azureUser) send(method, path, body string, status int, text string) {
	u.t.Helper()
	switch {
	case strings.Contains(path, "?"):
	case strings.Contains(path, "/privateDnsZones/"):
		path += "?api-version=2024-06-01"
	default:
		path += "?api-version=2024-05-01"
	}
	expand := strings.NewReplacer("$NET", u.providers+"Microsoft.Network").Replace
	if got, response := newCaller(u.t, u.sim).call(method, expand(path), expand(body)); got != status || !strings.Contains(response, text) {
		u.t.Fatalf("%s %s: got %d %s, want %d with %q", method, path, got, response, status, text)
	}
}

// create creates a resource and waits for it.
func (u azureUser) create(path, body string) {
	u.t.Helper()
	status := http.StatusCreated
	if strings.Contains(path, "/privateDnsZones/") {
		status = http.StatusAccepted
	}
	u.send(http.MethodPut, path, body, status, "")
	u.sim.Advance(time.Hour)
}

// limitTo gives the user a role with only these actions.
func (u azureUser) limitTo(name string, actions ...string) {
	u.t.Helper()
	if err := u.sim.DefineAzureRole(simulator.AzureRole(name), actions, nil); err != nil {
		u.t.Fatal(err)
	}
	if err := u.sim.AssignRole(u.sim.Account().SubscriptionID, simulator.AzureRole(name)); err != nil {
		u.t.Fatal(err)
	}
}

func TestSubnetWritesTakeTurns(t *testing.T) {
	t.Parallel()
	const subnets = "$NET/virtualNetworks/vnet/subnets/"
	prefix := func(n string) string { return `{"properties":{"addressPrefix":"10.9.` + n + `.0/24"}}` }
	u := newAzureUser(t)
	u.send("PUT", "$NET/virtualNetworks/vnet", `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/8"]}}}`, 200, "")
	u.sim.Advance(time.Hour)
	u.create(subnets+"a", prefix("1"))
	u.create(subnets+"b", prefix("2"))
	u.send("PUT", subnets+"a", prefix("3"), 200, "Updating")
	u.send("PUT", subnets+"b", prefix("4"), 409, "AnotherOperationInProgress")
	u.send("PUT", subnets+"c", prefix("5"), 409, "AnotherOperationInProgress")
	u.send("PUT", subnets+"b", prefix("2"), 200, "Succeeded")
	u.sim.Advance(time.Hour)
	u.send("DELETE", subnets+"a", "", 202, "")
	u.send("PUT", subnets+"c", prefix("5"), 201, "")
}

func TestLinkedResourcesNeedTheirJoinAction(t *testing.T) {
	t.Parallel()
	const regional = `{"location":"eastus2"}`
	subnet := func(field, id string) string {
		return `{"properties":{"addressPrefix":"10.9.1.0/24","` + field + `":{"id":"$NET/` + id + `"}}}`
	}
	const spoke, zone = "virtualNetworks/spoke", "privateDnsZones/a.example"
	for _, test := range []struct{ linked, linkedBody, path, body string }{
		{"networkSecurityGroups/g", regional, spoke + "/subnets/a", subnet("networkSecurityGroup", "networkSecurityGroups/g")},
		{"routeTables/r", regional, spoke + "/subnets/a", subnet("routeTable", "routeTables/r")},
		{"natGateways/n", `{"location":"eastus2","sku":{"name":"Standard"}}`, spoke + "/subnets/a", subnet("natGateway", "natGateways/n")},
		{spoke, "", zone + "/virtualNetworkLinks/l", `{"location":"global","properties":{"registrationEnabled":false,"virtualNetwork":{"id":"$NET/` + spoke + `"}}}`},
		{zone, "", "privateEndpoints/orders/privateDnsZoneGroups/g", `{"properties":{"privateDnsZoneConfigs":[{"name":"z","properties":{"privateDnsZoneId":"$NET/` + zone + `"}}]}}`},
	} {
		typ, _, _ := strings.Cut(test.linked, "/")
		t.Run(typ, func(t *testing.T) {
			t.Parallel()
			u := newAzureUser(t)
			u.create("$NET/"+spoke, `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.9.0.0/16"]}}}`)
			u.create("$NET/"+zone, `{"location":"global"}`)
			u.create("$NET/privateEndpoints/orders", u.endpoint("orders", ""))
			if test.linkedBody != "" {
				u.create("$NET/"+test.linked, test.linkedBody)
			}
			action := "Microsoft.Network/" + typ + "/join/action"
			u.limitTo("Writer", "*/write")
			u.send("PUT", "$NET/"+test.path, test.body, 403, "'"+action+"' on the linked scope")
			u.limitTo("Joiner", "*/write", action)
			u.create("$NET/"+test.path, test.body)
		})
	}
}

func TestDisconnectedEndpointMustBeDeleted(t *testing.T) {
	t.Parallel()
	const path = "$NET/privateEndpoints/orders"
	u := newAzureUser(t)
	u.create(path, u.endpoint("orders", ""))
	if err := u.sim.DisconnectConnection(u.providers + "Microsoft.Network/privateEndpoints/orders"); err != nil {
		t.Fatal(err)
	}
	u.send("PUT", path, u.endpoint("orders", ""), 400, "PrivateEndpointCannotBeUpdatedInDisconnectedState")
	u.send("DELETE", path, "", 202, "")
	u.sim.Advance(time.Hour)
	u.create(path, u.endpoint("orders", ""))
}

func TestOldVersionKeepsADelegation(t *testing.T) {
	t.Parallel()
	const path, old = "$NET/virtualNetworks/apps", "?api-version=2017-10-01"
	network := func(more string) string {
		return `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.9.0.0/16"]},"subnets":[{"name":"web","properties":{"addressPrefix":"10.9.1.0/24"` + more + `}}]}}`
	}
	u := newAzureUser(t)
	u.create(path, network(`,"delegations":[{"name":"web","properties":{"serviceName":"Microsoft.Web/serverFarms"}}]`))
	u.send("PUT", path+old, network(""), 400, "only API version 2018-04-01 or later")
	u.send("PUT", path+"/subnets/web"+old, `{"properties":{"addressPrefix":"10.9.1.0/24"}}`, 400, "only API version 2018-04-01 or later")
	u.send("PUT", path+"?api-version=2018-04-01", network(""), 200, `"delegations":[]`)
	u.sim.Advance(time.Hour)
	u.send("PUT", path+old, network(""), 200, "")
}

func TestServiceDeletionChangesTheETagOfItsBalancer(t *testing.T) {
	t.Parallel()
	const balancer, subnet = "$NET/loadBalancers/front", `{"subnet":{"id":"$NET/virtualNetworks/provider/subnets/a"}}`
	u := newAzureUser(t)
	u.create("$NET/virtualNetworks/provider", `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.9.0.0/16"]},
		"subnets":[{"name":"a","properties":{"addressPrefix":"10.9.1.0/24","privateLinkServiceNetworkPolicies":"Disabled"}}]}}`)
	u.create(balancer, `{"location":"eastus2","sku":{"name":"Standard"},"properties":{"frontendIPConfigurations":[{"name":"f","properties":`+subnet+`}]}}`)
	u.create("$NET/privateLinkServices/shop", `{"location":"eastus2","properties":{"ipConfigurations":[{"name":"i","properties":`+subnet+`}],
		"loadBalancerFrontendIpConfigurations":[{"id":"`+balancer+`/frontendIPConfigurations/f"}]}}`)
	etag := func() string {
		_, text := newCaller(t, u.sim).call("GET", u.providers+"Microsoft.Network/loadBalancers/front?api-version=2024-05-01", "")
		_, text, _ = strings.Cut(text, `"etag":`)
		text, _, _ = strings.Cut(text, ",")
		return text
	}
	before := etag()
	u.send("DELETE", "$NET/privateLinkServices/shop", "", 202, "")
	if u.sim.Advance(time.Hour); etag() == before {
		t.Errorf("the ETag is still %s", before)
	}
}

func TestReferenceNeedsPermissionToRead(t *testing.T) {
	t.Parallel()
	u := newAzureUser(t)
	u.create("$NET/routeTables/a", `{"location":"eastus2"}`)
	for role, want := range map[string]string{"routeTables/write": `"code":"AuthorizationFailed"`, "routeTables/read": `"value":"Succeeded"`} {
		u.limitTo(role, "Microsoft.Resources/*", "Microsoft.Network/"+role)
		u.begin("", `"resources":[],"outputs":{"o":{"type":"string","value":"[reference(resourceId('Microsoft.Network/routeTables', 'a'), '2024-05-01').provisioningState]"}}`)
		u.sim.Advance(time.Hour)
		u.send("GET", u.providers+"Microsoft.Resources/deployments/main?api-version=2025-04-01", "", 200, want)
	}
	u.limitTo("Writer", "Microsoft.Resources/*", "*/write")
	u.begin("", `"languageVersion":"2.0","resources":{"a":`+networkResource("routeTables", "a", `"existing":true`)+`,"b":`+networkResource("routeTables", "b", `"dependsOn":["a"]`)+`}`)
	u.sim.Advance(time.Hour)
	u.send("GET", u.providers+"Microsoft.Resources/deployments/main?api-version=2025-04-01", "", 200, `"code":"AuthorizationFailed"`)
}

func TestTemplateReadsAnExtensionResourceLikeAGet(t *testing.T) {
	t.Parallel()
	const lock = `"languageVersion":"2.0","resources":{"k":{"type":"Microsoft.Authorization/locks","apiVersion":"2020-05-01","name":"k",
		"scope":"Microsoft.Network/networkSecurityGroups/g","existing":true}`
	const path = "$NET/networkSecurityGroups/g/providers/Microsoft.Authorization/locks/k?api-version=2020-05-01"
	for name, template := range map[string]string{
		"reference": lock + `},"outputs":{"o":{"type":"string","value":"[reference('k').level]"}}`,
		"dependsOn": lock + `,"t":` + networkResource("routeTables", "t", `"dependsOn":["k"]`) + `}`,
	} {
		for _, test := range []struct {
			action string
			status int
			want   string
		}{
			{"Microsoft.Authorization/locks/read", 200, `"provisioningState":"Succeeded"`},
			{"Microsoft.Network/*", 403, "action 'Microsoft.Authorization/locks/read'"},
		} {
			t.Run(name+" with "+test.action, func(t *testing.T) {
				t.Parallel()
				u := newAzureUser(t)
				u.create("$NET/networkSecurityGroups/g", `{"location":"eastus2"}`)
				u.create(path, `{"properties":{"level":"CanNotDelete"}}`)
				u.limitTo("Deployer", "Microsoft.Resources/*", "Microsoft.Network/routeTables/write", test.action)
				u.send("GET", path, "", test.status, "")
				u.begin("", template)
				u.sim.Advance(time.Hour)
				u.send("GET", u.providers+"Microsoft.Resources/deployments/main?api-version=2025-04-01", "", 200, test.want)
			})
		}
	}
}

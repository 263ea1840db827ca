package network

import (
	"slices"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

// putService writes a private link service. Each configuration is a name, optionally followed by
// "=" and a static address, or by "*" if it is primary.
func putService(status int, configs ...string) armtest.Step {
	var list []string
	for _, config := range configs {
		properties := `"subnet":{"id":"$NET/virtualNetworks/v/subnets/n"}`
		name, primary := strings.CutSuffix(config, "*")
		if primary {
			properties += `,"primary":true`
		}
		name, address, static := strings.Cut(name, "=")
		if static {
			properties += `,"privateIPAllocationMethod":"Static","privateIPAddress":"` + address + `"`
		}
		list = append(list, `{"name":"`+name+`","properties":{`+properties+`}}`)
	}
	return armtest.Step{Do: "PUT privateLinkServices/p", Status: status, Body: `{"location":"eastus2","properties":{` +
		`"loadBalancerFrontendIpConfigurations":[{"id":"$NET/loadBalancers/lb/frontendIPConfigurations/f"}],"ipConfigurations":[` + strings.Join(list, ",") + `]}}`}
}

// withService returns steps that run after a service with the configuration "one" exists.
func withService(steps ...armtest.Step) []armtest.Step {
	return slices.Concat(internal, []armtest.Step{
		{Do: "PUT virtualNetworks/v/subnets/n", Status: 201, Body: `{"properties":{"addressPrefix":"10.0.1.0/24","privateLinkServiceNetworkPolicies":"Disabled"}}`},
		putService(201, "one"),
	}, steps)
}

func TestUpdateServiceConfigurations(t *testing.T) {
	t.Parallel()
	available := func(address, want string) armtest.Step {
		return armtest.Step{Do: "GET virtualNetworks/v/checkIPAddressAvailability?ipAddress=" + address, Status: 200, Shows: map[string]string{"available": want}}
	}
	armtest.RunAll(t, func(*testing.T) *armtest.World { return newWorld() }, map[string][]armtest.Step{
		"add and remove": withService(
			putService(200, "two", "one*"),
			armtest.Step{Do: "GET privateLinkServices/p", Status: 200, Shows: map[string]string{
				"properties.ipConfigurations.0.properties.primary": `false`, "properties.ipConfigurations.1.properties.primary": `true`,
			}},
			putService(200, "two"), available("10.0.1.4", `true`), available("10.0.1.5", `false`)),
		"static address of another configuration": withService(putService(200, "one", "two=10.0.1.4"), putService(200, "one"), available("10.0.1.4", `true`), available("10.0.1.5", `false`)),
		"invalid": withService(
			putService(400, "one", "ONE"), putService(400, "one*", "two*"), putService(400, "one", "two=10.9.9.9"),
			putService(400, strings.Fields("a b c d e f g h i")...), available("10.0.1.4", `false`), available("10.0.1.5", `true`)),
	})
}

func TestUpdateRequestMessage(t *testing.T) {
	t.Parallel()
	put := func(status int, properties string) armtest.Step {
		return armtest.Step{Do: "PUT privateEndpoints/e", Status: status, Body: `{"location":"eastus2","properties":{"subnet":{"id":"$NET/virtualNetworks/v/subnets/s"},` +
			`"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":"$NET/privateLinkServices/p",` + properties + `}}]}}`}
	}
	newWorld().Run(t, withService(
		put(201, `"requestMessage":"old"`), put(200, `"requestMessage":"new"`), put(400, `"requestMessage":"rejected","groupIds":["other"]`),
		armtest.Step{Do: "GET privateEndpoints/e", Status: 200, Has: `"requestMessage":"new" & "status":"Pending"`},
		armtest.Step{Do: "GET privateLinkServices/p", Status: 200, Has: `"description":"new"`},
	))
}

// TestLooselyWrittenBodies sends values of another type and names in another case. Responses must
// have the described form, or SDKs cannot decode them.
func TestLooselyWrittenBodies(t *testing.T) {
	t.Parallel()
	newWorld().Run(t, slices.Concat(internal, []armtest.Step{
		{Do: "PUT loadBalancers/lb/inboundNatRules/r", Status: 201,
			Body: `{"properties":{"FrontendPort":"80","backendport":"080","enableFloatingIP":"TRUE","enableTcpReset":0,"frontendIPConfiguration":{"ID":"$NET/loadBalancers/lb/frontendIPConfigurations/f"}}}`,
			Has:  `"frontendPort":80 & "backendPort":80 & "enableFloatingIP":true & "enableTcpReset":false & "frontendIPConfiguration":{"id":"$NET`, Lacks: "FrontendPort"},
		{Do: "PUT networkSecurityGroups/g", Status: 201, Body: `{"location":"eastus2","properties":{"securityRules":[{"name":"r","properties":{"priority":"210","direction":"Outbound","access":"Allow",` +
			`"protocol":"Tcp","sourceAddressPrefix":"*","sourcePortRange":"*","destinationAddressPrefix":"*","destinationPortRange":4000}}]}}`, Has: `"priority":210 & "destinationPortRange":"4000"`},
		{Do: "PUT publicIPAddresses/ip", Status: 400, Body: `{"location":"eastus2","properties":{"idleTimeoutInMinutes":"NaN"}}`},
		{Do: "PUT /subscriptions/$S/resourceGroups/g", Status: 201, Body: `{"location":"eastus2","tags":{"n":1,"b":true}}`, Shows: map[string]string{"tags": `{"b":"true","n":"1"}`}},
	}))
}

func TestInterfaceGetsTagsOnlyAtCreation(t *testing.T) {
	t.Parallel()
	put := func(status int, tags string) armtest.Step {
		return armtest.Step{Do: "PUT privateEndpoints/e", Status: status, Body: `{"location":"eastus2","tags":` + tags + `,"properties":{` +
			`"customNetworkInterfaceName":"nic","subnet":{"id":"$NET/virtualNetworks/v/subnets/s"},` +
			`"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":"$NET/privateLinkServices/p"}}]}}`}
	}
	tagged := func(resource, tags string) armtest.Step {
		return armtest.Step{Do: "GET " + resource, Status: 200, Shows: map[string]string{"tags": tags}}
	}
	const first, second = `{"team":"web"}`, `{"env":"test","team":"data"}`
	armtest.RunAll(t, func(*testing.T) *armtest.World { return newWorld() }, map[string][]armtest.Step{
		"changed": withService(
			put(201, first), tagged("networkInterfaces/nic", first),
			put(200, second), tagged("privateEndpoints/e", second), tagged("networkInterfaces/nic", first)),
		"added": withService(put(201, `{}`), put(200, first), armtest.Step{Do: "GET networkInterfaces/nic", Status: 200, Lacks: `"tags"`}),
	})
}

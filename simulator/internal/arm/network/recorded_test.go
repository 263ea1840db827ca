package network

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

// TestExtendedLocation checks that replies show the edge zone that a request names, and that
// subnets there have no outbound access by default.
func TestExtendedLocation(t *testing.T) {
	t.Parallel()
	const zone, shown = `"location":"eastus2","extendedLocation":{"type":"EdgeZone","name":"z"}`, `{"name":"z","type":"EdgeZone"}`
	const subnet = `{"properties":{"addressPrefix":"10.0.0.0/24"}}`
	newWorld().Run(t, []armtest.Step{
		{Do: "PUT virtualNetworks/v", Status: 201, Body: `{` + zone + `,"properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16"]}}}`, Shows: map[string]string{"extendedLocation": shown}},
		{Do: "PUT virtualNetworks/v/subnets/s?2022-01-01", Status: 201, Body: subnet, Shows: map[string]string{"properties.defaultOutboundAccess": "false"}, Hides: []string{"extendedLocation"}},
		{Do: "PUT virtualNetworks/v/subnets/s", Status: 200, Body: `{"properties":{"addressPrefix":"10.0.0.0/24","defaultOutboundAccess":false}}`, Shows: map[string]string{"properties.provisioningState": `"Succeeded"`}},
		{Do: "PUT networkInterfaces/n", Status: 201, Body: `{` + zone + `,"properties":{"ipConfigurations":[{"name":"c","properties":{"subnet":{"id":"$NET/virtualNetworks/v/subnets/s"}}}]}}`},
		{Do: "PATCH networkInterfaces/n", Status: 200, Body: `{"tags":{"a":"b"}}`},
		{Do: "GET networkInterfaces/n", Status: 200, Shows: map[string]string{"extendedLocation": shown}},
		{Do: "PUT natGateways/g", Status: 201, Body: `{` + zone + `}`, Hides: []string{"extendedLocation"}}, // not described
		putNetwork("w", "10.1.0.0/16"),
		{Do: "PUT virtualNetworks/w/subnets/s?2022-01-01", Status: 201, Body: `{"properties":{"addressPrefix":"10.1.0.0/24"}}`, Hides: []string{"properties.defaultOutboundAccess"}},
		{Do: "GET virtualNetworks/w", Status: 200, Hides: []string{"extendedLocation"}},
	})
}

// TestDeletionWait checks the Retry-After of deletions: that of a write for rules and routes.
func TestDeletionWait(t *testing.T) {
	t.Parallel()
	newWorld().Run(t, []armtest.Step{
		{Do: "PUT routeTables/r", Body: `{"location":"eastus2"}`, Status: 201, Has: "Retry-After: 2\n"},
		{Do: "DELETE routeTables/r", Status: 202, Has: "Retry-After: 2\n"},
		{Do: "PUT networkSecurityGroups/g", Body: `{"location":"eastus2"}`, Status: 201, Has: "Retry-After: 1\n"},
		{Do: "DELETE networkSecurityGroups/g", Status: 202, Has: "Retry-After: 1\n"},
		{Do: "PUT applicationSecurityGroups/a", Body: `{"location":"eastus2"}`, Status: 201, Has: "Retry-After: 1\n"},
		{Do: "DELETE applicationSecurityGroups/a", Status: 202, Has: "Retry-After: 1\n"},
	})
}

// TestInterfaceDeletion checks that the deletion of a network interface replies 202 only with a
// Standard public IP address, and what the result of its operation replies.
func TestInterfaceDeletion(t *testing.T) {
	t.Parallel()
	for sku, want := range map[string]int{"": 200, "Basic": 200, "Standard": 202} {
		w, public := newWorld(), ""
		if sku != "" {
			public = `"publicIPAddress":{"id":"$NET/publicIPAddresses/p"},`
			w.Run(t, []armtest.Step{{Do: "PUT publicIPAddresses/p", Status: 201, Body: `{"location":"eastus2","sku":{"name":"` + sku + `"},"properties":{"publicIPAllocationMethod":"Static"}}`}})
		}
		w.Run(t, []armtest.Step{
			putNetwork("v", "10.0.0.0/16"),
			{Do: "PUT virtualNetworks/v/subnets/s", Status: 201, Body: `{"properties":{"addressPrefix":"10.0.0.0/24"}}`},
			{Do: "PUT networkInterfaces/n", Status: 201, Body: `{"location":"eastus2","properties":{"ipConfigurations":[{"name":"c","properties":{` + public + `"subnet":{"id":"$NET/virtualNetworks/v/subnets/s"}}}]}}`},
			{Do: "DELETE networkInterfaces/n?2020-11-01", Status: want},
		})
		result := map[int]int{200: 200, 202: 204}[want]
		for _, op := range w.State.Operations {
			if op.Deletes {
				w.Run(t, []armtest.Step{{Do: "GET /subscriptions/$S/providers/Microsoft.Network/locations/eastus2/operationResults/" + op.ID, Status: result}})
			}
		}
	}
}

// TestEndpointVersions shows a private endpoint and its connection in several api-versions.
func TestEndpointVersions(t *testing.T) {
	t.Parallel()
	const subnet, pe, pls = "virtualNetworks/v/subnets/n", "privateEndpoints/e", "privateLinkServices/p"
	const location = "properties.privateEndpointConnections.0.properties.privateEndpointLocation"
	newWorld().Run(t, append(internal, []armtest.Step{
		{Do: "PUT " + subnet, Status: 201, Body: `{"properties":{"addressPrefix":"10.0.1.0/24","privateLinkServiceNetworkPolicies":"Disabled"}}`},
		{Do: "PUT " + pls, Status: 201, Body: `{"location":"eastus2","properties":{"destinationIPAddress":"10.0.0.1","loadBalancerFrontendIpConfigurations":[{"id":"$NET/loadBalancers/lb/frontendIPConfigurations/f"}],"ipConfigurations":[{"name":"c","properties":{"subnet":{"id":"$NET/` + subnet + `"}}}]}}`,
			Shows: map[string]string{"properties.destinationIPAddress": `"10.0.0.1"`}},
		{Do: "PUT " + pe, Status: 201, Body: `{"location":"eastus2","properties":{"subnet":{"id":"$NET/` + subnet + `"},"privateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":"$NET/` + pls + `"}}]}}`},
		{Wait: armtest.AtOnce, Do: "GET " + subnet, Status: 200, Hides: []string{"properties.purpose"}},
		{Do: "GET " + subnet, Status: 200, Shows: map[string]string{"properties.purpose": `"PrivateEndpoints"`}},
		{Do: "GET " + pe + "?2021-02-01", Status: 200, Hides: []string{"properties.ipConfigurations", "properties.customNetworkInterfaceName"}},
		{Do: "GET " + pe + "?2021-03-01", Status: 200, Shows: map[string]string{"properties.ipConfigurations": "[]"}, Hides: []string{"properties.customNetworkInterfaceName"}},
		{Do: "GET " + pe + "?2021-05-01", Status: 200, Shows: map[string]string{"properties.customNetworkInterfaceName": `""`}},
		{Do: "GET " + pls + "?2022-01-01", Status: 200, Hides: []string{location}},
		{Do: "GET " + pls + "?2024-03-01", Status: 200, Shows: map[string]string{location: `"eastus2"`}},
	}...))
}

// TestPartOfDeleted checks that a subnet cannot be deleted while its network is.
func TestPartOfDeleted(t *testing.T) {
	t.Parallel()
	newWorld().Run(t, []armtest.Step{
		putNetwork("v", "10.0.0.0/16"),
		{Do: "PUT virtualNetworks/v/subnets/s", Status: 201, Body: `{"properties":{"addressPrefix":"10.0.0.0/24"}}`},
		{Do: "DELETE virtualNetworks/v", Status: 202},
		{Wait: armtest.AtOnce, Do: "DELETE virtualNetworks/v/subnets/s", Status: 400, Code: "ReferencedResourceNotProvisioned", Shows: map[string]string{
			"error.message": `"Cannot proceed with operation because resource $NET/virtualNetworks/v used by resource $NET/virtualNetworks/v/subnets/s is not in Succeeded state. Resource is in Deleting state and the last operation that updated/is updating the resource is DeleteVirtualNetworkOperation."`,
		}},
		{Do: "DELETE virtualNetworks/v/subnets/s", Status: 404, Code: "ResourceNotFound"},
	})
}

// TestReferencesInUse checks what a reference to a resource with an operation in progress, or to
// none, replies.
func TestReferencesInUse(t *testing.T) {
	t.Parallel()
	const frontend = `{"location":"eastus2","sku":{"name":"Standard"},"properties":{"frontendIPConfigurations":[{"name":"f","properties":{"publicIPAddress":{"id":"$NET/publicIPAddresses/ip"}}}]}}`
	newWorld().Run(t, append(internal, []armtest.Step{
		{Do: "PUT publicIPAddresses/ip", Status: 201, Body: public[0].Body},
		{Wait: armtest.AtOnce, Do: "PUT loadBalancers/b", Status: 429, Code: "ReferencedResourceNotProvisioned", Body: frontend, Shows: map[string]string{
			"error.details.0.message": `"Cannot proceed with operation because resource $NET/publicIPAddresses/ip used by resource $NET/loadBalancers/b is not in Succeeded state. Resource is in Updating state and the last operation that updated/is updating the resource is PutPublicIpAddressOperation."`,
		}},
		{Do: "PUT privateLinkServices/p", Status: 400, Code: "NotFound", Body: `{"location":"eastus2","properties":{"loadBalancerFrontendIpConfigurations":[{"id":"$NET/loadBalancers/none/frontendIPConfigurations/f"}],"ipConfigurations":[{"name":"c","properties":{"subnet":{"id":"$NET/virtualNetworks/v/subnets/none"}}}]}}`,
			Shows: map[string]string{"error.code": `"InvalidResourceReference"`}},
	}...))
}

// TestManualApproval checks that a manual connection that the service approves by its list of
// subscriptions is pending in the first reply.
func TestManualApproval(t *testing.T) {
	t.Parallel()
	const state, subnet = "properties.manualPrivateLinkServiceConnections.0.properties.privateLinkServiceConnectionState", "virtualNetworks/v/subnets/n"
	newWorld().Run(t, append(internal, []armtest.Step{
		{Do: "PUT " + subnet, Status: 201, Body: `{"properties":{"addressPrefix":"10.0.1.0/24","privateLinkServiceNetworkPolicies":"Disabled"}}`},
		{Do: "PUT privateLinkServices/p", Status: 201, Body: `{"location":"eastus2","properties":{"autoApproval":{"subscriptions":["*"]},"loadBalancerFrontendIpConfigurations":[{"id":"$NET/loadBalancers/lb/frontendIPConfigurations/f"}],"ipConfigurations":[{"name":"c","properties":{"subnet":{"id":"$NET/` + subnet + `"}}}]}}`},
		{Do: "PUT privateEndpoints/e", Status: 201, Body: `{"location":"eastus2","properties":{"subnet":{"id":"$NET/` + subnet + `"},"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":"$NET/privateLinkServices/p"}}]}}`,
			Shows: map[string]string{state: `{"actionsRequired":"None","description":"Awaiting Approval","status":"Pending"}`}},
		{Do: "GET privateEndpoints/e", Status: 200, Shows: map[string]string{state: `{"actionsRequired":"None","description":"Approved","status":"Approved"}`}},
	}...))
}

// TestServiceAddress checks a private link service with an address that its request names.
func TestServiceAddress(t *testing.T) {
	t.Parallel()
	service := func(more, address string) armtest.Step {
		method := "static"
		if address == "" {
			method = "Dynamic"
		}
		return armtest.Step{Do: "PUT privateLinkServices/p", Status: 201, Body: `{"location":"eastus2","properties":{` + more + `"loadBalancerFrontendIpConfigurations":[{"id":"$NET/loadBalancers/lb/frontendIPConfigurations/f"}],"ipConfigurations":[{"name":"c","properties":{"privateIPAllocationMethod":"` + method + `","privateIPAddress":"` + address + `","subnet":{"id":"$NET/virtualNetworks/v/subnets/n"}}}]}}`}
	}
	taken, free, changed := service("", "10.0.0.4"), service("", "10.0.1.9"), service(`"accessMode":"restricted",`, "10.0.1.9")
	taken.Status, taken.Code, changed.Status = 400, "PrivateIPAddressNotInSubnet", 200
	free.Shows = map[string]string{"properties.accessMode": `"Default"`, "properties.ipConfigurations.0.properties.privateIPAddress": `"10.0.1.9"`, "properties.ipConfigurations.0.properties.privateIPAllocationMethod": `"Static"`}
	free.Do += "?2026-03-01"
	changed.Shows, changed.Do = map[string]string{"properties.accessMode": `"Restricted"`}, free.Do
	again, other := service("", ""), service("", "10.0.1.8")
	again.Status, again.Hides = 200, []string{"properties.ipConfigurations.0.properties.privateIPAddress"}
	other.Status, other.Shows = 200, map[string]string{"properties.ipConfigurations.0.properties.privateIPAddress": `"10.0.1.8"`}
	newWorld().Run(t, append(internal, armtest.Step{Do: "PUT virtualNetworks/v/subnets/n", Status: 201, Body: `{"properties":{"addressPrefix":"10.0.1.0/24","privateLinkServiceNetworkPolicies":"Disabled"}}`}, taken, free, changed, again, changed, other))
}

// TestShownAsSent checks properties that have no effect.
func TestShownAsSent(t *testing.T) {
	t.Parallel()
	const space = `{"location":"westus2","properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16"]}`
	const gateway = `{"id":"$NET/loadBalancers/none/frontendIPConfigurations/f"}`
	const plan = `{"id":"$NET/ddosProtectionPlans/d"}`
	newWorld().Run(t, []armtest.Step{
		{Do: "PUT virtualNetworks/b", Status: 201, Body: space + `,"bgpCommunities":{"virtualNetworkCommunity":"12076:20000"}}}`},
		{Do: "GET virtualNetworks/b", Status: 200, Shows: map[string]string{"properties.bgpCommunities": `{"regionalCommunity":"12076:50026","virtualNetworkCommunity":"12076:20000"}`}},
		{Do: "PUT virtualNetworks/b", Status: 200, Body: space + `,"privateEndpointVNetPolicies":"basic"}}`, Shows: map[string]string{"properties.privateEndpointVNetPolicies": `"Basic"`}},
		{Do: "PUT virtualNetworks/b", Status: 200, Body: space + `}}`, Hides: []string{"properties.bgpCommunities"}},
		{Do: "PUT routeTables/r", Status: 201, Body: `{"location":"eastus2","properties":{"disablePeeringRoute":"all"}}`},
		{Do: "GET routeTables/r", Status: 200, Shows: map[string]string{"properties.disablePeeringRoute": `"All"`}},
		{Do: "GET routeTables/r?2024-03-01", Status: 200, Hides: []string{"properties.disablePeeringRoute"}},
		{Do: "PUT publicIPAddresses/p", Status: 201, Body: `{"location":"eastus2","sku":{"name":"Standard"},"properties":{"publicIPAllocationMethod":"Static","ddosSettings":{"protectionMode":"enabled","ddosProtectionPlan":` + plan + `}}}`,
			Shows: map[string]string{"properties.ddosSettings": `{"ddosProtectionPlan":` + plan + `,"protectionMode":"Enabled"}`}},
		putNetwork("v", "10.0.0.0/16"),
		{Do: "PUT virtualNetworks/v/subnets/s", Status: 201, Body: `{"properties":{"addressPrefix":"10.0.0.0/24","serviceEndpoints":[{"service":"Microsoft.Storage","networkIdentifier":{"id":"$NET/publicIPAddresses/p"}}]}}`,
			Shows: map[string]string{"properties.serviceEndpoints.0.networkIdentifier": `{"id":"$NET/publicIPAddresses/p"}`}},
		{Do: "PUT networkInterfaces/n", Status: 201, Body: `{"location":"eastus2","properties":{"ipConfigurations":[{"name":"c","properties":{"gatewayLoadBalancer":` + gateway + `,"subnet":{"id":"$NET/virtualNetworks/v/subnets/s"}}}]}}`,
			Shows: map[string]string{"properties.ipConfigurations.0.properties.gatewayLoadBalancer": gateway}},
		{Do: "PUT networkInterfaces/n", Status: 200, Body: `{"location":"eastus2","properties":{"ipConfigurations":[{"name":"c","properties":{"applicationGatewayBackendAddressPools":[{"id":"$NET/applicationGateways/g/backendAddressPools/p"}],"subnet":{"id":"$NET/virtualNetworks/v/subnets/s"}}}]}}`,
			Shows: map[string]string{"properties.provisioningState": `"Updating"`, "properties.ipConfigurations.0.properties.applicationGatewayBackendAddressPools": `[{"id":"$NET/applicationGateways/g/backendAddressPools/p"}]`}},
		{Do: "PUT virtualNetworks/e", Status: 201, Body: `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.1.0.0/16"]},"encryption":{"enabled":true,"enforcement":"DropUnencrypted"}}}`},
		{Do: "PUT virtualNetworks/v/virtualNetworkPeerings/p", Status: 201, Body: `{"properties":{"remoteVirtualNetwork":{"id":"$NET/virtualNetworks/e"}}}`,
			Shows: map[string]string{"properties.remoteVirtualNetworkEncryption": `{"enabled":true,"enforcement":"DropUnencrypted"}`}},
		{Do: "PUT virtualNetworks/e/virtualNetworkPeerings/p", Status: 201, Body: `{"properties":{"remoteVirtualNetwork":{"id":"$NET/virtualNetworks/v"}}}`, Hides: []string{"properties.remoteVirtualNetworkEncryption"}},
		{Do: "PUT virtualNetworks/e/virtualNetworkPeerings/p", Status: 200, Body: `{"properties":{"peerCompleteVnets":false,"localSubnetNames":["a"],"remoteSubnetNames":["s"],"remoteVirtualNetwork":{"id":"$NET/virtualNetworks/v"}}}`,
			Shows: map[string]string{"properties.peerCompleteVnets": "false", "properties.localSubnetNames": `["a"]`, "properties.remoteSubnetNames": `["s"]`}},
	})
}

// TestDelegationNames checks that a delegation may be called like its service, with a slash, but
// needs a name.
func TestDelegationNames(t *testing.T) {
	t.Parallel()
	subnet := func(name string) string {
		return `{"properties":{"addressPrefix":"10.0.0.0/24","delegations":[{"name":"` + name + `","properties":{"serviceName":"Microsoft.DBforPostgreSQL/flexibleServers"}}]}}`
	}
	newWorld().Run(t, []armtest.Step{
		putNetwork("v", "10.0.0.0/16"),
		{Do: "PUT virtualNetworks/v/subnets/s", Body: subnet("Microsoft.DBforPostgreSQL/flexibleServers"), Status: 201, Shows: map[string]string{
			"properties.delegations.0.id": `"$NET/virtualNetworks/v/subnets/s/delegations/Microsoft.DBforPostgreSQL/flexibleServers"`,
		}},
		{Do: "PUT virtualNetworks/v/subnets/s", Body: subnet(""), Status: 400, Code: "InvalidRequestFormat"},
	})
}

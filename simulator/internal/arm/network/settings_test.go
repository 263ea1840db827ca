package network

import (
	"slices"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

// putEndpoint writes the endpoint "e" of [withService]. settings is empty or ends with a comma.
func putEndpoint(settings string, status int, code string) armtest.Step {
	return armtest.Step{Do: "PUT privateEndpoints/e", Status: status, Code: code, Body: `{"location":"eastus2","properties":{` + settings +
		`"subnet":{"id":"$NET/virtualNetworks/v/subnets/s"},` +
		`"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":"$NET/privateLinkServices/p"}}]}}`}
}

func TestEndpointSettings(t *testing.T) {
	t.Parallel()
	const fixed, payAsYouGo = `"billingSku":"Fixed",`, `"billingSku":"PayAsYouGo",`
	hasSKU := func(sku string) armtest.Step {
		return armtest.Step{Do: "GET privateEndpoints/e", Status: 200, Shows: map[string]string{
			"properties.billingSku": `"` + sku + `"`, "properties.ipVersionType": `"IPv4"`,
		}}
	}
	absent := armtest.Step{Do: "GET privateEndpoints/e", Status: 404}
	showsSKU := func(version string) armtest.Step {
		return armtest.Step{Do: "GET privateEndpoints/e?" + version, Status: 200, Has: `"billingSku":"Fixed"`}
	}
	hidesSKU := armtest.Step{Do: "GET privateEndpoints/e?2025-05-01", Status: 200, Lacks: "billingSku"}
	olderVersion := putEndpoint(``, 200, "")
	olderVersion.Do += "?2024-05-01"
	armtest.RunAll(t, func(*testing.T) *armtest.World { return newWorld() }, map[string][]armtest.Step{
		"defaults":             withService(putEndpoint(``, 201, ""), hasSKU("PayAsYouGo"), putEndpoint(``, 200, ""), hasSKU("PayAsYouGo")),
		"defaults sent back":   withService(putEndpoint(payAsYouGo+`"ipVersionType":"IPv4",`, 201, ""), hasSKU("PayAsYouGo")),
		"other letter case":    withService(putEndpoint(`"billingSku":"fixed","ipVersionType":"ipv4",`, 201, ""), hasSKU("Fixed")),
		"SKU is changed":       withService(putEndpoint(``, 201, ""), putEndpoint(fixed, 200, ""), hasSKU("Fixed"), putEndpoint(payAsYouGo, 200, ""), hasSKU("PayAsYouGo")),
		"omitted SKU is kept":  withService(putEndpoint(fixed, 201, ""), putEndpoint(``, 200, ""), olderVersion, hasSKU("Fixed")),
		"API versions":         withService(putEndpoint(fixed, 201, ""), hidesSKU, showsSKU("2025-07-01"), showsSKU("2025-09-01")),
		"unknown SKU":          withService(putEndpoint(`"billingSku":"Free",`, 400, "InvalidRequestFormat"), absent),
		"unknown IP version":   withService(putEndpoint(`"ipVersionType":"IPv5",`, 400, "InvalidRequestFormat"), absent),
		"IPv6":                 withService(putEndpoint(`"ipVersionType":"IPv6",`, 501, "NotSimulated"), absent),
		"update to dual stack": withService(putEndpoint(``, 201, ""), putEndpoint(fixed+`"ipVersionType":"DualStack",`, 501, "NotSimulated"), hasSKU("PayAsYouGo")),
	})
}

func TestPeeringOfRangesIsNotSimulated(t *testing.T) {
	t.Parallel()
	const (
		partial     = `"peerCompleteVnets":false,`
		localNames  = `"localSubnetNames":["s"],`
		remoteNames = `"remoteSubnetNames":["s"],`
		localRange  = `"localAddressSpace":{"addressPrefixes":["10.1.0.0/24"]},`
		remoteRange = `"remoteAddressSpace":{"addressPrefixes":["10.0.0.0/24"]},`
	)
	peer := func(settings string, status int, code string) armtest.Step {
		step := putPeering("spoke", "v", status, code)
		step.Body = `{"properties":{` + settings + `"remoteVirtualNetwork":{"id":"$NET/virtualNetworks/v"}}}`
		return step
	}
	withNetworks := func(steps ...armtest.Step) []armtest.Step {
		return slices.Concat(internal, []armtest.Step{
			putNetwork("spoke", "10.1.0.0/16"),
			{Do: "PUT virtualNetworks/spoke/subnets/s", Status: 201, Body: `{"properties":{"addressPrefix":"10.1.0.0/24"}}`},
		}, steps)
	}
	absent := armtest.Step{Do: peeringPath("GET", "spoke", "v"), Status: 404}
	covers := func(prefix string) armtest.Step {
		return armtest.Step{Do: peeringPath("GET", "spoke", "v"), Status: 200, Shows: map[string]string{"properties.remoteAddressSpace.addressPrefixes": `["` + prefix + `"]`}}
	}
	armtest.RunAll(t, func(*testing.T) *armtest.World { return newWorld() }, map[string][]armtest.Step{
		"ranges":           withNetworks(peer(partial+localRange+remoteRange, 501, "NotSimulated"), absent),
		"local range":      withNetworks(peer(partial+localRange+remoteNames, 501, "NotSimulated"), absent),
		"remote range":     withNetworks(peer(partial+localNames+remoteRange, 501, "NotSimulated"), absent),
		"update":           withNetworks(peer(``, 201, ""), peer(partial+localRange+remoteRange, 501, "NotSimulated"), covers("10.0.0.0/16")),
		"names and ranges": withNetworks(peer(partial+localNames+remoteNames+localRange+remoteRange, 201, ""), covers("10.0.0.0/24")),
	})
}

func TestConnectionStatusRemovedIsNotSimulated(t *testing.T) {
	t.Parallel()
	w := newWorld()
	list := w.Run(t, withService(putEndpoint(``, 201, ""), armtest.Step{Do: "GET privateLinkServices/p/privateEndpointConnections", Status: 200}))
	id := list.(map[string]any)["value"].([]any)[0].(map[string]any)["id"].(string)
	put := func(status string) string {
		return `{"properties":{"privateLinkServiceConnectionState":{"status":"` + status + `"}}}`
	}
	w.Run(t, []armtest.Step{
		{Do: "PUT " + id, Body: put("Removed"), Status: 501, Code: "NotSimulated", Has: "Delete the connection instead."},
		{Do: "PUT " + id, Body: put("Remove"), Status: 400, Code: "InvalidRequestFormat"},
		{Do: "GET privateEndpoints/e", Status: 200, Has: `"status":"Pending"`},
		{Do: "DELETE " + id, Status: 202},
		{Do: "GET privateEndpoints/e", Status: 200, Has: `"status":"Disconnected"`},
	})
}

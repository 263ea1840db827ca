package deployments_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/network"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/storage"
)

func TestTemplateSettingsAreObeyedOrNotSimulated(t *testing.T) {
	t.Parallel()
	endpoint := func(settings string) string {
		return `{"type":"Microsoft.Network/privateEndpoints","name":"e","apiVersion":"2026-03-01","location":"eastus","properties":{` + settings +
			`"subnet":{"id":"$NET/virtualNetworks/net/subnets/s"},"privateLinkServiceConnections":[{"name":"c","properties":{` +
			`"privateLinkServiceId":"$G/providers/Microsoft.Storage/storageAccounts/data","groupIds":["blob"]}}]}}`
	}
	const peering = `{"type":"Microsoft.Network/virtualNetworks/virtualNetworkPeerings","name":"net/p","apiVersion":"2026-03-01","properties":{` +
		`"peerCompleteVnets":false,"remoteVirtualNetwork":{"id":"$NET/virtualNetworks/hub"},` +
		`"localAddressSpace":{"addressPrefixes":["10.0.0.0/24"]},"remoteAddressSpace":{"addressPrefixes":["10.1.0.0/24"]}}}`
	deploy := func(resource string) armtest.Step {
		return armtest.Step{Do: "PUT " + deployment, Body: asked(``, resource, ``), Status: 200}
	}
	whatIf := func(resource string) armtest.Step {
		return armtest.Step{Do: "POST " + deployment + "/whatIf", Body: asked(``, resource, ``), Status: 202}
	}
	hasSKU := func(sku string) armtest.Step {
		return armtest.Step{Do: "GET privateEndpoints/e", Status: 200, Shows: map[string]string{"properties.billingSku": `"` + sku + `"`}}
	}
	notSimulated := armtest.Step{Do: "GET " + deployment, Status: 200, Code: "NotSimulated", Shows: map[string]string{"properties.provisioningState": `"Failed"`}}
	fixed := endpoint(`"billingSku":"Fixed",`)

	newWorld := func(t *testing.T) *armtest.World {
		w := armtest.New(network.Provider, storage.Provider, deployments.Provider)
		w.Pause = 5 * ended
		w.Run(t, []armtest.Step{
			{Do: "PUT virtualNetworks/hub", Status: 201, Body: `{"location":"eastus","properties":{"addressSpace":{"addressPrefixes":["10.1.0.0/16"]}}}`},
			{Do: "PUT " + deployment, Body: asked(``, subnets+","+account, ``), Status: 201},
		})
		return w
	}
	armtest.RunAll(t, newWorld, map[string][]armtest.Step{
		"changed SKU": {
			deploy(endpoint(``)), whatIf(fixed),
			{Do: "GET $Location", Status: 200, Has: `"delta":[{"path":"properties.billingSku","propertyChangeType":"Modify","before":"PayAsYouGo","after":"Fixed"}]`},
			hasSKU("PayAsYouGo"), deploy(fixed), hasSKU("Fixed"),
		},
		"omitted SKU": {
			deploy(fixed), whatIf(endpoint(``)),
			{Do: "GET $Location", Status: 200, Has: `"changeType":"NoChange"`, Lacks: `"Modify"`},
			deploy(endpoint(``)), hasSKU("Fixed"),
		},
		"dual stack":        {deploy(endpoint(`"ipVersionType":"DualStack",`)), notSimulated, {Do: "GET privateEndpoints/e", Status: 404}},
		"peering of ranges": {deploy(peering), notSimulated, {Do: "GET virtualNetworks/net/virtualNetworkPeerings/p", Status: 404}},
	})
}

package deployments_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/network"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/publicip"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/storage"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/traffic"
)

func TestWhatIf(t *testing.T) {
	t.Parallel()
	const table = `{"type":"Microsoft.Network/routeTables","name":"rt","apiVersion":"2023-04-01","location":"eastus2","properties":{"routes":[{"name":"a","properties":{"addressPrefix":"10.0.0.0/8","nextHopType":"None"}}]}}`
	const result = "GET $Location"
	post := func(body string) armtest.Step {
		return armtest.Step{Do: "POST " + deployment + "/whatIf", Body: body, Status: 202, Has: "Retry-After"}
	}
	vnet := func(prefixes ...string) string {
		var subnets []string
		for i, list := range prefixes {
			subnets = append(subnets, fmt.Sprintf(`{"name":"s%d","properties":{"addressPrefixes":[%s]}}`, i, list))
		}
		return `{"type":"Microsoft.Network/virtualNetworks","name":"vnet","apiVersion":"2023-04-01","location":"eastus2",` +
			`"properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16"]},"subnets":[` + strings.Join(subnets, ",") + `]}}`
	}
	for name, steps := range map[string][]armtest.Step{
		"creates": {
			post(asked(``, table, ``)),
			{Do: result, Status: 202},
			{Do: result, Status: 200, Wait: ended, Has: `{"status":"Succeeded" & "changeType":"Create","after":{"apiVersion":"2023-04-01"`},
			{Do: "GET Microsoft.Network/routeTables/rt", Status: 404},
		},
		"shows each property that changes, in lists too": {
			{Do: "PUT " + deployment, Body: asked(``, table, ``), Status: 201},
			{Do: "GET " + deployment, Status: 200, Wait: ended, Has: `"Succeeded"`},
			post(asked(``, strings.NewReplacer("10.0.0.0/8", "10.1.0.0/16", `"properties":{"routes"`, `"tags":{"a":"b"},"properties":{"routes"`).Replace(table), ``)),
			{Do: result, Status: 200, Wait: ended, Has: `"changeType":"Modify" & {"path":"properties.routes","propertyChangeType":"Array","children":[{"path":"0","propertyChangeType":"Modify","children":[{"path":"properties.addressPrefix","propertyChangeType":"Modify","before":"10.0.0.0/8","after":"10.1.0.0/16"}]}]} & {"path":"tags","propertyChangeType":"Create","after":{"a":"b"}}`},
			post(asked(``, table, ``)),
			{Do: result, Status: 200, Wait: ended, Has: `"changeType":"NoChange"`},
			post(asked(`"whatIfSettings":{"resultFormat":"ResourceIdOnly"},`, table, ``)),
			{Do: result, Status: 200, Wait: ended, Has: `"changes":[{"resourceId":"$G/providers/Microsoft.Network/routeTables/rt","changeType":"NoChange"}]`},
		},
		"shows added and removed elements, and nested lists": {
			{Do: "PUT " + deployment, Body: asked(``, vnet(`"10.0.1.0/24"`, `"10.0.2.0/24"`), ``), Status: 201},
			{Do: "GET " + deployment, Status: 200, Wait: ended, Has: `"Succeeded"`},
			post(asked(``, vnet(`"10.0.1.0/24","10.0.3.0/24"`), ``)),
			{Do: result, Status: 200, Wait: ended, Has: `"delta":[{"path":"properties.subnets","propertyChangeType":"Array","children":[{"path":"0","propertyChangeType":"Modify","children":[` +
				`{"path":"properties.addressPrefixes","propertyChangeType":"Array","children":[{"path":"1","propertyChangeType":"Create","after":"10.0.3.0/24"}]}]},{"path":"1","propertyChangeType":"Delete","before":{`},
			post(asked(``, vnet(`"10.0.1.0/24"`, `"10.0.2.0/24"`, `"10.0.3.0/24"`), ``)),
			{Do: result, Status: 200, Wait: ended, Has: `"delta":[{"path":"properties.subnets","propertyChangeType":"Array","children":[{"path":"2","propertyChangeType":"Create","after":{`},
		},
		"leaves others alone, but in mode Complete": {
			{Do: "PUT " + deployment, Body: asked(``, table, ``), Status: 201},
			{Do: "GET " + deployment, Status: 200, Wait: ended, Has: `"Succeeded"`},
			post(asked(``, account, ``)),
			{Do: result, Status: 200, Wait: ended, Has: `routeTables/rt","changeType":"Ignore" & storageAccounts/data","changeType":"Create"`},
			post(strings.Replace(asked(``, account, ``), "Incremental", "Complete", 1)),
			{Do: result, Status: 200, Wait: ended, Has: `routeTables/rt","changeType":"Delete"`},
		},
		"does not tell secrets, and says what it cannot tell": {
			post(`{"properties":{"mode":"Incremental","parameters":{"p":{"value":"hush"}},"template":{"parameters":{"p":{"type":"secureString"}},"resources":[` + strings.Replace(table, `"location"`, `"tags":{"p":"[parameters('p')]"},"location"`, 1) + "," + strings.Replace(machine, `"ip"`, ``, 1) + `]}}}`),
			{Do: result, Status: 200, Wait: ended, Has: `"p":"[parameters('p')]" & virtualMachines/vm","changeType":"Unsupported","unsupportedReason":"Deploying a resource of type`, Lacks: "hush"},
			{Do: "POST " + deployment + "/whatIf", Body: asked(``, table+","+table, ``), Status: 400, Has: "InvalidTemplate"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			armtest.New(network.Provider, publicip.Provider, traffic.Provider, storage.Provider, deployments.Provider).Run(t, steps)
		})
	}
}

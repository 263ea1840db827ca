package deployments_test

import (
	_ "embed"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/network"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/privatedns"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/publicip"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/traffic"
)

// modules is the output of "bicep build main.bicep" with Bicep 0.29.
//
//go:embed testdata/bicep/main.json
var modules string

// TestModules deploys the modules in testdata/bicep to a subscription twice, checks that nothing
// changes, and deletes their resource group.
func TestModules(t *testing.T) {
	t.Parallel()
	const main, group = "/subscriptions/$S/providers/Microsoft.Resources/deployments/main", "/subscriptions/$S/resourceGroups/spoke"
	body := func(parameters string) string {
		return `{"location":"eastus2","properties":{"mode":"Incremental","parameters":{"location":{"value":"eastus2"}` + parameters + `},"template":` + modules + `}}`
	}
	const changed = `"changeType":"Create" & "changeType":"Modify" & "changeType":"Unsupported"`
	armtest.New(network.Provider, publicip.Provider, traffic.Provider, privatedns.Provider, deployments.Provider).Run(t, []armtest.Step{
		{Do: "POST " + main + "/whatIf", Body: body(``), Status: 202},
		{Do: "GET $Location", Status: 200, Wait: ended, Has: `"resourceId":"` + group + `","changeType":"Create" & "changeType":"Create","after":{"apiVersion":"2024-05-01"`, Lacks: `"changeType":"Modify"`},
		{Do: "GET " + group, Status: 404},
		{Do: "PUT " + main, Body: body(``), Status: 201, Has: `"location":"eastus2" & "resourceName":"spoke"}],"id":"` + group + `/providers/Microsoft.Resources/deployments/network"`},
		{Do: "GET " + main, Status: 200, Wait: ended, Has: `"provisioningState":"Succeeded" & "address":{"type":"String","value":"10.0.0.10"} & ` + group + `/providers/Microsoft.Network/privateEndpoints/endpoint"}`},
		{Do: "GET " + group + "/providers/Microsoft.Resources/deployments/endpoint", Status: 200, Has: `"outputs":{"address"`},
		{Do: "GET " + group + "/providers/Microsoft.Network/privateEndpoints/endpoint", Status: 200, Has: `"requestMessage":"from endpoint"`},
		{Do: "PUT " + main, Body: body(``), Status: 200},
		{Do: "GET " + main, Status: 200, Wait: ended, Has: `"provisioningState":"Succeeded"`},
		{Do: "POST " + main + "/whatIf", Body: body(``), Status: 202},
		{Do: "GET $Location", Status: 200, Wait: ended, Has: `"changeType":"NoChange"`, Lacks: changed},
		{Do: "DELETE " + group, Status: 202},
		{Do: "GET " + group, Status: 404, Wait: 10 * time.Minute},
	})
}

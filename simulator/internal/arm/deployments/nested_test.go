package deployments_test

import (
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/network"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/publicip"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/traffic"
)

// module returns a nested deployment that creates a route table and outputs its name. more has
// additional fields of the resource, and properties has additional deployment properties.
func module(name, more, properties, table string) string {
	return `{"type":"Microsoft.Resources/deployments","apiVersion":"2022-09-01","name":"` + name + `",` + more + `"properties":{"mode":"Incremental",` + properties +
		`"template":{"parameters":{"of":{"type":"string","defaultValue":"own"}},"resources":[{"type":"Microsoft.Network/routeTables","apiVersion":"2023-04-01","name":"` + table +
		`","location":"eastus2"}],"outputs":{"Table":{"type":"string","value":"` + table + `"}}}}}`
}

func TestNested(t *testing.T) {
	t.Parallel()
	const (
		inner   = `"expressionEvaluationOptions":{"scope":"inner"},`
		outside = "/subscriptions/$S/providers/Microsoft.Resources/deployments/d"
		done    = `"provisioningState":"Succeeded"`
		tables  = "Microsoft.Network/routeTables/"
	)
	with := func(resources string) string {
		return `{"properties":{"mode":"Incremental","parameters":{"of":{"value":"outer"}},"template":{"parameters":{"of":{"type":"string"}},"resources":[` + resources + `],"outputs":{"o":{"type":"string","value":"[reference('m').outputs.table.value]"}}}}}`
	}
	for name, steps := range map[string][]armtest.Step{
		"evaluates expressions in the outer template, or in its own": {
			{Do: "PUT " + deployment, Body: with(module("m", ``, ``, "[parameters('of')]") + "," + module("n", `"dependsOn":["m"],`, inner, "[concat(parameters('of'), deployment().name)]")), Status: 201, Has: `"dependsOn":[{"id":"$G/providers/Microsoft.Resources/deployments/m"`},
			{Do: "GET " + deployment, Status: 200, Wait: ended, Has: done + ` & "o":{"type":"String","value":"outer"} & "outputResources":[{"id":"$G/providers/` + tables + `outer"},{"id":"$G/providers/` + tables + `ownn"}]`},
			{Do: "GET Microsoft.Resources/deployments/n", Status: 200, Has: done},
			{Do: "GET Microsoft.Resources/deployments/n/operations", Status: 200, Has: tables + "ownn"},
		},
		"waits for the outputs of another": {
			{Do: "PUT " + deployment, Body: with(module("second", ``, inner+`"parameters":{"of":{"value":"[concat('after-', reference('m').outputs.table.value)]"}},`, "[parameters('of')]") + "," + module("m", ``, inner, "first")), Status: 201},
			{Do: "GET " + tables + "after-first", Status: 200, Wait: ended},
		},
		"goes to another group": {
			{Do: "PUT " + deployment, Body: with(module("m", `"resourceGroup":"other",`, inner, "t")), Status: 404, Has: "ResourceGroupNotFound & 'other'"},
			{Do: "PUT /subscriptions/$S/resourceGroups/other", Body: `{"location":"westus2"}`, Status: 201},
			{Do: "PUT " + deployment, Body: with(module("m", `"resourceGroup":"other",`, inner, "[resourceGroup().location]")), Status: 201},
			{Do: "GET /subscriptions/$S/resourceGroups/other/providers/" + tables + "westus2", Status: 200, Wait: ended},
			{Do: "GET /subscriptions/$S/resourceGroups/other/providers/Microsoft.Resources/deployments/m", Status: 200, Has: done},
		},
		"fails with what is in it": {
			{Do: "PUT " + deployment, Body: with(strings.Replace(module("m", ``, inner, "t"), `"eastus2"`, `"on the moon"`, 1)), Status: 201},
			{Do: "GET " + deployment, Status: 200, Wait: ended, Has: `"code":"DeploymentFailed" & "details":[{"code":"DeploymentFailed" & "details":[{"code":"LocationNotAvailableForResourceType"`},
		},
		"leaves out what is not simulated": {
			{Do: "PUT " + deployment, Body: asked(``, ip+","+strings.Replace(module("m", ``, inner, "t"), "Microsoft.Network/routeTables", "Microsoft.Sql/servers", 1), ``), Status: 201},
			{Do: "GET " + deployment, Status: 200, Wait: ended, Has: `"code":"NotSimulated","message":"'m' was skipped: Deploying a resource of type 'Microsoft.Sql/servers' is not simulated`},
		},
		"is not linked, complete or of another kind": {
			{Do: "PUT " + deployment, Body: asked(``, `{"type":"Microsoft.Resources/deployments","apiVersion":"2022-09-01","name":"m","properties":{"mode":"Incremental","templateLink":{"uri":"https://example.com/t.json"}}}`, ``), Status: 501, Has: "Deploying a linked template is not simulated"},
			{Do: "PUT " + deployment, Body: `{"properties":{"mode":"Incremental","templateLink":{"uri":"https://example.com/t.json"}}}`, Status: 501, Has: "Deploying a linked template is not simulated"},
			{Do: "PUT " + deployment, Body: asked(``, strings.Replace(module("m", ``, inner, "t"), "Incremental", "Complete", 1), ``), Status: 400, Has: "support only the mode 'Incremental'"},
			{Do: "PUT " + deployment, Body: asked(``, module("m", ``, inner, "[parameters('none')]"), ``), Status: 400, Has: "The template parameter 'none' is not found"},
		},
		"reads what exists, and locks what it makes": {
			{Do: "PUT " + tables + "there", Body: `{"location":"eastus2","tags":{"a":"b"}}`, Status: 201},
			{Do: "PUT " + deployment, Body: `{"properties":{"mode":"Incremental","template":{"languageVersion":"2.0","resources":{"there":{"existing":true,"type":"Microsoft.Network/routeTables","apiVersion":"2023-04-01","name":"there"},"made":{"type":"Microsoft.Network/routeTables","apiVersion":"2023-04-01","name":"made","location":"eastus2","tags":"[reference('there', '2023-04-01', 'full').tags]"},"lock":{"type":"Microsoft.Authorization/locks","apiVersion":"2020-05-01","name":"keep","scope":"[resourceId('Microsoft.Network/routeTables', 'made')]","properties":{"level":"CanNotDelete"},"dependsOn":["made"]}}}}}`, Status: 201},
			{Do: "GET " + tables + "made", Status: 200, Wait: ended, Has: `"tags":{"a":"b"}`},
			{Do: "DELETE " + tables + "made", Status: 409, Has: "ScopeLocked"},
		},
		"to a subscription needs a location, and has no group": {
			{Do: "PUT " + outside, Body: asked(``, ``, ``), Status: 400, Has: "LocationRequired"},
			{Do: "PUT " + outside, Body: `{"location":"East US 2","tags":{"a":"b"},"properties":{"mode":"Incremental","template":{"resources":[{"type":"Microsoft.Resources/resourceGroups","apiVersion":"2024-03-01","name":"[resourceGroup().name]","location":"eastus2"}]}}}`, Status: 400, Has: "'resourceGroup' is not expected at this location"},
			{Do: "PUT " + outside, Body: `{"location":"East US 2","tags":{"a":"b"},"properties":{"mode":"Incremental","template":{"resources":[{"type":"Microsoft.Resources/resourceGroups","apiVersion":"2024-03-01","name":"made","location":"eastus2"}]}}}`, Status: 201, Has: `"location":"eastus2","tags":{"a":"b"}`},
			{Do: "GET $Azure-Asyncoperation", Status: 200, Wait: ended, Has: `"status":"Succeeded"`},
			{Do: "GET /subscriptions/$S/resourceGroups/made", Status: 200},
			{Do: "GET /subscriptions/$S/providers/Microsoft.Resources/deployments", Status: 200, Has: `{"value":[{"id":"` + outside},
			{Do: "DELETE " + outside, Status: 202},
			{Do: "GET " + outside, Status: 404, Wait: ended},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			armtest.New(network.Provider, publicip.Provider, traffic.Provider, deployments.Provider).Run(t, steps)
		})
	}
}

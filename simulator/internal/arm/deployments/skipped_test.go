package deployments_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

const (
	off           = `,"condition":false`
	notEvaluable  = "[split('', '/')[4]]"
	routeType     = `"type":"Microsoft.Network/routeTables/routes","apiVersion":"2023-04-01"`
	nestedRoute   = `,"resources":[{"type":"routes","apiVersion":"2023-04-01","name":"r"}]`
	onlyTableMade = `[{"id":"$G/providers/Microsoft.Network/routeTables/a"}]`
)

func symbolic(entries string) string {
	return `{"languageVersion":"2.0","resources":{` + entries + `}}`
}

func dependent(on string) string { return table("a", `,"dependsOn":["`+on+`"]`) }

func TestSkippedResourcesAreNotValidated(t *testing.T) {
	t.Parallel()
	const secondOnly = `,"copy":{"name":"all","count":3},"condition":"[equals(copyIndex(), 1)]"`
	tests := map[string][]armtest.Step{}
	for name, template := range map[string]string{
		"empty parent name": resources(`{`+routeType+`,"name":"/r"`+off+`}`, dependent("[resourceId('Microsoft.Network/routeTables/routes', '', 'r')]")),
		"empty name":        resources(table("", off), dependent("[resourceId('Microsoft.Network/routeTables', '')]")),
		"too many segments": resources(table("x/y", off), dependent("Microsoft.Network/routeTables/x/y")),
		"name is an array":  resources(table("[createArray()]", off), table("a", ``)),
		"invalid type":      resources(`{"type":"routeTables","apiVersion":"2023-04-01","name":"x"`+off+`}`, dependent("x")),
		"no api-version":    resources(`{"type":"Microsoft.Network/routeTables","name":"x"`+off+`}`, dependent("X")),
		"invalid scope":     resources(table("x", off+`,"scope":"`+notEvaluable+`"`), dependent("[resourceId('Microsoft.Network/routeTables', 'x')]")),
		"nested child":      resources(table("", off+nestedRoute), dependent("[resourceId('Microsoft.Network/routeTables/routes', '', 'r')]")),
		"malformed child":   resources(table("", off+`,"resources":[1]`), table("a", ``)),
		"same name":         resources(table("a", off), table("a", ``)),
		"in a module":       resources(innerModule("m", ``, ``, resources(table("", off), table("a", ``)))),
		"module without a group": resources(innerModule("m", `"condition":false,"resourceGroup":"",`, ``, `{}`),
			dependent("[extensionResourceId(concat(subscription().id, '/resourceGroups/'), 'Microsoft.Resources/deployments', 'm')]")),
		"symbolic name":      symbolic(`"x":` + table("", off) + `,"y":` + dependent("x")),
		"existing":           symbolic(`"x":` + table("", off+`,"existing":true`) + `,"y":` + dependent("x")),
		"unknown dependency": symbolic(`"x":` + table("x", off+`,"existing":true,"dependsOn":["nothing"]`) + `,"y":` + dependent("x")),
		"iterations":         symbolic(`"x":` + table("[createArray('', 'a')[copyIndex()]]", secondOnly+`,"dependsOn":["x[0]","x[2]"]`)),
	} {
		tests[name] = succeeds(template, shows(deployment, "properties.outputResources", onlyTableMade))
	}
	tests["a skipped iteration keeps the dependency on its loop"] = succeeds(
		symbolic(`"y":`+dependent("x")+`,"x":`+table("[createArray('', 'b')[copyIndex()]]", secondOnly)),
		shows(deployment, "properties.dependencies.0.dependsOn.0.resourceName", `"b"`))
	tests["a reference prefers the deployed namesake"] = succeeds(
		resources(table("b", `,"tags":{"state":"[reference('a').provisioningState]"}`), table("a", off), table("a", ``)),
		shows("routeTables/b", "tags", `{"state":"Succeeded"}`))
	armtest.RunAll(t, newWorld, tests)
}

func TestSkippedResourcesHideNoOtherMistake(t *testing.T) {
	t.Parallel()
	for template, want := range map[string]string{
		resources(table("", off), dependent("nothing")):               "'nothing' is not defined",
		resources(table("", off), table("", ``)):                      "name property cannot be null or empty",
		resources(table("a", off), table("a", ``), table("a", ``)):    "defined multiple times",
		resources(table("a", off+`,"resources":[`+table("", ``)+`]`)): "name property cannot be null or empty",
		resources(table("a", `,"condition":"`+notEvaluable+`"`)):      "The template resource 'a' is not valid",
	} {
		world().Run(t, []armtest.Step{{Do: "PUT " + deployment, Body: sent(template, ``), Status: 400, Has: want}})
	}
}

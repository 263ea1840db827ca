package deployments_test

import (
	"slices"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

func option(name, arguments string) string { return `,"@options":{"` + name + `":[` + arguments + `]}` }

// predicts returns the steps that run what-if, and check the parts that its result has and lacks.
func predicts(template, parameters, has, lacks string) []armtest.Step {
	return []armtest.Step{
		{Do: "POST " + deployment + "/whatIf", Body: sent(template, parameters), Status: 202},
		{Do: "GET $Location", Status: 200, Wait: ended, Has: has, Lacks: lacks},
	}
}

// fails returns the steps that deploy a template and expect it to fail while it runs.
func fails(template, want string) []armtest.Step {
	return []armtest.Step{
		{Do: "PUT " + deployment, Body: sent(template, ``), Status: 201},
		{Do: "GET " + deployment, Status: 200, Wait: ended, Has: `"provisioningState":"Failed" & ` + want},
	}
}

// withTable returns steps that first create the route table "a" outside a deployment.
func withTable(then []armtest.Step) []armtest.Step {
	return append([]armtest.Step{
		{Do: "PUT routeTables/a", Body: `{"location":"eastus2","tags":{"by":"hand"}}`, Status: 201},
		{Do: "GET routeTables/a", Status: 200, Wait: ended},
	}, then...)
}

const byTemplate = `,"tags":{"by":"template"}`

func TestOnlyIfNotExists(t *testing.T) {
	t.Parallel()
	once := symbolic(`"a":` + table("a", option("onlyIfNotExists", ``)+byTemplate))
	loop := symbolic(`"all":` + table("[createArray('a', 'b')[copyIndex()]]", `,"copy":{"name":"all","count":2}`+option("onlyIfNotExists", ``)+byTemplate))
	module := func(by string) string {
		inner := `{"resources":[` + table("a", `,"tags":{"by":"`+by+`"}`) + `],"outputs":{"by":{"type":"string","value":"` + by + `"}}}`
		return symbolic(`"m":` + innerModule("m", `"@options":{"onlyIfNotExists":[]},`, ``, inner) + `,"b":` + table("b", `,"tags":{"by":"[reference('m').outputs.by.value]"}`))
	}
	armtest.RunAll(t, newWorld, map[string][]armtest.Step{
		"creates":   succeeds(once, shows("routeTables/a", "tags.by", `"template"`)),
		"keeps":     withTable(succeeds(once, shows("routeTables/a", "tags.by", `"hand"`))),
		"in a loop": withTable(succeeds(loop, shows("routeTables/a", "tags.by", `"hand"`), shows("routeTables/b", "tags.by", `"template"`))),
		"what-if":   withTable(predicts(loop, ``, `routeTables/a","changeType":"NoChange" & routeTables/b","changeType":"Create"`, ``)),
		"on a module": slices.Concat(
			succeeds(module("first"), shows("routeTables/a", "tags.by", `"first"`)),
			predicts(module("second"), ``, `routeTables/a","changeType":"NoChange" & routeTables/b","changeType":"NoChange"`, "second"),
			[]armtest.Step{
				{Do: "PUT " + deployment, Body: sent(module("second"), ``), Status: 200},
				{Do: "GET " + deployment, Status: 200, Wait: ended, Has: `"provisioningState":"Succeeded"`},
				shows("routeTables/a", "tags.by", `"first"`), shows("routeTables/b", "tags.by", `"first"`),
			}),
	})
}

func TestNullIfNotFound(t *testing.T) {
	t.Parallel()
	reading := func(resource string) string {
		return symbolic(`"a":` + resource + `,"b":` + table("b", `,"tags":{"a":"[coalesce(tryGet(reference('a', '2023-04-01', 'full'), 'tags', 'by'), 'none')]"}`))
	}
	optional := `,"existing":true` + option("nullIfNotFound", ``)
	none := shows("routeTables/b", "tags.a", `"none"`)
	armtest.RunAll(t, newWorld, map[string][]armtest.Step{
		"missing resource":   succeeds(reading(table("a", optional)), none),
		"missing group":      succeeds(reading(table("a", `,"resourceGroup":"other"`+optional)), none),
		"missing deployment": succeeds(reading(`{"type":"Microsoft.Resources/deployments","apiVersion":"2022-09-01","name":"earlier"`+optional+`}`), none),
		"existing resource":  withTable(succeeds(reading(table("a", optional)), shows("routeTables/b", "tags.a", `"hand"`))),
		"without the option": fails(reading(table("a", `,"existing":true`)), "ResourceNotFound"),
	})
}

func TestOtherOptions(t *testing.T) {
	t.Parallel()
	waiting := `"a":` + table("a", option("waitUntil", `"[lambda('x', true())]","PT1M"`))
	armtest.RunAll(t, newWorld, map[string][]armtest.Step{
		"retryOn": withTable(succeeds(symbolic(`"a":`+table("a", option("retryOn", `["Conflict"],3`)+byTemplate)),
			shows("routeTables/a", "tags.by", `"template"`))),
		"unknown option":          {{Do: "PUT " + deployment, Body: sent(symbolic(waiting), ``), Status: 501, Has: "the option 'waitUntil'"}},
		"beside another resource": fails(symbolic(waiting+`,"b":`+table("b", ``)), "NotSimulated & the option 'waitUntil'"),
	})
}

func TestExistingResourcesInDependsOnAreRead(t *testing.T) {
	t.Parallel()
	const existing = `,"existing":true`
	after := func(resource string) string {
		return symbolic(`"a":` + resource + `,"b":` + table("b", `,"dependsOn":["a"]`))
	}
	armtest.RunAll(t, newWorld, map[string][]armtest.Step{
		"missing":         append(fails(after(table("a", existing)), "ResourceNotFound"), armtest.Step{Do: "GET routeTables/b", Status: 404}),
		"before a module": fails(symbolic(`"a":`+table("a", existing)+`,"m":`+innerModule("m", `"dependsOn":["a"],`, ``, resources())), "ResourceNotFound"),
		"present":         withTable(succeeds(after(table("a", existing)))),
		"unused":          succeeds(symbolic(`"a":` + table("a", existing) + `,"b":` + table("b", ``))),
		"nullIfNotFound":  succeeds(after(table("a", existing+option("nullIfNotFound", ``)))),
		"false condition": succeeds(after(table("a", existing+`,"condition":false`))),
		"built-in role":   succeeds(after(`{"type":"Microsoft.Authorization/roleDefinitions","apiVersion":"2022-04-01","name":"4633458b-17de-408a-b874-0445c86b69e6"` + existing + `}`)),
		"implicit child": succeeds(symbolic(`"s":{"type":"Microsoft.Storage/storageAccounts","apiVersion":"2023-05-01","name":"shopfiles","location":"eastus2","kind":"StorageV2","sku":{"name":"Standard_LRS"}},
			"a":{"type":"Microsoft.Storage/storageAccounts/blobServices","apiVersion":"2023-05-01","name":"shopfiles/default","dependsOn":["s"]` + existing + `},"b":` + table("b", `,"dependsOn":["a"]`))),
		"not simulated": succeeds(after(`{"type":"Microsoft.KeyVault/vaults","apiVersion":"2023-07-01","name":"a"` + existing + `}`)),
	})
}

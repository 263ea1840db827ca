package deployments_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

func TestCoalesceSkipsItsFallback(t *testing.T) {
	t.Parallel()
	const settings, broken = `createObject('name', 'orders', 'spare', null(), 'empty', '')`, `createObject().app.name`
	first := func(property string) string { return `coalesce(tryGet(` + settings + `, '` + property + `'), ` }
	tagged := func(name, team string) string { return table(name, `,"tags":{"team":"`+team+`"}`) }
	tag := func(name, tag string) string {
		return `tryGet(reference('` + name + `', '2023-04-01', 'Full').tags, '` + tag + `')`
	}
	armtest.RunAll(t, newWorld, map[string][]armtest.Step{
		"a value":         succeeds(withOutput(first("name")+broken+`)`), hasOutput("d", `"orders"`)),
		"an empty string": succeeds(withOutput(first("empty")+broken+`)`), hasOutput("d", `""`)),
		"a second value":  succeeds(withOutput(first("spare")+`false(), `+broken+`)`), hasOutput("d", `false`)),
		"only nulls":      succeeds(withOutput(first("spare")+`null())`), hasOutput("d", `null`)),
		"a needed fallback": {
			{Do: "PUT " + deployment, Body: sent(withOutput(first("spare")+broken+`)`), ``), Status: 400, Has: "'app' doesn't exist"},
		},
		"a value that is known later": succeeds(resources(tagged("b", `[coalesce(`+tag("a", "team")+`, `+broken+`)]`), tagged("a", "shop")),
			shows("routeTables/b", "tags.team", `"shop"`)),
		"a dependency in the fallback": succeeds(resources(tagged("c", `[coalesce(`+tag("a", "owner")+`, `+tag("b", "team")+`)]`), tagged("a", "shop"), tagged("b", "billing")),
			shows("routeTables/c", "tags.team", `"billing"`)),
	})
}

package deployments_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/alloctest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// loopOver returns the steps that preview and deploy a route table for each of n elements. The
// expression element selects an element from the parameters list or byName, or from the module m.
func loopOver(element string, n int) []armtest.Step {
	var list, byName []string
	for i := range n {
		item := fmt.Sprintf(`{"name":"t%03d","note":"%d%s"}`, i, i, strings.Repeat(".", 200))
		list, byName = append(list, item), append(byName, fmt.Sprintf(`"t%03d":%s`, i, item))
	}
	module := innerModule("m", ``, `"list":{"value":"[parameters('list')]"}`,
		`{"parameters":{"list":{"type":"array"}},"resources":[],"outputs":{"list":{"type":"array","value":"[parameters('list')]"}}}`)
	tables := table("[parameters('list')[copyIndex()].name]", `,"copy":{"name":"all","count":"[length(parameters('list'))]"},
		"tags":{"name":"[`+element+`.name]","note":"[`+element+`.note]"}`)
	if strings.Contains(element, "reference") {
		tables = module + "," + tables
	}
	body := sent(`{"parameters":{"list":{"type":"array"},"byName":{"type":"object"}},"variables":{"all":{"list":"[parameters('list')]"}},"resources":[`+tables+`]}`,
		`"list":{"value":[`+strings.Join(list, ",")+`]},"byName":{"value":{`+strings.Join(byName, ",")+`}}`)
	last := fmt.Sprintf("t%03d", n-1)
	return []armtest.Step{
		{Do: "POST " + deployment + "/whatIf", Body: body, Status: 202},
		{Do: "GET $Location", Status: 200, Wait: ended, Has: `"name":"` + last + `","note":"`},
		{Do: "PUT " + deployment, Body: body, Status: 201},
		{Do: "GET " + deployment, Status: 200, Wait: ended, Shows: map[string]string{"properties.provisioningState": `"Succeeded"`}},
		shows("routeTables/"+last, "tags.name", `"`+last+`"`),
	}
}

// Each expression is what Bicep compiles a loop variable to.
func TestLoopsTakeLinearWork(t *testing.T) {
	testsize.SkipIfShortUnlessSelected(t)
	for name, element := range map[string]string{
		"parameter":       `parameters('list')[copyIndex()]`,
		"variable":        `variables('all').list[copyIndex()]`,
		"safe access":     `tryGet(tryGet(variables('all'), 'list'), copyIndex())`,
		"default":         `coalesce(parameters('list'), createArray())[copyIndex()]`,
		"range":           `parameters('list')[range(0, length(parameters('list')))[copyIndex()]]`,
		"length":          `parameters('list')[mod(copyIndex(), length(parameters('list')))]`,
		"items":           `items(parameters('byName'))[copyIndex()].value`,
		"filter":          `filter(parameters('list'), lambda('e', not(empty(lambdaVariables('e').name))))[copyIndex()]`,
		"map":             `map(range(0, length(parameters('list'))), lambda('i', parameters('list')[lambdaVariables('i')]))[copyIndex()]`,
		"lookup":          `if(contains(parameters('byName'), 't000'), parameters('byName')[parameters('list')[copyIndex()].name], null())`,
		"module's output": `reference('m').outputs.list.value[copyIndex()]`,
	} {
		t.Run(name, func(t *testing.T) {
			most := 800 - strings.Count(element, "reference") // a module counts as a resource
			allocated := func(n int) float64 {
				w, steps := world(), loopOver(element, n)
				return float64(alloctest.Bytes(func() { w.Run(t, steps) }))
			}
			if growth := allocated(most) / allocated(100); growth > 12 {
				t.Errorf("8 times the elements allocated %.1f times the memory", growth)
			}
		})
	}
}

// twoLoops returns a template in which n route tables depend on a later loop of n route tables.
func twoLoops(n int) string {
	loop := func(name, rest string) string {
		return table("[concat('"+name+"', copyIndex())]", fmt.Sprintf(`,"copy":{"name":"%s","count":%d}%s`, name, n, rest))
	}
	return resources(loop("b", `,"dependsOn":["a"],"tags":{"a":"[reference(concat('a', copyIndex())).provisioningState]"}`), loop("a", ``))
}

func TestDependencyOnAWholeLoopTakesLinearWork(t *testing.T) {
	testsize.SkipIfShortUnlessSelected(t)
	allocated := func(n int) float64 {
		w, steps := world(), succeeds(twoLoops(n),
			shows(deployment, fmt.Sprintf("properties.dependencies.0.dependsOn.%d.resourceName", n-1), fmt.Sprintf(`"a%d"`, n-1)),
			shows(fmt.Sprintf("routeTables/b%d", n-1), "tags.a", `"Succeeded"`))
		return float64(alloctest.Bytes(func() { w.Run(t, steps) }))
	}
	if growth := allocated(400) / allocated(142); growth > 4 {
		t.Errorf("2.8 times the resources allocated %.1f times the memory", growth)
	}
}

func TestDependencyOnAWholeLoop(t *testing.T) {
	t.Parallel()
	ownLoop := func(count string) string {
		return resources(table("[concat('a', copyIndex())]", `,"copy":{"name":"all","count":`+count+`},"dependsOn":["all"]`))
	}
	armtest.RunAll(t, newWorld, map[string][]armtest.Step{
		"each resource lists it": succeeds(twoLoops(3), shows(deployment, "properties.dependencies.2.dependsOn.2.resourceName", `"a2"`)),
		"its own loop of one":    succeeds(ownLoop("1"), shows(deployment, "properties.dependencies", `[]`)),
		"its own loop":           {{Do: "PUT " + deployment, Body: sent(ownLoop("800"), ``), Status: 400, Has: "Circular dependency & routeTables/a0'"}},
	})
}

func TestLoopsShareOnlyEqualValues(t *testing.T) {
	t.Parallel()
	tests := map[string][]armtest.Step{}
	for name, test := range map[string]struct{ input, want string }{
		"loop index":      {`createArray(copyIndex())[0]`, `[0,1]`},
		"index in a part": {`createArray(createArray(5, 6)[copyIndex()])[0]`, `[5,6]`},
		"lambda variable": {`map(range(3, 2), lambda('x', createArray(lambdaVariables('x'))[0]))`, `[[3,4],[3,4]]`},
		"argument":        {`createArray(createArray(parameters('p'))[0], my.wrap(copyIndex()), createArray(parameters('p'))[0])`, `[[7,0,7],[7,1,7]]`},
	} {
		template := `{"parameters":{"p":{"type":"int","defaultValue":7}},"resources":[],
			"functions":[{"namespace":"my","members":{"wrap":{"parameters":[{"name":"p"}],"output":{"type":"int","value":"[createArray(parameters('p'))[0]]"}}}}],
			"outputs":{"o":{"type":"array","copy":{"count":2,"input":"[` + test.input + `]"}}}}`
		tests[name] = succeeds(template, shows(deployment, "properties.outputs.o.value", test.want))
	}
	armtest.RunAll(t, newWorld, tests)
}

func TestCopiesOfASelectedValueAreCharged(t *testing.T) {
	t.Parallel()
	tests := map[string][]armtest.Step{}
	for _, input := range []string{`parameters('p')[0]`, `length(parameters('p')[0])`, `contains(parameters('p'), 'y')`, `first(array(parameters('p')))`} {
		template := `{"parameters":{"p":{"type":"array"}},"resources":[],"outputs":{"o":{"type":"array","copy":{"count":800,"input":"[` + input + `]"}}}}`
		tests[input] = []armtest.Step{{Do: "PUT " + deployment, Body: sent(template, `"p":{"value":["`+strings.Repeat("x", 100_000)+`"]}`), Status: 501, Has: "48 MB"}}
	}
	armtest.RunAll(t, newWorld, tests)
}

func TestOlderStateFilesKeepTheLimitOnDependencies(t *testing.T) {
	t.Parallel()
	w := world()
	w.State.Under(kernel.ReportedMistakesRejected-1, func() {
		w.Run(t, []armtest.Step{
			{Do: "PUT " + deployment, Body: sent(twoLoops(142), ``), Status: 501, Has: "more than 20000 dependencies"},
			{Do: "PUT " + deployment, Body: sent(twoLoops(141), ``), Status: 201},
		})
	})
}

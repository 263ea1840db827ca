package deployments_test

import (
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/alloctest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

// What-if does not know the value of a secure parameter.
const (
	secretP = `"p":{"value":"hush"}`
	unknown = `"[parameters('p')]"`
)

// withUnknown returns a template with the secure parameter "p".
func withUnknown(variables string, list ...string) string {
	return `{"parameters":{"p":{"type":"securestring"}},"variables":{` + variables + `},` + resources(list...)[1:]
}

func TestWhatIfDoesNotComputeWithUnknownValues(t *testing.T) {
	t.Parallel()
	const variables = `"text":` + unknown + `,"list":[` + unknown + `,"b"],"object":{"a":` + unknown + `,"b":"b"},"keys":{` + unknown + `:1},
		"loop":{"copy":[{"name":"list","count":"[length(parameters('p'))]","input":1}],"b":"b"}`
	tests := map[string][]armtest.Step{}
	// An empty result stands for the expression itself.
	for expression, want := range map[string]string{
		`variables('text')`:                                                          unknown,
		`variables('list')`:                                                          `[` + unknown + `,"b"]`,
		`variables('object').b`:                                                      `"b"`,
		`variables('loop').b`:                                                        `"b"`,
		`first(variables('list'))`:                                                   unknown,
		`last(variables('list'))`:                                                    `"b"`,
		`length(concat(variables('list'), variables('list')))`:                       `4`,
		`tryGet(variables('object'), 'b')`:                                           `"b"`,
		`contains(variables('object'), 'a')`:                                         `true`,
		`equals(variables('object'), null())`:                                        `false`,
		`coalesce(null(), variables('object')).b`:                                    `"b"`,
		`if(empty(variables('list')), null(), variables('list'))[1]`:                 `"b"`,
		`union(variables('object'), createObject('c', 1))`:                           `{"a":` + unknown + `,"b":"b","c":1}`,
		`map(createArray(variables('object')), lambda('o', lambdaVariables('o').b))`: `["b"]`,
		`createObject('a', variables('text'), 'b', 1)`:                               `{"a":` + unknown + `,"b":1}`,
		`createArray(toUpper(variables('text')), 1)[1]`:                              `1`,
		`union(variables('object'), createObject('a', 'z'))`:                         `{"a":"z","b":"b"}`,
		`union(createObject('a', 'z'), variables('object'))`:                         `{"a":` + unknown + `,"b":"b"}`,
		`length(union(createArray(variables('object')), createArray(createObject('a', 'a', 'b', 'c'), 1, 1)))`: `3`,
		`equals(variables('list'), createArray())`:                                                             `false`,
		`equals(variables('list'), createArray('a', 'c'))`:                                                     `false`,

		`toUpper(variables('text'))`:                                                                     ``,
		`length(variables('text'))`:                                                                      ``,
		`int(variables('object').a)`:                                                                     ``,
		`toUpper(first(variables('list')))`:                                                              ``,
		`tryGet(variables('object'), 'a', 'b')`:                                                          ``,
		`join(variables('list'), ',')`:                                                                   ``,
		`string(variables('object'))`:                                                                    ``,
		`contains(variables('list'), 'c')`:                                                               ``,
		`equals(variables('list'), variables('list'))`:                                                   ``,
		`length(union(variables('list'), createArray('c')))`:                                             ``,
		`union(createObject('a', createObject()), variables('object'))`:                                  ``,
		`flatten(take(variables('list'), 1))`:                                                            ``,
		`filter(variables('list'), lambda('s', equals(lambdaVariables('s'), 'b')))`:                      ``,
		`contains(variables('keys'), 'a')`:                                                               ``,
		`createObject(variables('text'), 1)`:                                                             ``,
		`equals(variables('list'), createArray('a', 'b'))`:                                               ``,
		`length(union(createArray(variables('object')), createArray(createObject('a', 'a', 'b', 'b'))))`: ``,
		`variables('loop').list`:                                                                         ``,
	} {
		if want == "" {
			want = `"[` + expression + `]"`
		}
		tests[expression] = predicts(withUnknown(variables, table("a", `,"tags":{"v":"[`+expression+`]"}`)), secretP, `"tags":{"v":`+want+`}`, "hush")
	}
	armtest.RunAll(t, newWorld, tests)
}

func TestWhatIfPassesUnknownValuesToModules(t *testing.T) {
	t.Parallel()
	const (
		unsupported = `deployments/m","changeType":"Unsupported"`
		partly      = `"v":[` + unknown + `,"b"]`
		both        = `"v":` + unknown + ` & routeTables/t1","changeType":"Create" & "v":"b"`
	)
	loop := `{"parameters":{"list":{"type":"array"}},"variables":{"all":"[parameters('list')]"},"resources":[` +
		table("[concat('t', copyIndex())]", `,"copy":{"name":"t","count":"[length(variables('all'))]"},"tags":{"v":"[variables('all')[copyIndex()]]"}`) + `]}`
	passing := func(variables, parameter, want string) []armtest.Step {
		return predicts(withUnknown(variables, innerModule("m", ``, `"list":`+parameter, loop)), secretP, want, "hush")
	}
	declaring := func(declaration, value, resource string) string {
		inner := `{"definitions":{"stage":{"type":"string","allowedValues":["dev"]}},"parameters":{"q":{` + declaration + `}},"resources":[` + resource + `]}`
		return withUnknown(`"v":{"a":`+unknown+`,"b":"public"}`, innerModule("m", ``, `"q":{"value":"`+value+`"}`, inner))
	}
	const created = `routeTables/t","changeType":"Create"`
	output := func(typ string) string {
		inner := `{"parameters":{"q":{"type":"string"}},"resources":[],"outputs":{"o":{"type":"` + typ + `","value":{"a":"[parameters('q')]","b":"public"}}}}`
		return withUnknown(``, innerModule("m", ``, `"q":{"value":`+unknown+`}`, inner),
			table("t", `,"tags":{"a":"[toUpper(reference('m').outputs.o.value.a)]","b":"[reference('m').outputs.o.value.b]"}`))
	}
	armtest.RunAll(t, newWorld, map[string][]armtest.Step{
		"an unknown list":     passing(`"v":"[split(parameters('p'), ',')]"`, `{"value":"[variables('v')]"}`, unsupported),
		"an unknown property": passing(`"v":{"a":"[split(parameters('p'), ',')]"}`, `{"value":"[variables('v').a]"}`, unsupported),
		"a known property":    passing(`"v":{"a":["b"],"b":`+unknown+`}`, `{"value":"[variables('v').a]"}`, `"v":"b"`),
		"a partly known list": passing(partly, `{"value":"[variables('v')]"}`, both),
		"through a lambda": passing(partly, `{"value":"[map(variables('v'), lambda('x', createObject('v', lambdaVariables('x'))))]"}`,
			`routeTables/t0","changeType":"Create" & "v":{"v":"b"}`),
		"in a literal":          passing(``, `{"value":[`+unknown+`,"b"]}`, both),
		"under a condition":     passing(partly, `"[if(true(), createObject('value', variables('v')), createObject('value', null()))]"`, both),
		"to a type with limits": predicts(declaring(`"$ref":"#/definitions/stage"`, "[tryGet(variables('v'), 'a')]", table("t", ``)), secretP, created, ``),
		"to a list with limits": predicts(declaring(`"type":"array","allowedValues":[{"a":"dev","b":"public"}]`, "[createArray(variables('v'))]", table("t", ``)), secretP, created, ``),
		"to a secure parameter": predicts(declaring(`"type":"secureObject"`, "[variables('v')]", table("t", `,"tags":"[parameters('q')]"`)), secretP, created, "public"),
		"to a secure property": predicts(declaring(`"type":"object","properties":{"b":{"type":"securestring"}}`, "[variables('v')]",
			table("t", `,"tags":{"b":"[parameters('q').b]"}`)), secretP, `"b":"[parameters('q').b]"`, "public"),
		"to a dependency": predicts(declaring(`"type":"array"`, "[createArray(variables('v'))]", table("t", `,"dependsOn":"[parameters('q')]"`)), secretP, unsupported, ``),
		"a known value outside the limits": {{Do: "POST " + deployment + "/whatIf", Status: 400, Has: "not part of the allowed",
			Body: sent(declaring(`"$ref":"#/definitions/stage"`, "[format('[{0}]', variables('v').b)]", table("t", ``)), secretP)}},
		"in an output":       predicts(output("object"), secretP, `"a":"[toUpper(reference('m').outputs.o.value.a)]","b":"public"`, ``),
		"in a secure output": predicts(output("secureObject"), secretP, created, "public"),
	})
}

// Each unknown value shows as its expression, so the length of the expression counts toward the limits.
func TestWhatIfCountsUnknownValues(t *testing.T) {
	long := `"v":{"a":"[concat(parameters('p'), '` + strings.Repeat("x", 23_000) + `')]"}`
	template := withUnknown(long, table("[concat('t', copyIndex())]",
		`,"copy":{"name":"all","count":80},"properties":{"copy":[{"name":"routes","count":800,"input":"[variables('v')]"}]}`))
	w := world()
	used := alloctest.Bytes(func() {
		w.Run(t, []armtest.Step{{Do: "POST " + deployment + "/whatIf", Body: sent(template, secretP), Status: 501, Has: "48 MB"}})
	})
	if used > 512<<20 {
		t.Errorf("what-if allocated %d MB", used>>20)
	}
}

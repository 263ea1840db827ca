package deployments_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/alloctest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

// typed returns a template with user-defined types, whose output "p" contains its parameter "p".
func typed(declaration string) string {
	return `{"languageVersion":"2.0","resources":{},"definitions":{
		"lock":{"type":"object","nullable":true},
		"alias":{"$ref":"#/definitions/lock"},
		"cycle":{"$ref":"#/definitions/cycle"},
		"stage":{"type":"string","allowedValues":["dev","prod"]},
		"short":{"type":"string","minLength":2,"maxLength":"3"},
		"free":{"type":"string","allowedValues":[]},
		"pair":{"type":"object","allowedValues":[{"a":1,"b":2}]},
		"any":{"nullable":true},
		"map":{"type":"object","additionalProperties":{"$ref":"#/definitions/site/properties/a~1b%20c"}},
		"tuple":{"type":"array","prefixItems":[{"$ref":"#/definitions/stage"},{"$ref":"#/definitions/lock"}],"items":false},
		"union":{"type":"object","discriminator":{"propertyName":"kind","mapping":{"a":{"type":"object","nullable":true}}}},
		"zone":{"type":"int","minValue":1,"maxValue":3},
		"site":{"type":"object","properties":{
			"lock":{"$ref":"#/definitions/lock"},
			"a/b c":{"type":"int","nullable":true,"maxValue":1},
			"key":{"type":"securestring"},
			"notes":{"type":"array","items":{"type":"string","nullable":true}}}}},
		"parameters":{"p":{` + declaration + `},"other":{"type":"int","nullable":true}},
		"outputs":{"p":{"type":"array","value":"[createArray(parameters('p'))]"},"other":{"$ref":"#/definitions/site/properties/notes/items","value":null}}}`
}

func TestParametersInheritTheirTypes(t *testing.T) {
	t.Parallel()
	const missing = "is not provided"
	tests := map[string][]armtest.Step{}
	for name, test := range map[string]struct{ ref, more, value, want, failure string }{
		"omitted":           {ref: "definitions/lock", want: "null"},
		"null":              {ref: "definitions/lock", value: "null", want: "null"},
		"default":           {ref: "definitions/stage", more: `,"defaultValue":"dev"`, want: `"dev"`},
		"alias":             {ref: "definitions/alias", want: "null"},
		"property":          {ref: "definitions/site/properties/lock", want: "null"},
		"item":              {ref: "definitions/site/properties/notes/items", want: "null"},
		"dictionary":        {ref: "definitions/map/additionalProperties", want: "null"},
		"element":           {ref: "definitions/tuple/prefixItems/1", want: "null"},
		"variant":           {ref: "definitions/union/discriminator/mapping/a", want: "null"},
		"parameter":         {ref: "parameters/other", want: "null"},
		"output":            {ref: "outputs/other", want: "null"},
		"letter case":       {ref: "Definitions/SITE/Properties/Lock", want: "null"},
		"allowed":           {ref: "definitions/stage", value: `"dev"`, want: `"dev"`},
		"own limit":         {ref: "definitions/short", more: `,"maxLength":4`, value: `"abcd"`, want: `"abcd"`},
		"own nullability":   {ref: "definitions/stage", more: `,"nullable":true`, want: "null"},
		"no type":           {ref: "definitions/any", value: "1", want: "1"},
		"no allowed values": {ref: "definitions/free", value: `"a"`, want: `"a"`},
		"other order":       {ref: "definitions/pair", value: `{"b":2,"a":1}`, want: `{"a":1,"b":2}`},
		"other object":      {ref: "definitions/pair", value: `{"b":1,"a":2}`, failure: "not part of the allowed"},
		"limit of a part":   {ref: "definitions/map/additionalProperties", value: "2", failure: "value of '2'"},
		"unknown element":   {ref: "definitions/tuple/prefixItems/-1", failure: missing},
		"required":          {ref: "definitions/stage", failure: missing},
		"required again":    {ref: "definitions/lock", more: `,"nullable":false`, failure: missing},
		"cycle":             {ref: "definitions/cycle", failure: missing},
		"unknown part":      {ref: "definitions/site/properties/x/items", failure: missing},
		"not allowed":       {ref: "definitions/stage", value: `"Dev"`, failure: "not part of the allowed"},
		"too short":         {ref: "definitions/short", value: `"a"`, failure: "length of '1'"},
		"too long":          {ref: "definitions/short", value: `"abcd"`, failure: "length of '4'"},
		"too small":         {ref: "definitions/zone", value: "0", failure: "value of '0'"},
		"too large":         {ref: "definitions/zone", value: "4", failure: "value of '4'"},
		"type of a part":    {ref: "definitions/site/properties/notes", value: "1", failure: "Expected 'Array'"},
		"null for required": {ref: "definitions/site", value: "null", failure: "Actual 'Null'"},
	} {
		template, parameters := typed(`"$ref":"#/`+test.ref+`"`+test.more), ""
		if test.value != "" {
			parameters = `"p":{"value":` + test.value + `}`
		}
		tests[name] = append(deploysWith(template, parameters), shows(deployment, "properties.outputs.p.value", "["+test.want+"]"))
		if test.failure != "" {
			tests[name] = rejects(template, parameters, test.failure)
		}
	}
	tests["in a module"] = succeeds(resources(innerModule("m", ``, ``, typed(`"$ref":"#/definitions/lock"`))))
	tests["secure part"] = []armtest.Step{
		{Do: "PUT " + deployment, Body: sent(typed(`"$ref":"#/definitions/site/properties/key"`), `"p":{"value":"hush-hush"}`), Status: 201, Lacks: "hush"},
	}
	armtest.RunAll(t, newWorld, tests)
}

func TestTypeIsOptional(t *testing.T) {
	t.Parallel()
	armtest.RunAll(t, newWorld, map[string][]armtest.Step{
		"no type": succeeds(`{"resources":[],"parameters":{"p":{"defaultValue":1}},"outputs":{"p":{"value":"[parameters('p')]"}}}`,
			shows(deployment, "properties.outputs.p.value", "1")),
		"unknown type": rejects(`{"resources":[],"parameters":{"p":{"type":"text","defaultValue":""}}}`, ``, "is not one of Array"),
	})
}

// joined formats a JSON field or element for each number below count, and joins them. The format
// receives the number and the next number.
func joined(count int, format string) string {
	list := make([]string, count)
	for i := range list {
		list[i] = fmt.Sprintf(format, i, i+1)
	}
	return strings.Join(list, ",")
}

// Parameters that share a type must not multiply its cost.
func TestSharedTypesAreReadOnce(t *testing.T) {
	for name, definitions := range map[string]string{
		"allowed values": `"t0":{"type":"int","allowedValues":[` + joined(20_000, "%[1]d") + `]}`,
		"chain":          joined(8000, `"t%d":{"$ref":"#/definitions/t%d"}`) + `,"t8000":{"type":"int"}`,
		"cycle":          joined(8000, `"t%d":{"$ref":"#/definitions/t%d"}`) + `,"t8000":{"$ref":"#/definitions/t0"}`,
	} {
		allocated := func(parameters int) uint64 {
			template := `{"resources":[],"definitions":{` + definitions + `},"parameters":{` + joined(parameters, `"p%[1]d":{"$ref":"#/definitions/t0","defaultValue":7}`) + `}}`
			w := world()
			return alloctest.Bytes(func() { w.Run(t, deploysWith(template, ``)) })
		}
		if one, many := allocated(1), allocated(256); many > 2*one {
			t.Errorf("%s: 256 parameters allocated %d bytes, and one parameter %d", name, many, one)
		}
	}
}

func TestSecureUnionStaysOutOfErrors(t *testing.T) {
	t.Parallel()
	const template = `{"definitions":{"login":{"type":"secureObject","discriminator":{"propertyName":"kind","mapping":{"a":{"type":"object"}}}}},
		"parameters":{"p":{"$ref":"#/definitions/login"}},"resources":[{"type":"Microsoft.Network/virtualNetworks","apiVersion":"2023-04-01",
		"name":"v","location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["[parameters('p').pin]"]}}}]}`
	world().Run(t, []armtest.Step{
		{Do: "PUT " + deployment, Body: sent(template, `"p":{"value":{"kind":"a","pin":"hush-hush"}}`), Status: 201},
		{Do: "GET " + deployment, Status: 200, Wait: ended, Has: "InvalidAddressPrefix & REDACTED", Lacks: "hush"},
	})
}

func TestVariantsCountTowardTheLimits(t *testing.T) {
	t.Parallel()
	template := `{"resources":[],"parameters":{"p":{"type":"array","items":{"discriminator":{"propertyName":"kind","mapping":{` + joined(60, `"v%[1]d":{}`) + `}}}}}}`
	list := func(element string) string { return `"p":{"value":[` + joined(10_000, element) + `]}` }
	armtest.RunAll(t, newWorld, map[string][]armtest.Step{
		"one variant":  deploysWith(template, list(`{"kind":"v1","n":%[1]d}`)),
		"all variants": {{Do: "PUT " + deployment, Body: sent(template, list(`{"n":%[1]d}`)), Status: 501, Has: "evaluation steps"}},
	})
}

package simulator_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhar"
)

// Each template copies a public value into a tag, and a secret into a property that Azure's error quotes.
func TestSecretsOfUserDefinedTypesStayOutOfStatesAndJournals(t *testing.T) {
	t.Parallel()
	const (
		secret, public = "pear-valley-17", "analytics"

		login = `{"type":"object","properties":{"team":{"type":"string"},"pin":{"type":"securestring"}}}`
		both  = `{"kind":"a","team":"` + public + `","pin":"` + secret + `"}`
		pair  = `{"type":"array","items":false,"prefixItems":[{"type":"string"},{"type":"securestring"}]}`
	)
	for name, test := range map[string]struct{ declaration, value, secret, public string }{
		"part of a type":    {`{"$ref":"#/definitions/login/properties/pin"}`, `"` + secret + `"`, "parameters('p')", "parameters('first')"},
		"union":             {`{"type":"object","discriminator":{"propertyName":"kind","mapping":{"a":` + login + `}}}`, both, "parameters('p').pin", "parameters('p').team"},
		"secure union":      {`{"type":"secureObject","discriminator":{"propertyName":"kind","mapping":{"a":{"type":"object"}}}}`, `{"kind":"a","pin":"` + secret + `"}`, "parameters('p').pin", "parameters('first')"},
		"dictionary":        {`{"type":"object","properties":{"team":{}},"additionalProperties":{"type":"securestring"}}`, both, "parameters('p').pin", "parameters('p').team"},
		"tuple":             {pair, `["` + public + `","` + secret + `"]`, "parameters('p')[1]", "parameters('p')[0]"},
		"object in a tuple": {`{"type":"array","items":false,"prefixItems":[` + login + `]}`, `[` + both + `]`, "parameters('p')[0].pin", "parameters('p')[0].team"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := newDeployer(t)
			d.begin(`"p":{"value":`+test.value+`},"first":{"value":"`+public+`"}`, `"definitions":{"login":`+login+`,"pair":`+pair+`},
				"parameters":{"p":`+test.declaration+`,"first":{"$ref":"#/definitions/pair/prefixItems/0"}},"resources":[`+d.endpoint("orders", `"team":"[`+test.public+`]"`)+`,
				{"type":"Microsoft.Network/virtualNetworks","apiVersion":"2024-05-01","name":"v","location":"eastus2","dependsOn":["orders"],
				"properties":{"addressSpace":{"addressPrefixes":["[`+test.secret+`]"]}}}]`)
			d.sim.Advance(time.Hour)
			group, _, _ := strings.Cut(d.subnet, "/providers/")
			_, operations := newCaller(t, d.sim).call(http.MethodGet, group+"/providers/Microsoft.Resources/deployments/main/operations?api-version=2025-04-01", "")
			if !strings.Contains(operations, "InvalidAddressPrefix") {
				t.Errorf("the operations lack the error: %s", operations)
			}
			journal := testhar.Export(t, d.sim.Journal())
			state := saved(t, d.sim)
			for what, text := range map[string]string{"operations": operations, "journal": journal, "state file": state} {
				if strings.Contains(text, secret) {
					t.Errorf("the secret is in the %s", what)
				}
			}
			loaded, err := loadText(state)
			succeed(t, err)
			if _, got := newCaller(t, loaded).call(http.MethodGet, networkPath(loaded, "privateEndpoints/orders"), ""); !strings.Contains(got, `"team":"`+public+`"`) {
				t.Errorf("the loaded endpoint lacks its tag: %s", got)
			}
		})
	}
}

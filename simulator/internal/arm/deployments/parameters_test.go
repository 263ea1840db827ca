package deployments_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

// deploysWith returns the steps that deploy a template with parameters and expect it to succeed.
func deploysWith(template, parameters string) []armtest.Step {
	return []armtest.Step{
		{Do: "PUT " + deployment, Body: sent(template, parameters), Status: 201},
		{Do: "GET " + deployment, Status: 200, Wait: ended, Shows: map[string]string{"properties.provisioningState": `"Succeeded"`}},
	}
}

// rejects returns the step that expects a template to be rejected with an error that contains want.
func rejects(template, parameters, want string) []armtest.Step {
	return []armtest.Step{{Do: "PUT " + deployment, Body: sent(template, parameters), Status: 400, Has: want}}
}

func TestAllowedValues(t *testing.T) {
	t.Parallel()
	allowing := func(typ, values string) string {
		return `{"resources":[],"parameters":{"p":{"type":"` + typ + `","allowedValues":[` + values + `]}}}`
	}
	const pair, notAllowed = `{"a":1,"b":{"c":2,"d":3}}`, "not part of the allowed"
	armtest.RunAll(t, newWorld, map[string][]armtest.Step{
		"properties in another order": deploysWith(allowing("object", pair), `"p":{"value":{"b":{"d":3,"c":2},"a":1}}`),
		"in the elements of a list":   deploysWith(allowing("array", pair), `"p":{"value":[{"b":{"c":2,"d":3},"a":1}]}`),
		"an empty list":               deploysWith(allowing("string", ``), `"p":{"value":"a"}`),
		"another object":              rejects(allowing("object", pair), `"p":{"value":{"a":1,"b":{"c":3,"d":2}}}`, notAllowed),
		"elements in another order":   rejects(allowing("array", `[1,2]`), `"p":{"value":[2,1]}`, notAllowed),
	})
}

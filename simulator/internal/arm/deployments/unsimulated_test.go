package deployments_test

import (
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

const declaresP = `{"resources":[],"parameters":{"p":{"type":"string","defaultValue":""}}}`

// linkingParameters adds a parametersLink to the innermost deployment in a request.
func linkingParameters(request string) string {
	i := strings.LastIndex(request, `"mode"`)
	return request[:i] + `"parametersLink":{"uri":"https://example.invalid/p.json"},` + request[i:]
}

func TestUnsimulatedFeaturesAreNamed(t *testing.T) {
	t.Parallel()
	const service = `{"import":"k8s","type":"core/Service@v1","properties":{}}`
	tests := map[string][]armtest.Step{}
	for want, body := range map[string]string{
		"'@patch'":              sent(symbolic(`"a":`+table("a", `,"method":"PATCH"`)), ``),
		"'this.exists'":         sent(symbolic(`"a":`+table("a", `,"tags":{"a":"[string(empty(target('full')))]"}`)), ``),
		"assertion 'a'":         sent(`{"resources":[],"asserts":{"a":"[equals(1, 2)]"}}`, ``),
		"core/Service":          sent(symbolic(`"a":`+service+`,"b":`+service), ``),
		"an expression":         sent(declaresP, `"p":{"expression":"[externalInputs('p')]"}`),
		"parametersLink":        linkingParameters(sent(declaresP, ``)),
		"linked parameter file": linkingParameters(sent(resources(innerModule("m", ``, ``, declaresP)), ``)),
	} {
		tests[want] = []armtest.Step{{Do: "PUT " + deployment, Body: body, Status: 501, Has: want}}
	}
	armtest.RunAll(t, newWorld, tests)
}

func TestFeaturesWithoutEffectAreIgnored(t *testing.T) {
	t.Parallel()
	linked := func(template, parameters string) []armtest.Step {
		steps := deploysWith(template, parameters)
		steps[0].Body = linkingParameters(steps[0].Body)
		return steps
	}
	armtest.RunAll(t, newWorld, map[string][]armtest.Step{
		"parametersLink without parameters": linked(resources(), ``),
		"parametersLink beside all values":  linked(declaresP, `"p":{"value":"a"}`),
		"true assertion":                    succeeds(`{"resources":[],"asserts":{"a":"[equals(1, 1)]"}}`),
		"assertion about a resource":        succeeds(`{"resources":[` + table("a", ``) + `],"asserts":{"a":"[empty(reference('a').routes)]"}}`),
		"keywords on a module":              succeeds(symbolic(`"m":` + innerModule("m", `"asserts":{},"import":"az",`, ``, resources(table("a", ``))))),
	})
}

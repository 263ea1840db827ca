package deployments_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/alloctest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

// repeated returns a template that deploys another template count times.
func repeated(count int, template string) string {
	return resources(innerModule("[format('{0}-{1}', deployment().name, copyIndex())]", `"copy":{"name":"all","count":`+strconv.Itoa(count)+`},`, ``, template))
}

// TestHostileModules checks that nested modules share the limits of one deployment.
func TestHostileModules(t *testing.T) {
	testsize.SkipIfShort(t)
	for name, leaf := range map[string]string{
		"skipped resources": resources(table("[concat('t', copyIndex())]", `,"condition":false,"copy":{"name":"c","count":800}`)),
		"more modules":      repeated(800, resources()),
		"loops":             `{"resources":[],"variables":{"copy":[{"name":"a","count":300,"input":{"copy":[{"name":"b","count":300,"input":1}]}}]},"outputs":{"o":{"type":"int","value":"[length(variables('a'))]"}}}`,
		"large values":      `{"resources":[],"outputs":{"o":{"type":"int","value":"[length(map(range(0, 100), lambda('x', length(range(lambdaVariables('x'), 9000)))))]"}}}`,
		"large template":    `{"resources":[],"metadata":[` + strings.Repeat(`{},`, 30_000) + `{}]}`,
	} {
		t.Run(name, func(t *testing.T) {
			bomb := repeated(15, repeated(15, leaf))
			// The count of this loop is not known during validation.
			late := resources(table("a", ``), innerModule("m", ``, `"n":{"value":"[length(reference('a').provisioningState)]"}`,
				`{"parameters":{"n":{"type":"int"}},`+strings.Replace(repeated(0, bomb), `"count":0`, `"count":"[parameters('n')]"`, 1)[1:]))
			for phase, steps := range map[string][]armtest.Step{
				"validation": {{Do: "PUT " + deployment, Body: sent(resources(table("a", ``), innerModule("m", ``, ``, bomb)), ``), Status: 501, Has: "more than"}},
				"deployment": {
					{Do: "PUT " + deployment, Body: sent(late, ``), Status: 201},
					{Do: "GET " + deployment, Status: 200, Wait: ended, Has: `"provisioningState":"Failed" & more than`},
				},
			} {
				w := world()
				used := alloctest.Bytes(func() { w.Run(t, steps) }) >> 20
				t.Logf("%s allocated %d MB", phase, used)
				if used >= 512 {
					t.Errorf("%s allocated too much", phase)
				}
			}
		})
	}
}

func TestManyModules(t *testing.T) {
	t.Parallel()
	template := repeated(10, repeated(20, resources(table("[deployment().name]", ``))))
	world().Run(t, succeeds(template, shows("routeTables/d-9-19", "name", `"d-9-19"`)))
}

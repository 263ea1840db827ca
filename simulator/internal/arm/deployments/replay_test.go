package deployments_test

import (
	_ "embed"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

// legacyState was saved by commit ce8aab8. Its deployments had results that differ from Azure's,
// and the last one was still running.
//
//go:embed testdata/state-ce8aab8.json
var legacyState string

func TestLegacyDeploymentsKeepTheirResults(t *testing.T) {
	t.Parallel()
	const deployments, network = "Microsoft.Resources/deployments/", "Microsoft.Network/"
	state := legacyState
	for _, name := range []string{"loaded", "saved and loaded again"} {
		sim, err := simulator.Load(strings.NewReader(state), &simulator.Options{Clock: simulator.Manual()})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		w := &simtest.World{T: t, Sim: sim, Token: simtest.Bearer(t, sim)}
		providers := "/subscriptions/" + sim.Account().SubscriptionID + "/resourceGroups/g/providers/"
		// A new deployment uses the current rules, also after it is saved with the older ones.
		w.Must("PUT", providers+deployments+"new", sent(resources(table("[if(less('a', 'B'), 'alphabet', 'other')]", ``)), ``))
		sim.Advance(time.Minute)
		for path, want := range map[string]string{
			deployments + "late":               `"provisioningState":"Succeeded"`,
			deployments + "empty":              `"provisioningState":"Succeeded"`,
			deployments + "tags":               `"provisioningState":"Failed"`,
			deployments + "functions":          `"outputs":{"o":{"type":"String","value":1}}`,
			network + "privateEndpoints/sql":   `"requestMessage":"first"`,
			network + "routeTables/after":      `"name":"after"`,
			network + "routeTables/bytes":      `"name":"bytes"`,
			network + "routeTables/keys2":      `"name":"keys2"`,
			network + "routeTables/10.0.0.255": `"name":"10.0.0.255"`,
			network + "routeTables/unwanted":   `"name":"unwanted"`,
			network + "routeTables/running":    `"tags":{"A":"c","a":"b"}`,
			network + "routeTables/alphabet":   `"name":"alphabet"`,
		} {
			if got := string(kernel.Encode(w.Must("GET", providers+path, ""))); !strings.Contains(got, want) {
				t.Errorf("%s: %s is %s, want it to contain %s", name, path, got, want)
			}
		}
		var saved strings.Builder
		if err := sim.Save(&saved); err != nil {
			t.Fatal(err)
		}
		state = saved.String()
	}
}

// symbolicState has a deployment that uses symbolic names without a languageVersion, which was
// accepted when the state was saved.
//
//go:embed testdata/state-symbolic-names.json
var symbolicState string

func TestSavedSymbolicNamesStillLoad(t *testing.T) {
	t.Parallel()
	sim, err := simulator.Load(strings.NewReader(symbolicState), &simulator.Options{Clock: simulator.Manual()})
	if err != nil {
		t.Fatal(err)
	}
	w := &simtest.World{T: t, Sim: sim, Token: simtest.Bearer(t, sim)}
	w.Must("GET", "/subscriptions/"+sim.Account().SubscriptionID+"/resourceGroups/g/providers/Microsoft.Network/routeTables/a", "")
}

// TestUnusedVariableWithSecret saves a variable that is valid only with the original secret.
func TestUnusedVariableWithSecret(t *testing.T) {
	t.Parallel()
	const template = `{"parameters":{"password":{"type":"secureString"}},"variables":{"end":"[substring(parameters('password'), 15)]"},"resources":[]}`
	w := simtest.With(t, &simulator.Options{Record: true})
	w.Must("PUT", strings.TrimSuffix(w.Net, "Microsoft.Network")+deployment, sent(template, `"password":{"value":"longer than its replacement"}`))
	var saved strings.Builder
	if err := w.Sim.Save(&saved); err != nil {
		t.Fatal(err)
	}
	if _, err := simulator.Load(strings.NewReader(saved.String()), nil); err != nil {
		t.Error(err)
	}
}

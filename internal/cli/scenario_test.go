package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
)

func TestScenario(t *testing.T) {
	t.Chdir(t.TempDir())
	const text = `clusters: [{name: shop}]
networks:
  - {name: web, resourceGroup: apps}
  - {name: batch, resourceGroup: apps, addressPrefix: 10.1.0.0/16}
endpoints:
  - {name: working, state: Active}
  - {name: broken, state: Rejected}
`
	for file, content := range map[string]string{"scenario.yaml": text, "invalid.yaml": "endpoints:\n  - {name: a, state: Sleeping}\n"} {
		if err := os.WriteFile(file, []byte(content), 0o400); err != nil {
			t.Fatal(err)
		}
	}
	for _, step := range []struct {
		line string
		code int
		want string
	}{
		{"status broken --scenario scenario.yaml", exit.Done, "Rejected"},
		{"inspect working --scenario scenario.yaml --cluster shop", exit.Done, "reaches the endpoint: yes"},
		{"plan orders --scenario scenario.yaml", exit.Pending, "/apps/providers/Microsoft.Network/virtualNetworks/web/subnets/default"},
		{"audit --scenario scenario.yaml -o tsv", exit.Pending, "/subnets/default --scenario scenario.yaml"},
		{"status connected --scenario scenario.yaml", exit.Failed, "simulated"},
		{"connect orders --scenario scenario.yaml --simulator=state.json", exit.Done, "Active"},
		{"status orders --scenario scenario.yaml --simulator=state.json", exit.Done, "Active"},
		{"status orders --simulator=state.json", exit.Done, "Active"},
		{"status orders --scenario scenario.yaml", exit.Failed, "no such"},
		{"status --scenario invalid.yaml", exit.Usage, "invalid.yaml: line 2"},
		{"status --scenario missing.yaml", exit.Usage, "missing.yaml"},
		{"status --scenario scenario.yaml --simulator=false", exit.Usage, "cannot be used together"},
		{"__complete status --scenario scenario.yaml w", exit.Done, "working\tActive"},
	} {
		if r := invoke(t, nil, "", strings.Fields(step.line)...); r.code != step.code || !strings.Contains(r.out+r.log, step.want) {
			t.Errorf("got %+v, want %+v", r, step)
		}
	}
}

// TestSimulatorIgnoresEnvironment: what names the real clouds means nothing in the
// simulated ones.
func TestSimulatorIgnoresEnvironment(t *testing.T) {
	t.Parallel()
	env := map[string]string{base.EnvCluster: "1", base.EnvNodeGroup: "2", base.EnvSubscription: "3", base.EnvTiDBCloud: "https://example.com", base.EnvResourceManager: "https://example.com"}
	if r := invoke(t, env, "", "status", "connected", "--simulator"); r.code != exit.Done || !strings.Contains(r.out, "Active") {
		t.Errorf("%+v", r)
	}
}

func TestScenarioWarnsOfAFaultThatCannotFire(t *testing.T) {
	t.Parallel()
	scenario := writeScenario(t, `faults:
  - {method: PUT, path: privateEndpoints/*, status: 503}
  - {method: PUT, path: privateEndpoint/*, status: 503}
`)
	for _, flag := range []string{"--quiet", "--quiet=false"} {
		r := invoke(t, nil, "", "clusters", "--scenario", scenario, flag)
		if r.code != exit.Done || strings.Count(r.log, "can never fire") != 1 || !strings.Contains(r.log, `fault 2: path "privateEndpoint/*"`) {
			t.Errorf("%s: got %+v, want one warning about the second fault", flag, r)
		}
	}
	if r := invoke(t, nil, "", "__complete", "status", "--scenario", scenario, ""); strings.Contains(r.out+r.log, "fault") {
		t.Errorf("completion printed a warning: %+v", r)
	}
}

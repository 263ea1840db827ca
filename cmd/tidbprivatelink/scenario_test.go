package main

import (
	"os"
	"strings"
	"testing"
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
		{"status broken --scenario scenario.yaml", exitDone, "Rejected"},
		{"inspect working --scenario scenario.yaml --cluster shop", exitDone, "reaches the endpoint: yes"},
		{"plan orders --scenario scenario.yaml", exitPending, "/apps/providers/Microsoft.Network/virtualNetworks/web/subnets/default"},
		{"audit --scenario scenario.yaml -o tsv", exitPending, "/subnets/default --scenario scenario.yaml"},
		{"status connected --scenario scenario.yaml", exitFailed, "simulated"},
		{"connect orders --scenario scenario.yaml --simulator=state.json", exitDone, "Active"},
		{"status orders --scenario scenario.yaml --simulator=state.json", exitDone, "Active"},
		{"status orders --simulator=state.json", exitDone, "Active"},
		{"status orders --scenario scenario.yaml", exitFailed, "no such"},
		{"status --scenario invalid.yaml", exitUsage, "invalid.yaml: line 2"},
		{"status --scenario missing.yaml", exitUsage, "missing.yaml"},
		{"status --scenario scenario.yaml --simulator=false", exitUsage, "cannot be used together"},
		{"__complete status --scenario scenario.yaml w", exitDone, "working\tActive"},
	} {
		if r := invoke(t, nil, "", strings.Fields(step.line)...); r.code != step.code || !strings.Contains(r.out+r.log, step.want) {
			t.Errorf("got %+v, want %+v", r, step)
		}
	}
}

package loader

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// runCLI runs a command that must succeed against a state file, and returns the connections in that file.
type runCLI func(t *testing.T, state string, arguments ...string) map[string]connection

// buildCLI builds tidbprivatelink from the checkout that go.mod points to. It returns a function that runs a
// command which must succeed, and the path of the profiles file.
func buildCLI(t *testing.T) (run func(t *testing.T, arguments ...string) []byte, profiles string) {
	t.Helper()
	home := t.TempDir()
	checkout, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/tidb-azure/tidbprivatelink").Output()
	check(t, err)
	if out, err := exec.Command("go", "build", "-C", strings.TrimSpace(string(checkout)), "-o", home+"/bin/", "./cmd/tidbprivatelink").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	config := filepath.Join(home, "Library", "Application Support") // macOS has no variable for it
	return func(t *testing.T, arguments ...string) []byte {
		t.Helper()
		command := exec.Command(filepath.Join(home, "bin", "tidbprivatelink"), arguments...)
		command.Env = []string{"HOME=" + home, "XDG_CONFIG_HOME=" + config, "AppData=" + config}
		out, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v\n%s", arguments, err, out)
		}
		return out
	}, filepath.Join(config, "tidbprivatelink", "profiles.yaml")
}

func newCLI(t *testing.T) runCLI {
	t.Helper()
	run, _ := buildCLI(t)
	return func(t *testing.T, state string, arguments ...string) map[string]connection {
		t.Helper()
		run(t, append(arguments, "--simulator="+state, "--timeout=0")...)
		sim, err := simulator.Load(strings.NewReader(readFile(t, state)), nil)
		check(t, err)
		return connections(t, sim)
	}
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	check(t, err)
	return string(text)
}

func tempFile(t *testing.T, name, text string) string {
	t.Helper()
	name = filepath.Join(t.TempDir(), name)
	check(t, os.WriteFile(name, []byte(text), 0o600))
	return name
}

// TestWriteCLIData saves a state whose endpoints have the ownership tags of a fleet file.
func TestWriteCLIData(t *testing.T) {
	dir := outputDir(t)
	fleet, scenario := filepath.Join(dir, "fleet.yaml"), filepath.Join(dir, "scenario.yaml")
	cli, state := newCLI(t), filepath.Join(t.TempDir(), "state.json")
	cli(t, state, "fleet", "-f", fleet, "--scenario", scenario)
	write(t, dir, "cli-state.json.gz", readFile(t, state))
}

func TestCLIContinues(t *testing.T) {
	cli := newCLI(t)
	forEachRelease(t, func(t *testing.T, dir string) { continueCLI(t, cli, dir) })
}

func continueCLI(t *testing.T, cli runCLI, dir string) {
	fleet, scenario := filepath.Join(dir, "fleet.yaml"), filepath.Join(dir, "scenario.yaml")
	fresh := cli(t, filepath.Join(t.TempDir(), "state.json"), "fleet", "-f", fleet, "--scenario", scenario)
	state := tempFile(t, "state.json", read[string](t, dir, "cli-state.json.gz"))
	want := cli(t, state, "fleet", "-f", fleet, "--prune", "--dry-run") // pending changes would exit with 3
	if len(want) != 4 || !maps.EqualFunc(fresh, want, func(a, b connection) bool { return a.State == b.State && a.IPAddress == b.IPAddress }) {
		t.Fatalf("the scenario and the fleet file gave %+v, want the four endpoints %+v", fresh, want)
	}

	shorter, _, _ := strings.Cut(readFile(t, fleet), "  - {endpoint: billing")
	delete(want, "billing")
	if got := cli(t, state, "fleet", "-f", tempFile(t, "fleet.yaml", shorter), "--prune", "--yes"); !maps.Equal(got, want) {
		t.Errorf("after pruning, connections = %+v, want %+v", got, want)
	}
}

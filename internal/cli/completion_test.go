package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
)

// TestCompletion: shells are offered the commands, and the values of flags.
func TestCompletion(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"__complete con":                             "connect\tCreate",
		"__complete connect --output ":               "yaml",
		"__completeNoDesc connect --output ":         "yaml",
		"__complete connection-string x --format my": "mysql-cli",
		"__complete --simulator status con":          "connected\tActive",
		"__complete --simulator plan x --cluster ":   "cluster-1\t1077",
		"__complete --simulator plan x --cluster 10": "000\tcluster-1",
		"__complete --simulator connect x --subnet ": "/virtualNetworks/vnet/subnets/default",
		"__complete connect x --tag a=b --ta":        "--tag\t",
		"__complete status ":                         ":4\n", // nothing, and no files
	} {
		r := invoke(t, nil, "", strings.Split(line, " ")...)
		if r.code != exit.Done || !strings.Contains(r.out, want) {
			t.Errorf("%q: %+v, want %q", line, r, want)
		}
	}
}

// Cobra never releases a registered completion, or the App that it refers to.
func TestOrdinaryCommandRegistersNoCompletion(t *testing.T) {
	t.Parallel()
	var root *cobra.Command
	m, _, _ := machineFor(nil, "")
	code := base.Execute(t.Context(), []string{"connect", "--help"}, m, func(a *base.App) *cobra.Command {
		root = newRoot(a)
		return root
	})
	if code != exit.Done {
		t.Fatalf("exit code %d", code)
	}
	for _, c := range root.Commands() {
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if _, registered := c.GetFlagCompletionFunc(f.Name); registered {
				t.Errorf("%s registered a completion for --%s", c.Name(), f.Name)
			}
		})
	}
}

func TestBashReadsCompletion(t *testing.T) {
	t.Parallel()
	// On Windows, bash can be WSL's launcher, which fails if no distribution is installed.
	if err := exec.CommandContext(t.Context(), "bash", "-c", "true").Run(); err != nil {
		t.Skipf("this test needs bash: %v", err)
	}
	c := exec.CommandContext(t.Context(), "bash", "-n")
	c.Stdin = strings.NewReader(invoke(t, nil, "", "completion", "bash").out)
	if out, err := c.CombinedOutput(); err != nil {
		t.Errorf("bash does not read its completion: %v\n%s", err, out)
	}
}

func TestCompletionCreatesNoStateFile(t *testing.T) {
	t.Parallel()
	directory := t.TempDir()
	r := invoke(t, nil, "", "__complete", "--simulator="+filepath.Join(directory, "state.json"), "status", "con")
	if files, err := os.ReadDir(directory); err != nil || len(files) > 0 || !strings.Contains(r.out, "connected") {
		t.Errorf("got %+v and the files %v, %v; want a suggestion and no file", r, files, err)
	}
}

func TestNodeGroupCompletion(t *testing.T) {
	t.Parallel()
	scenario := writeScenario(t, `clusters: [{name: prod}, {name: books, nodeGroups: [{name: batch}, {name: "7"}]}]`)
	for line, want := range map[string]string{
		"status --node-group ":                  "DefaultGroup\tID\n",
		"export --cluster books --node-group ":  "DefaultGroup\tID\nbatch\tID\nID\t7\n",
		"fleet --cluster books --node-group 19": "ID\tDefaultGroup\nID\tbatch\nID\t7\n",
		"status --cluster boks --node-group ":   "",
	} {
		r := invoke(t, nil, "", append([]string{"__complete", "--scenario", scenario}, strings.Split(line, " ")...)...)
		if got := regexp.MustCompile(`19\d+`).ReplaceAllString(r.out, "ID"); got != want+":4\n" {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}

func writeScenario(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "scenario.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

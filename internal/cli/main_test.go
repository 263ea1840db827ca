package cli

import (
	"bytes"
	"context"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhome"
)

var update = flag.Bool("update", false, "rewrite the golden output; read the difference before you commit it")

func TestMain(m *testing.M) {
	// The golden files have POSIX quoting, which Git Bash's variable also selects on Windows.
	if err := os.Setenv("MSYSTEM", "MINGW64"); err != nil {
		panic(err)
	}
	os.Exit(testhome.Run(m))
}

// result is how a command ended and what it wrote.
type result struct {
	code     int
	out, log string
}

// machineFor returns a machine without a terminal whose environment is env. Its
// simulated clouds follow real time, which is the bubble's in a bubble.
func machineFor(env map[string]string, in string) (base.Machine, *bytes.Buffer, *bytes.Buffer) {
	var out, log bytes.Buffer
	return base.Machine{In: strings.NewReader(in), Out: &out, Log: &log, Getenv: func(name string) string { return env[name] }, Profiles: "profiles.yaml"}, &out, &log
}

// invoke runs a command line in a synctest bubble, where simulated minutes take no
// time and every second is exact.
func invoke(t *testing.T, env map[string]string, in string, args ...string) (r result) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { r = call(t.Context(), env, in, args...) })
	return r
}

// call runs a command line.
func call(ctx context.Context, env map[string]string, in string, args ...string) result {
	m, out, log := machineFor(env, in)
	code := Run(ctx, args, m)
	return result{code, out.String(), log.String()}
}

// filledIn splits a command line and then replaces its placeholders, whose values may contain spaces.
func filledIn(line string, placeholdersAndValues ...string) []string {
	replacer, args := strings.NewReplacer(placeholdersAndValues...), strings.Fields(line)
	for i, arg := range args {
		args[i] = replacer.Replace(arg)
	}
	return args
}

// golden compares text with a file in testdata.
func golden(t *testing.T, name, got string) {
	t.Helper()
	file := filepath.Join(testdata(t), name)
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s differs (-want +got), -update rewrites it:\n%s", name, diff)
	}
}

// testdata returns the folder of golden files, wherever the test has moved to.
func testdata(t *testing.T) string {
	t.Helper()
	return filepath.Join(sourceFolder, "testdata")
}

// sourceFolder is where the tests start.
var sourceFolder, _ = os.Getwd()

// commands returns all commands of the tree that can be run, or that only group
// others.
func commands() (all []*cobra.Command) {
	m, _, _ := machineFor(nil, "")
	var walk func(*cobra.Command)
	walk = func(c *cobra.Command) {
		all = append(all, c)
		for _, child := range c.Commands() {
			walk(child)
		}
	}
	walk(newRoot(&base.App{Machine: m}))
	return all
}

// Package scripts tests the scripts in .ci that run the other checks.
package scripts

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhome"
)

func TestMain(m *testing.M) { testhome.Run(m) }

// stub stands for a program or a check. It records its call, and fails if the call contains FAIL_ON.
// It prints GO_TEST_OUTPUT for the root module's full-size tests, and a sample for the race detector.
const stub = `#!/usr/bin/env bash
call="${0##*/} $*"
echo "${call% }" >>"$CHECKOUT/calls"
case $call in
modules*) printf '.\ntemporal\n' ;;
releases*) echo ca53e540 ;;
*"-C . test -v"*) printf %s "$GO_TEST_OUTPUT" ;;
"make race"*) echo '    a_test.go:9: matrix TestA ran 6 of 24 cases' ;;
esac
[[ -z $FAIL_ON || $call != *"$FAIL_ON"* ]]
`

// checkout is a directory with the real .ci/run and .ci/full, and a stub for everything that they call.
type checkout struct {
	t   *testing.T
	dir string
}

func newCheckout(t *testing.T) checkout {
	t.Helper()
	if _, err := exec.LookPath("bash"); err != nil || runtime.GOOS == "windows" {
		t.Skip("the scripts require Bash on Unix")
	}
	c := checkout{t, t.TempDir()}
	scripts, err := filepath.Abs("../../../.ci")
	c.must(err)
	entries, err := os.ReadDir(scripts)
	c.must(err)
	c.must(os.CopyFS(filepath.Join(c.dir, ".ci"), os.DirFS(scripts)))
	c.must(os.Mkdir(filepath.Join(c.dir, "bin"), 0o700))
	stubs := []string{"bin/go", "bin/make", "bin/temporal"}
	for _, entry := range entries {
		if !slices.Contains([]string{"run", "full", "setup", "skipped"}, entry.Name()) {
			stubs = append(stubs, ".ci/"+entry.Name())
		}
	}
	for _, name := range stubs {
		c.must(os.WriteFile(filepath.Join(c.dir, name), []byte(stub), 0o700))
	}
	return c
}

func (c checkout) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// result is the outcome of a command line.
type result struct {
	code   int
	output string
	calls  []string
}

// run runs a command line without CI, so that the scripts install nothing.
func (c checkout) run(line string, variables ...string) result {
	c.t.Helper()
	record := filepath.Join(c.dir, "calls")
	c.must(os.WriteFile(record, nil, 0o600))
	shell := exec.CommandContext(c.t.Context(), "bash", "-c", line)
	shell.Dir = c.dir
	path := filepath.Join(c.dir, "bin") + string(os.PathListSeparator) + os.Getenv("PATH")
	shell.Env = slices.Concat(os.Environ(), []string{"CI=", "CHECKOUT=" + c.dir, "PATH=" + path}, variables)
	output, err := shell.CombinedOutput()
	if shell.ProcessState == nil {
		c.t.Fatal(err)
	}
	calls, err := os.ReadFile(record)
	c.must(err)
	return result{shell.ProcessState.ExitCode(), string(output), strings.Split(strings.TrimSpace(string(calls)), "\n")}
}

// summary returns the lines of .ci/full after its last step, without the duration.
func (r result) summary() string {
	_, summary, _ := strings.Cut(r.output, "\n== Skipped\n")
	return regexp.MustCompile(`, after \d+ minutes`).ReplaceAllString(summary, "")
}

func TestRunStopsAtTheFirstFailure(t *testing.T) {
	c := newCheckout(t)
	passed := c.run(".ci/run")
	if passed.code != 0 || passed.calls[len(passed.calls)-1] != "manual" {
		t.Fatalf("got %+v, want a run that ends with .ci/manual", passed)
	}
	if steps, times := strings.Count(passed.output, "\n\n== ")+1, strings.Count(passed.output, " s of processor time\n"); steps != times {
		t.Errorf("got %d steps and %d durations:\n%s", steps, times, passed.output)
	}
	for _, step := range []string{"mod tidy", "make lint", "go test ./...", "go -C temporal test ./...", "race", "compat", "states ca53e540", "manual"} {
		failed := c.run(".ci/run", "FAIL_ON="+step)
		if last := failed.calls[len(failed.calls)-1]; failed.code != 1 || !strings.Contains(last, step) {
			t.Errorf("if %s fails: got the exit code %d after %q, want 1 after that step", step, failed.code, last)
		}
	}
}

func TestFullContinuesAfterAFailure(t *testing.T) {
	c := newCheckout(t)
	passed := c.run(".ci/full")
	if want := "\n== Failed steps: 0\n"; passed.code != 0 || passed.summary() != want {
		t.Fatalf("got %+v, want the summary %q", passed, want)
	}
	failed := c.run(".ci/full", "FAIL_ON=differential")
	if failed.code != 1 || !slices.Equal(failed.calls, passed.calls) {
		t.Errorf("got the exit code %d after %q, want 1 after %q", failed.code, failed.calls, passed.calls)
	}

	// Each printed command repeats its step alone, with the same arguments.
	commands, found := strings.CutPrefix(failed.summary(), "\n== Failed steps: 2\n")
	want := []string{
		"go test ./endpoint/internal/test/differential -seeds 100",
		"go test ./endpoint/internal/test/differential -seeds 2000 -run ^Test(Scenarios|FailFast|PruneByOwner)$",
	}
	if repeated := c.run(commands, "FAIL_ON=differential"); !found || repeated.code != 1 || !slices.Equal(repeated.calls, want) {
		t.Errorf("the summary %q ran %q with the exit code %d, want %q and 1", failed.summary(), repeated.calls, repeated.code, want)
	}
}

func TestFullReportsWhatDidNotRun(t *testing.T) {
	const omitted = "some tests omit cases at full size: make them follow testsize.Full\n\n== Failed steps: 1\n.ci/skipped full.log\n"
	for name, test := range map[string]struct {
		output, summary string
		code            int
	}{
		"complete matrix": {
			"=== RUN   TestA\n    a_test.go:9: matrix TestA ran 24 of 24 cases\n--- PASS: TestA (0.00s)\n",
			"\n== Failed steps: 0\n", 0,
		},
		"missing program of a parallel subtest": {
			"=== CONT  TestA/php\n=== CONT  TestB\n    b_test.go:3: a figure\n=== NAME  TestA/php\n    a_test.go:9: php is not installed\n" +
				"=== NAME  TestB\n    b_test.go:4: a figure\n--- PASS: TestA (0.00s)\n    --- SKIP: TestA/php (0.00s)\n",
			"TestA/php: a_test.go:9: php is not installed\n\n== Failed steps: 0\n", 0,
		},
		"skipped check": {
			"skipped: the Windows tests require Wine\n",
			"skipped: the Windows tests require Wine\n\n== Failed steps: 0\n", 0,
		},
		"sample": {
			"=== RUN   TestA\n    a_test.go:9: matrix TestA ran 2 of 24 cases\n--- PASS: TestA (0.00s)\n",
			"TestA: ran 2 of 24 cases\n" + omitted, 1,
		},
		"large run": {
			"=== RUN   TestA\n    a_test.go:9: large run: select it\n--- SKIP: TestA (0.00s)\n",
			"TestA: a_test.go:9: large run: select it\n" + omitted, 1,
		},
		"full size": {
			"=== RUN   TestA\n    a_test.go:9: full size: set it\n--- SKIP: TestA (0.00s)\n",
			"TestA: a_test.go:9: full size: set it\n" + omitted, 1,
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := newCheckout(t).run(".ci/full", "GO_TEST_OUTPUT="+test.output)
			if got.code != test.code || got.summary() != test.summary {
				t.Errorf("got the exit code %d and %q, want %d and %q", got.code, got.summary(), test.code, test.summary)
			}
		})
	}
}

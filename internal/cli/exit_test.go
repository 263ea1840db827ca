package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetdoc"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// TestExitCodes reaches every exit code of the table.
func TestExitCodes(t *testing.T) {
	t.Parallel()
	missing := filepath.Join(t.TempDir(), "missing")
	other := "/subscriptions/00000000-0000-0000-0000-000000000000/resourceGroups/g/providers/Microsoft.Network/virtualNetworks/v/subnets/s"
	reached := map[int]bool{exit.Interrupted: true} // by TestInterrupted
	for _, test := range []struct {
		line string
		code int
		log  string
	}{
		{"service --simulator", exit.Done, ""},
		{"--help", exit.Done, ""},
		{"--version", exit.Done, ""},
		{"status nowhere --simulator", exit.Failed, "Remedy: "},
		{"connect orders --simulator --subnet " + other, exit.Failed, "Remedy: "},
		{"service --simulator --cluster 1", exit.Failed, "Remedy: "},
		{"audit --simulator --cluster 1", exit.Failed, "Remedy: "},
		{"fleet -f MISSING --simulator", exit.Usage, missing},
		{"nonsense", exit.Usage, "nonsense"},
		{"connect", exit.Usage, "missing ENDPOINT"},
		{"service orders --simulator", exit.Usage, `unexpected argument "orders"`},
		{"connect a b --simulator", exit.Usage, "--simulator=FILE"},
		{"connect orders --nonsense", exit.Usage, "--nonsense"},
		{"connect orders --simulator --output xml", exit.Usage, "table, json, yaml"},
		{"connect orders --simulator --timeout -1s", exit.Usage, "--timeout"},
		{"connect orders --simulator=MISSING/world.json", exit.Usage, missing},
		{"connect orders --simulator=", exit.Usage, "empty"},
		{"connect orders --simulator --subnet nonsense", exit.Usage, "--subnet"},
		{"connect orders --simulator --max-replacements -1", exit.Usage, "--max-replacements"},
		{"connect a..b/c --simulator", exit.Usage, "ENDPOINT"},
		{"service", exit.Usage, base.EnvPublicKey},
		{"service --simulator --cluster no/slashes", exit.Usage, "Error: "},
		{"inspect connected --simulator --since yesterday", exit.Usage, "2026-01-02T15:04:05Z"},
		{"connection-string forgotten --simulator", exit.Failed, "tidbprivatelink accept"},
		{"disconnect never-was --simulator --yes", exit.Done, ""},
		{"status --simulator --wait", exit.Usage, "ENDPOINT"},
		{"disconnect connected --simulator", exit.Usage, "--yes"},
		{"connection-string connected --simulator --format telnet", exit.Usage, "mysql-cli"},
		{"fleet --simulator", exit.Usage, "file"},
		{"fleet fleet.yaml", exit.Usage, "use --file FILE"},
		{"fleet fleet.yaml --simulator", exit.Usage, "use --file FILE"},
		{"fleet --file fleet.yaml --simulator state.json", exit.Usage, "use --simulator=FILE"},
		{"plan orders --simulator", exit.Pending, ""},
		{"inspect forgotten --simulator", exit.Pending, ""},
		{"verify forgotten --simulator --ip 10.9.9.9", exit.Pending, ""},
		{"audit --simulator", exit.Pending, ""},
		{"plan connected --simulator", exit.Done, ""},
		{"connect orders --simulator --timeout 2m", exit.TimedOut, "--simulator=FILE"},
		{"status forgotten --simulator --wait", exit.Failed, "tidbprivatelink accept"},
	} {
		t.Run(test.line, func(t *testing.T) {
			r := invoke(t, nil, "", filledIn(test.line, "MISSING", missing)...)
			if reached[test.code] = true; r.code != test.code || !strings.Contains(r.log, test.log) {
				t.Errorf("exit code %d, want %d with %q, after:\n%s%s", r.code, test.code, test.log, r.out, r.log)
			}
			if r.code == exit.Usage && !strings.Contains(r.log, "--help' for usage") {
				t.Errorf("the help is not mentioned:\n%s", r.log)
			}
		})
	}
	for _, e := range exit.Codes() {
		if !reached[e.Value] {
			t.Errorf("nothing has reached exit code %d, %s", e.Value, e.Meaning)
		}
	}
}

// interruption interrupts the command some time after it was begun.
func interruption(t *testing.T, after time.Duration) context.Context {
	ctx, cancel := context.WithCancelCause(t.Context())
	timer := time.AfterFunc(after, func() { cancel(problem.ErrInterrupted) })
	t.Cleanup(func() { timer.Stop() })
	return ctx
}

// TestInterrupted: whenever a command is interrupted or its time is over, it says how
// to go on, and the same command goes on to the end.
func TestInterrupted(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for line, test := range map[string]struct {
		last time.Duration // at which it is not done yet
		end  string
	}{
		"connect orders --simulator=FILE":             {5 * time.Minute, "Active"},
		"status orders --wait --simulator=FILE":       {5 * time.Minute, "Active"},
		"disconnect connected --yes --simulator=FILE": {time.Minute, "disconnected"},
		"fleet -f FLEET --simulator=FILE":             {5 * time.Minute, "Active"},
	} {
		for _, after := range []time.Duration{0, time.Second, 15 * time.Second, time.Minute, 5 * time.Minute} {
			for _, signal := range []bool{true, false} {
				if after > test.last {
					continue
				}
				cases.Add(fmt.Sprint(line, after, signal), func(t *testing.T) {
					t.Parallel()
					synctest.Test(t, func(t *testing.T) { interruptAndGoOn(t, line, test.end, after, signal) })
				})
			}
		}
	}
	cases.Run()
}

func interruptAndGoOn(t *testing.T, line, end string, after time.Duration, signal bool) {
	folder := t.TempDir()
	file, fleet := filepath.Join(folder, "world.json"), filepath.Join(folder, "fleet.yaml")
	if err := os.WriteFile(fleet, []byte(fleetdoc.Example), 0o600); err != nil {
		t.Fatal(err)
	}
	args := filledIn(line, "FILE", file, "FLEET", fleet)
	if args[0] == "status" { // somebody has to accept it first
		if r := call(interruption(t, time.Minute), nil, "", "connect", "orders", "--simulator="+file); r.code != exit.Interrupted {
			t.Fatalf("connect ended with exit code %d:\n%s", r.code, r.log)
		}
		after = min(after, 4*time.Minute)
	}
	ctx, want, first := interruption(t, after), exit.Interrupted, args
	if !signal {
		ctx, want, first = t.Context(), exit.TimedOut, append(slices.Clone(args), "--timeout", (after+1).String())
	}
	r := call(ctx, nil, "", first...)
	again := "run the same command:\n  " + problem.CommandLine(first) + "\n"
	if !signal && args[0] == "disconnect" { // its timeouts are shorter than a confirmation
		again = "To resume, run:\n  " + problem.CommandLine(args) + "\n"
	}
	if r.code != want || !strings.HasSuffix(r.log, again) || r.code == exit.Interrupted && strings.Contains(r.out, end) {
		t.Errorf("exit code %d, want %d and at the end %q; it wrote\n%s%s", r.code, want, again, r.out, r.log)
	}
	if r := call(t.Context(), nil, "", args...); r.code != exit.Done || !strings.Contains(r.out, end) {
		t.Errorf("going on ended with exit code %d:\n%s%s", r.code, r.out, r.log)
	}
}

// TestOutputFails: a device that takes no data fails the command.
func TestOutputFails(t *testing.T) {
	t.Parallel()
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skip(err)
	}
	defer full.Close()
	synctest.Test(t, func(t *testing.T) {
		m, _, log := machineFor(nil, "")
		m.Out = full
		if code := Run(t.Context(), []string{"service", "--simulator"}, m); code != exit.Failed || !strings.Contains(log.String(), "cannot write output") {
			t.Errorf("exit code %d and %q", code, log)
		}
	})
}

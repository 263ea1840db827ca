package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
)

// TestTags checks that each --tag is one tag, even if its value contains commas or quotes.
func TestTags(t *testing.T) {
	t.Parallel()
	var w wish
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	w.allFlags(flags)
	if err := flags.Parse([]string{"--tag", `k=say "hi"`, "--tag=list=x,y=z", "--tag", "empty="}); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[string]string{"k": `say "hi"`, "list": "x,y=z", "empty": ""}, w.tags); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	for _, bad := range []string{"x", "=x", ""} {
		if err := flags.Parse([]string{"--tag", bad}); err == nil {
			t.Errorf("%q is taken for a tag", bad)
		}
	}
}

// TestHostileText checks that escape sequences in a fleet file are not printed, and that a profile
// preserves a multi-line value.
func TestHostileText(t *testing.T) {
	t.Parallel()
	r := invoke(t, nil, "endpoints:\n- {endpoint: a, \"\\e]0;x\\a\\nm\": b}\n", "fleet", "-f", "-", "--simulator")
	for line := range strings.Lines(r.log) {
		if strings.ContainsFunc(strings.TrimSuffix(line, "\n"), unicode.IsControl) {
			t.Errorf("it writes %q", line)
		}
	}
	if r.code != exitUsage {
		t.Errorf("%+v", r)
	}
	m, out, log := machineFor(nil, "")
	m.profiles = filepath.Join(t.TempDir(), "profiles.yaml")
	const lines = "\tv/\ns"
	if code := run(t.Context(), []string{"config", "set", "subnet", lines}, m); code != exitDone {
		t.Errorf("exit code %d\n%s", code, log)
	}
	out.Reset()
	var kept map[string]string
	if code := run(t.Context(), []string{"config", "get", "subnet", "-o", "json"}, m); code != exitDone || json.Unmarshal(out.Bytes(), &kept) != nil || kept["subnet"] != lines {
		t.Errorf("exit code %d, it prints %q\n%s", code, out, log)
	}
}

// TestFleetFiles checks that a malformed file gets an example, and that an invalid value is
// reported with its entry and line.
func TestFleetFiles(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"name,subnet\norders,v/s\n":             fleetExample,
		"| name | subnet |\n| --- | --- |\n":    fleetExample,
		"orders\nbilling\n":                     fleetExample,
		"- orders\n- billing\n":                 fleetExample,
		"- endpoint: orders\n":                  fleetExample,
		"endpoints:\n- orders\n":                fleetExample,
		"endpoints:\n\t- endpoint: orders\n":    "Line 2 is indented with a tab",
		"endpoints: orders\n":                   fleetExample,
		"endpoints:\n  orders: {subnet: v/s}\n": fleetExample,
		"":                                      fleetExample,
		"endpoints:\n- endpoint: a\n- endpoint: b\n  maxReplacements: many\n":    `entry 2 ("b") at line 4: maxReplacements must be an integer, but is "many"`,
		"endpoints:\n- endpoint: [a]\n- endpoint: b\n  tags: x\n":                `line 4: tags must be a mapping`,
		"endpoints:\n- &a {endpoint: a, subnet: v/s}\n- {<<: *a, endpoint: a}\n": "duplicate of entry 1",
	} {
		r := invoke(t, nil, text, "fleet", "-f", "-", "--simulator", "--dry-run")
		if r.code != exitUsage || !strings.Contains(r.log, want) || strings.Contains(r.log, "main.") || strings.Contains(r.log, "yaml.Node") {
			t.Errorf("%q: exit code %d, want %q:\n%s", text, r.code, want, r.log)
		}
	}
}

// TestNothingDone checks that unknown and incomplete commands do not exit with 0.
func TestNothingDone(t *testing.T) {
	t.Parallel()
	for line, code := range map[string]int{
		"completion install": exitUsage, "config edit": exitUsage, "config get": exitUsage, "config get subnet": exitFailed, "config get password": exitUsage,
		"config view": exitDone, "config": exitDone, "version": exitDone, "status -A x --simulator": exitUsage, "status --wait --watch x --simulator": exitUsage,
	} {
		m, out, log := machineFor(nil, "")
		m.profiles = filepath.Join(t.TempDir(), "profiles.yaml")
		if got := run(t.Context(), strings.Fields(line), m); got != code || out.Len()+log.Len() == 0 {
			t.Errorf("%s: exit code %d, want %d\n%s%s", line, got, code, out, log)
		}
	}
}

// TestTinyTerminal: no terminal is too narrow.
func TestTinyTerminal(t *testing.T) {
	t.Parallel()
	for _, width := range []int{1, 4, 19} {
		for _, line := range []string{"status --simulator", "inspect connected --simulator", "audit --simulator", "--help"} {
			synctest.Test(t, func(t *testing.T) {
				m, out, log := machineFor(nil, "")
				m.width = width
				if code := run(t.Context(), strings.Fields(line), m); code == exitFailed || out.Len() == 0 {
					t.Errorf("%s on %d columns: exit code %d\n%s", line, width, code, log)
				}
			})
		}
	}
}

// TestFormats checks that -o name prints valid arguments and that -o tsv separates fields with
// tabs.
func TestFormats(t *testing.T) {
	t.Parallel()
	ids := strings.Fields(invoke(t, nil, "", "status", "--simulator", "-o", "name").out)
	if len(ids) != 2 {
		t.Fatalf("the names are %q", ids)
	}
	r := invoke(t, nil, "", "status", "--simulator", "-o", "tsv")
	if lines := strings.Split(r.out, "\n"); len(lines) != 3 || len(strings.Split(lines[0], "\t")) != 4 || !strings.HasSuffix(lines[0], "\t"+ids[0]) || !strings.HasPrefix(lines[1], "Discovered\t\t\t") {
		t.Errorf("the cells are %q", r.out)
	}
	if r := invoke(t, nil, "", "status", ids[0], "--simulator", "-o", "wide"); r.code != exitDone || !strings.Contains(r.out, ids[0]) {
		t.Errorf("%+v", r)
	}
}

// TestWatch checks that --watch prints each change once.
func TestWatch(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim, s := newSession(t)
		m, out, _ := machineFor(nil, "")
		a := &app{machine: m, output: formatTable}
		time.AfterFunc(time.Minute, func() {
			if err := sim.RejectConnection(sim.Snapshot().PrivateEndpoints[0].ID, "no"); err != nil {
				t.Error(err)
			}
		})
		err := a.watch(interruption(t, 5*time.Minute), s, func() (*document, error) { return names{}.list(t.Context(), s, false) })
		if err == nil || strings.Count(out.String(), "ENDPOINT") != 2 || strings.Count(out.String(), "Active") != 1 || strings.Count(out.String(), "Rejected") != 1 {
			t.Errorf("%v, it printed\n%s", err, out)
		}
	})
}

// TestOverriddenProfile checks the warning when an environment variable overrides a selected
// profile.
func TestOverriddenProfile(t *testing.T) {
	t.Parallel()
	m, _, log := machineFor(map[string]string{envCluster: "9"}, "")
	m.profiles = filepath.Join(t.TempDir(), "profiles.yaml")
	if code := run(t.Context(), []string{"config", "set", "cluster", "1", "--profile", "work"}, m); code != exitDone {
		t.Fatalf("exit code %d\n%s", code, log)
	}
	for profile, told := range map[string]bool{"work": true, "": false} {
		log.Reset()
		(&app{machine: m, profile: profile}).tellOverridden()
		if strings.Contains(log.String(), "TIDBCLOUD_CLUSTER_ID=9 overrides cluster 1") != told {
			t.Errorf("profile %q: it says %q", profile, log)
		}
	}
}

// A value that the library rejects is reported with its entry and line, and the other endpoints
// continue.
func TestBadValueInAFleet(t *testing.T) {
	t.Parallel()
	const file = "endpoints:\n- endpoint: a\n- endpoint: b\n  ip: 10.0.0.999\n"
	for _, mode := range []string{"--dry-run=true", "--dry-run=false"} {
		r := invoke(t, nil, file, "fleet", "-f", "-", "--simulator", mode)
		if r.code != exitFailed || !strings.Contains(r.log, `entry 2 ("b") at line 3: `) || !strings.Contains(r.log, "10.0.0.999") {
			t.Errorf("%s: exit code %d:\n%s", mode, r.code, r.log)
		}
	}
}

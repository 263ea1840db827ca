package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
)

// TestRealExamples runs the examples that need an account against the simulator, with their
// placeholders filled in and with the endpoint "orders" connected unless the example creates it.
func TestRealExamples(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("fleet.yaml", []byte(fleetExample), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range commands() {
		for _, line := range examples(t, c) {
			if !needsAccount(line) {
				continue
			}
			synctest.Test(t, func(t *testing.T) {
				_, s := newSession(t)
				state := "--simulator=" + filepath.Join(t.TempDir(), "state.json")
				if line[0] != "connect" && line[0] != "fleet" {
					if r := call(t.Context(), nil, "", "connect", "orders", state); r.code != exitDone {
						t.Fatalf("%+v", r)
					}
				}
				filled := strings.NewReplacer("prod", "cluster-1", `"$SUBNET_ID"`, s.defaults.subnet, `"$SUBSCRIPTION_ID"`, s.defaults.subscription).Replace(strings.Join(line, " "))
				want := exitDone
				if line[0] == "audit" {
					want = exitPending // the endpoint "forgotten"
				}
				if r := call(t.Context(), nil, "", append(strings.Fields(filled), state)...); r.code != want {
					t.Errorf("%s: got %+v, want exit code %d", filled, r, want)
				}
			})
		}
	}
}

func TestFleetExampleCreatesNoDuplicates(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		state := "--simulator=" + filepath.Join(t.TempDir(), "state.json")
		if r := call(t.Context(), nil, fleetExample, "fleet", "-f", "-", state); r.code != exitDone {
			t.Fatalf("%+v", r)
		}
		if r := call(t.Context(), nil, "", "audit", "-o", "name", state); len(strings.Fields(r.out)) != 1 || lastSegment(r.out) != forgottenName+"\n" {
			t.Errorf("got %+v, want findings for %q only", r, forgottenName)
		}
	})
}

func TestDocumentedFleetFieldsExist(t *testing.T) {
	t.Parallel()
	for _, field := range fleetFields() {
		if _, problems := parseFleet(strings.NewReader("endpoints: [{" + field[0] + ": null}]")); problems != nil {
			t.Errorf("%s: %v", field[0], problems)
		}
	}
}

func TestCommandsAreOnTheFirstScreen(t *testing.T) {
	t.Parallel()
	m, out, _ := machineFor(nil, "")
	m.width = 80
	run(t.Context(), []string{"--help"}, m)
	screen := strings.Join(strings.Split(out.String(), "\n")[:24], "\n")
	for _, c := range commands()[0].Commands() {
		if c.IsAvailableCommand() && !strings.Contains(screen, "\n  "+c.Name()+" ") {
			t.Errorf("%s is not in the first 24 lines:\n%s", c.Name(), screen)
		}
	}
}

func TestSwitchesShowNoValue(t *testing.T) {
	t.Parallel()
	for _, c := range commands() {
		r := invoke(t, nil, "", append(strings.Fields(c.CommandPath())[1:], "--help")...)
		if r.code != exitDone || !strings.Contains(r.out, "--quiet  ") || !strings.Contains(r.out, "--simulator[=FILE]") || strings.Contains(r.out, "true|false") {
			t.Errorf("%s: %+v", c.CommandPath(), r)
		}
	}
}

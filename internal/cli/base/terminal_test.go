package base_test

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/cli"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// terminal runs commands whose prompt a person answers after a delay. It must be used in a synctest bubble.
type terminal struct {
	t       *testing.T
	machine base.Machine
	dir     string
	env     map[string]string
	flags   []string // added to every command

	mu     sync.Mutex
	screen strings.Builder // stdout and stderr of the last command
}

// newTerminal returns a terminal whose commands use the built-in simulator with a scenario and a state file.
func newTerminal(t *testing.T, speed float64, scenario string) *terminal {
	term := &terminal{t: t, machine: base.TerminalMachine(speed), dir: t.TempDir(), env: map[string]string{base.EnvNoColor: "1"}}
	term.flags = []string{"--scenario", term.writeFile("scenario.yaml", scenario), "--simulator=" + term.stateFile()}
	return term
}

func (term *terminal) stateFile() string { return filepath.Join(term.dir, "state.json") }

func (term *terminal) writeFile(name, text string) string {
	term.t.Helper()
	path := filepath.Join(term.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		term.t.Fatal(err)
	}
	return path
}

func (term *terminal) Write(p []byte) (int, error) {
	term.mu.Lock()
	defer term.mu.Unlock()
	return term.screen.Write(p)
}

// run runs a command, types the input some time after its prompt, and checks the exit code. It returns the
// duration of the command.
func (term *terminal) run(line, input string, delay time.Duration, wantCode int) time.Duration {
	term.t.Helper()
	term.screen.Reset()
	m := term.machine
	m.In, m.Out, m.Log = io.MultiReader(slowReader{term.t.Context(), delay}, strings.NewReader(input)), term, term
	m.Getenv = func(name string) string { return term.env[name] }
	m.Hidden = m.Ask
	start := time.Now()
	if code := cli.Run(term.t.Context(), append(strings.Fields(line), term.flags...), m); code != wantCode {
		term.t.Fatalf("%s: got exit code %d, want %d\n%s", line, code, wantCode, &term.screen)
	}
	return time.Since(start)
}

func (term *terminal) wantOnScreen(text string) {
	term.t.Helper()
	if !strings.Contains(term.screen.String(), text) {
		term.t.Errorf("want %q on the screen, got\n%q", text, &term.screen)
	}
}

// resources counts what the clouds contain.
type resources struct{ endpoints, registrations int }

func (term *terminal) wantResources(want resources) {
	term.t.Helper()
	state, err := os.ReadFile(term.stateFile())
	if err != nil {
		term.t.Fatal(err)
	}
	sim, err := simulator.Load(bytes.NewReader(state), nil)
	if err != nil {
		term.t.Fatal(err)
	}
	now := sim.Snapshot()
	if got := (resources{len(now.PrivateEndpoints), len(now.Connections)}); got != want {
		term.t.Errorf("got %+v, want %+v", got, want)
	}
}

// slowReader is an empty reader that returns after a delay, or when its context ends.
type slowReader struct {
	ctx   context.Context
	delay time.Duration
}

func (r slowReader) Read([]byte) (int, error) {
	select {
	case <-time.After(r.delay):
	case <-r.ctx.Done():
	}
	return 0, io.EOF
}

//go:build unix

package command

import (
	"bufio"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestHangupSavesTheState(t *testing.T) {
	if state := os.Getenv("HANGUP_TEST_STATE"); state != "" { // this is the child process
		os.Args = []string{os.Args[0], "-state", state}
		Main("privatelinksim", Options{})
		return
	}
	t.Parallel()
	if signal.Ignored(syscall.SIGHUP) {
		t.Skip("the test runs under nohup")
	}
	state := filepath.Join(t.TempDir(), "state.json")
	server := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestHangupSavesTheState$")
	server.Env = append(os.Environ(), "HANGUP_TEST_STATE="+state)
	out, err := server.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(out); lines.Scan() && lines.Text() != "# ready"; {
	}
	if err := server.Process.Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	if err := server.Wait(); err != nil {
		t.Errorf("the server ended with %v", err)
	}
	if got := inFolder(t, state); got != "state.json" {
		t.Errorf("the directory contains %q, want only the state file", got)
	}
}

// A user runs "privatelinksim -state FILE -log 2>&1 | tee LOG" with the web UI open, and presses Ctrl+C,
// which also ends tee. The server logs the end of the UI's event stream. It must still save its state.
func TestInterruptSavesTheStateAfterTheLogPipeCloses(t *testing.T) {
	if state := os.Getenv("PIPE_TEST_STATE"); state != "" { // this is the child process
		os.Args = []string{os.Args[0], "-state", state, "-log", "-http"}
		Main("privatelinksim", Options{})
		return
	}
	t.Parallel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	state := filepath.Join(t.TempDir(), "state.json")
	server := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	server.Env = append(os.Environ(), "PIPE_TEST_STATE="+state, "TMPDIR="+t.TempDir())
	log, err := server.StderrPipe()
	check(err)
	check(server.Start())
	line, err := bufio.NewReader(log).ReadString('\n')
	check(err)
	ui, ok := strings.CutPrefix(strings.TrimSpace(line), "Web UI: ")
	if !ok {
		t.Fatal(line)
	}
	added, err := http.Post(ui+"commands/AddProject", "application/json", strings.NewReader(`{"name":"payments"}`))
	check(err)
	check(added.Body.Close())
	events, err := http.Get(ui + "events")
	check(err)
	defer func() { _ = events.Body.Close() }()
	if added.StatusCode != http.StatusOK || events.StatusCode != http.StatusOK {
		t.Fatal(added.Status, events.Status)
	}

	check(log.Close())
	check(server.Process.Signal(os.Interrupt))
	ended := server.Wait()
	text, err := os.ReadFile(state)
	if check(err); !strings.Contains(string(text), "payments") {
		t.Error("the state file does not have the new project; the server ended with", ended)
	}
}

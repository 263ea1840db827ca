//go:build unix

package command

import (
	"bufio"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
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

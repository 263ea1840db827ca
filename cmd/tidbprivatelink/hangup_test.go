package main

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
)

// TestProcessOutlivesItsReaders closes the pipes of a real process, or sends it SIGHUP, and checks
// that the deletion is completed and saved.
func TestProcessOutlivesItsReaders(t *testing.T) {
	t.Parallel()
	closed := func(t *testing.T) *os.File {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		_ = r.Close()
		t.Cleanup(func() { _ = w.Close() })
		return w
	}
	for _, how := range []string{"closed pipe", "SIGHUP"} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			if how == "SIGHUP" && !canSignal {
				t.Skip("Windows has no SIGHUP")
			}
			state := "--simulator=" + filepath.Join(t.TempDir(), "state.json")
			c, code := process(t, nil, "disconnect", "connected", "--yes", state), 0
			if how == "SIGHUP" {
				code, _ = signalAt(t, c, "delete", syscall.SIGHUP, func(string) {})
			} else {
				c.Stdout, c.Stderr = closed(t), closed(t)
				code = codeOf(t, c.Run(), c)
			}
			if out, err := process(t, nil, "status", "-o", "name", state).Output(); code != exit.Done || err != nil || strings.Contains(string(out), "connected") {
				t.Errorf("exit code %d; status then returned %s, %v", code, out, err)
			}
		})
	}
	t.Run("watch", func(t *testing.T) {
		t.Parallel()
		c := process(t, nil, "status", "--watch", "--simulator")
		c.Stdout = closed(t)
		if code := codeOf(t, c.Run(), c); code != exit.Done {
			t.Errorf("exit code %d", code)
		}
	})
}

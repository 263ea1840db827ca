package main

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestHangupStopsOnlyBeforeAChange(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]int{"disconnect connected --yes": exitDone, "connect orders": exitDone, "status --watch": exitInterrupted, "audit": exitInterrupted} {
		synctest.Test(t, func(t *testing.T) {
			m, _, log := machineFor(nil, "")
			hangup := make(chan os.Signal, 1)
			m.hangup = hangup
			time.AfterFunc(5*time.Second, func() { hangup <- syscall.SIGHUP })
			start := time.Now()
			if code := run(t.Context(), append(strings.Fields(line), "--simulator"), m); code != want || time.Since(start) < 5*time.Second {
				t.Errorf("%s: exit code %d after %s, want %d\n%s", line, code, time.Since(start), want, log)
			}
		})
	}
}

// TestProcessOutlivesItsReaders closes the pipes of a real process, or sends it SIGHUP, and checks
// that the deletion is completed and saved.
func TestProcessOutlivesItsReaders(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("Windows has neither SIGHUP nor SIGPIPE")
	}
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
			state := "--simulator=" + filepath.Join(t.TempDir(), "state.json")
			c, code := process(t, nil, "disconnect", connectedName, "--yes", state), 0
			if how == "SIGHUP" {
				code, _ = signalAt(t, c, "delete", syscall.SIGHUP, func(string) {})
			} else {
				c.Stdout, c.Stderr = closed(t), closed(t)
				code = codeOf(t, c.Run(), c)
			}
			if r := invoke(t, nil, "", "status", "-o", "name", state); code != exitDone || r.code != exitDone || strings.Contains(r.out, connectedName) {
				t.Errorf("exit code %d, and then %+v", code, r)
			}
		})
	}
	t.Run("watch", func(t *testing.T) {
		t.Parallel()
		c := process(t, nil, "status", "--watch", "--simulator")
		c.Stdout = closed(t)
		if code := codeOf(t, c.Run(), c); code != exitDone {
			t.Errorf("exit code %d", code)
		}
	})
}

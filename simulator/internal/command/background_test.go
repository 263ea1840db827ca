package command

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"testing"
)

func TestStopRemovesTheEmptyLog(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	if err := run(t.Context(), "privatelinksim", Options{}, []string{"-background", "-http"}, &out, io.Discard); err != nil {
		t.Fatal(err)
	}
	pid, err := strconv.Atoi(exported(out.String(), "PRIVATELINKSIM_PID"))
	if err != nil {
		t.Fatal(err)
	}
	server, err := os.FindProcess(pid)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Kill() // in case -stop failed
		_, _ = server.Wait()
	})
	logFile := exported(out.String(), "PRIVATELINKSIM_LOG_FILE")
	if _, err := os.Stat(logFile); err != nil {
		t.Fatal(err)
	}
	if err := runStop(t, exported(out.String(), "PRIVATELINKSIM_URL")); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(logFile); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the empty log file remains: %v", err)
	}
}

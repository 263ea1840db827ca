//go:build unix

package command

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testport"
)

func TestBackground(t *testing.T) {
	t.Parallel()
	state := filepath.Join(t.TempDir(), "state.json")
	var out strings.Builder
	if err := run(t.Context(), "privatelinksim", Options{}, []string{"-background", "-http", "-state", state}, &out, io.Discard); err != nil {
		t.Fatal(err)
	}
	pid, err := strconv.Atoi(exported(out.String(), "PRIVATELINKSIM_PID"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		server, _ := os.FindProcess(pid) // always succeeds on Unix
		if err := server.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		if ended, err := server.Wait(); err != nil || !ended.Success() {
			t.Errorf("the server ended with %v, %v", ended, err)
		}
		if _, err := os.Stat(exported(out.String(), "PRIVATELINKSIM_LOG_FILE")); !os.IsNotExist(err) {
			t.Errorf("the empty log file remains: %v", err)
		}
	})
	if group, err := syscall.Getpgid(pid); err != nil || group != pid {
		t.Errorf("the server %d is in process group %d (%v), so it gets the terminal's signals", pid, group, err)
	}
	url := exported(out.String(), "PRIVATELINKSIM_URL")
	if response, text := call(t, http.DefaultClient, "GET", url+"/_sim/health", ""); response.StatusCode != http.StatusOK {
		t.Errorf("the server is not ready: %s", text)
	}
	for want, args := range map[string][]string{
		`line 1: state is "Actve"`:     {"-scenario", writeScenario(t, "endpoints: [{name: web, state: Actve}]")},
		"address already in use":       {"-listen", strings.TrimPrefix(url, "http://")},
		"-scenario: open missing.yaml": {"-scenario", "missing.yaml"},
		"cannot write the -env file":   {"-env", filepath.Join(state, "sim.env")},
	} {
		if err := run(t.Context(), "privatelinksim", Options{}, append(args, "-background"), io.Discard, io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", args, err, want)
		}
	}
}

func TestBackgroundLogsGatewayMessages(t *testing.T) {
	t.Parallel()
	args := []string{"-background", "-quiet", "-backend", testport.Reserve(t), "-scenario", writeScenario(t, "endpoints: [{name: web}]")}
	var out strings.Builder
	if err := run(t.Context(), "privatelinksim", Options{}, args, &out, io.Discard); err != nil {
		t.Fatal(err)
	}
	logFile := exported(out.String(), "PRIVATELINKSIM_LOG_FILE")
	t.Cleanup(func() { _ = os.Remove(logFile) })
	pid, err := strconv.Atoi(exported(out.String(), "PRIVATELINKSIM_PID"))
	if err != nil {
		t.Fatal(err)
	}
	server, _ := os.FindProcess(pid) // always succeeds on Unix
	if err := server.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if ended, err := server.Wait(); err != nil || !ended.Success() {
		t.Errorf("the server ended with %v, %v", ended, err)
	}
	if logged, err := os.ReadFile(logFile); err != nil || strings.Count(string(logged), " leads to ") != 1 {
		t.Errorf("the log contains %q, %v; want the address of one endpoint", logged, err)
	}
}

// A pipe can be read only once, and its path is valid only in the process that has it open.
func TestBackgroundReadsScenarioFromPipe(t *testing.T) {
	t.Parallel()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = r.Close() }()
	_, err = io.WriteString(w, "clusters: [{id: 1234}]")
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	var out, log strings.Builder
	if err := run(t.Context(), "privatelinksim", Options{}, []string{"-background", "-scenario", fmt.Sprint("/dev/fd/", r.Fd())}, &out, &log); err != nil {
		t.Fatal(err)
	}
	if got := exported(out.String(), "TIDBCLOUD_CLUSTER_ID"); got != "1234" {
		t.Errorf("the cluster is %q, want 1234", got)
	}
	_, printed, _ := strings.Cut(log.String(), " -stop ")
	if err := runStop(t, strings.Fields(printed)...); err != nil {
		t.Errorf("the printed stop command failed: %v", err)
	}
}

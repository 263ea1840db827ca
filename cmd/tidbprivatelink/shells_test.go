package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/common/shell"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testshell"
)

// inShell returns a shell in which the test binary acts as the CLI. The shell has credentials for
// clouds that must get no request.
func inShell(t *testing.T, name string, lines ...string) *exec.Cmd {
	t.Helper()
	clouds := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		t.Errorf("the user's own clouds got %s %s", r.Method, r.URL)
		w.WriteHeader(http.StatusBadRequest)
	}))
	t.Cleanup(clouds.Close)
	c := testshell.Command(t, name, lines...)
	c.Dir = t.TempDir()
	c.Env = append(c.Env, beCommand+"=1", "MSYSTEM=",
		"ARM_ENDPOINT="+clouds.URL, "AZURE_AUTHORITY_HOST="+clouds.URL, "TIDBCLOUD_DEDICATED_ENDPOINT="+clouds.URL,
		"AZURE_TENANT_ID=tenant", "AZURE_CLIENT_ID=client", "AZURE_CLIENT_SECRET=secret",
		"TIDBCLOUD_PUBLIC_KEY=public", "TIDBCLOUD_PRIVATE_KEY=private")
	return c
}

func testBinary(t *testing.T) string {
	t.Helper()
	path, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func TestPastedSuggestion(t *testing.T) {
	t.Parallel()
	syntax, shells := shell.POSIX, []string{"sh"}
	if runtime.GOOS == "windows" {
		syntax, shells = shell.Windows, []string{"cmd", "pwsh"}
	}
	for _, name := range shells {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			state := "--simulator=" + filepath.Join(t.TempDir(), "O'Brien & Co (1).json")
			out, _ := inShell(t, name, syntax.Command(testBinary(t), "inspect", "forgotten", state)).CombinedOutput() // a check fails
			_, suggested, found := strings.Cut(string(out), "run:\n  tidbprivatelink ")
			if !found {
				t.Fatalf("inspect suggested no command:\n%s", out)
			}
			args, _, _ := strings.Cut(suggested, "\n")
			status := syntax.Command(testBinary(t), "status", "forgotten", "--wait", state)
			if out, err := inShell(t, name, syntax.Command(testBinary(t))+" "+args+" && "+status).CombinedOutput(); err != nil {
				t.Errorf("%s: %v\n%s", args, err, out)
			}
		})
	}
}

func TestPowerShellLineOfTheManual(t *testing.T) {
	t.Parallel()
	testshell.Command(t, "pwsh") // skips the test before the build
	page, err := os.ReadFile("../../docs/testing/privatelinksim.md")
	if err != nil {
		t.Fatal(err)
	}
	line := regexp.MustCompile(`(?m)^.*\| Invoke-Expression`).FindString(string(page))
	server := serverBinary(t)
	const rejected = "it is not an http or https URL"
	for name, test := range map[string]struct{ server, setup, want string }{
		"started":       {server, "", "cluster-1"},
		"start fails":   {server, "$env:PRIVATELINKSIM_SCENARIO = 'missing.yaml'", rejected},
		"not installed": {server + ".missing", "", rejected},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, _ := inShell(t, "pwsh", "Set-Alias privatelinksim "+shell.PowerShellString(test.server), test.setup, line,
				shell.Windows.Command(testBinary(t), "clusters"),
				"if ($env:PRIVATELINKSIM_URL) { privatelinksim -stop }").CombinedOutput() // the output shows the result
			if !strings.Contains(string(out), test.want) {
				t.Errorf("want %q, got:\n%s", test.want, out)
			}
		})
	}
}

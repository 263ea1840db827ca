package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
)

// serverPath is in the tests' temporary home directory, which is removed after the last test.
func serverPath() string { return filepath.Join(os.Getenv("HOME"), "privatelinksim.exe") }

var buildServer = sync.OnceValues(func() ([]byte, error) {
	return exec.Command("go", "build", "-ldflags=-s", "-o", serverPath(), "github.com/tidb-azure/tidbprivatelink/simulator/cmd/privatelinksim").CombinedOutput()
})

// serverBinary returns the path of privatelinksim, which is built once for all tests.
func serverBinary(t *testing.T) string {
	t.Helper()
	if out, err := buildServer(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return serverPath()
}

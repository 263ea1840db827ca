// Package testclone lets a test read the files of the repository, including those of nested modules.
package testclone

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// Require skips the test in a module zip, which omits all nested modules. root is the path of the root module.
// It checks for a module that no such test reads, so that a missing file still fails the test in a clone.
func Require(t *testing.T, root string) {
	t.Helper()
	if _, err := os.Stat(filepath.Join(root, "go.mod")); err != nil {
		t.Fatalf("%s is not the root module: %v", root, err)
	}
	if _, err := os.Stat(filepath.Join(root, "internal", "test", "go.mod")); errors.Is(err, fs.ErrNotExist) {
		t.Skip("this test reads a nested module, which a module zip omits")
	}
}

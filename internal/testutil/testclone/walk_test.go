package testclone

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"
)

func TestWalkDirSkipsHiddenEntriesBelowTheRoot(t *testing.T) {
	t.Parallel()
	root := filepath.Join(t.TempDir(), ".clone")
	files := fstest.MapFS{".#lock.go": {}, ".worktrees/topic/copy.go": {}, "main.go": {}, "module/.go/cached.go": {}, "module/go.mod": {}, "module/nested.go": {}}
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	var got []string
	err := WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		got = append(got, filepath.Base(path))
		return err
	})
	if want := []string{".clone", "main.go", "module", "go.mod", "nested.go"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

package testclone

import (
	"io/fs"
	"path/filepath"
	"strings"
)

// WalkDir is [filepath.WalkDir] without hidden files and directories, which the go command ignores too. They can
// be another worktree, a module cache or an editor's lock file.
func WalkDir(root string, visit fs.WalkDirFunc) error {
	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case path == root, !strings.HasPrefix(entry.Name(), "."):
			return visit(path, entry, err)
		case entry.IsDir():
			return fs.SkipDir
		}
		return nil
	})
}

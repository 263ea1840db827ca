package architecture

import (
	"bytes"
	"encoding/json"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
)

// compiledPackage is a package as go list -export shows it.
type compiledPackage struct {
	ImportPath, Export string
	Standard           bool
	Deps               []string
}

// listPackages runs the go command once for all tests.
var listPackages = sync.OnceValues(func() (map[string]compiledPackage, error) {
	list := exec.Command("go", "list", "-deps", "-export", "-buildvcs=false", "-json=ImportPath,Export,Standard,Deps", "./...")
	list.Dir, list.Stderr = root, os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, err
	}
	all := map[string]compiledPackage{}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var p compiledPackage
		if err := decoder.Decode(&p); err != nil {
			return nil, err
		}
		all[p.ImportPath] = p
	}
	return all, nil
})

// compiledPackages returns the module's packages and their dependencies by import path.
func compiledPackages(t *testing.T) map[string]compiledPackage {
	t.Helper()
	all, err := listPackages()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	return all
}

// dependsOn returns the direct and indirect imports of the packages that match pattern, without
// the standard library and without those packages themselves.
func dependsOn(t *testing.T, pattern string) (paths []string) {
	t.Helper()
	top, recursive := strings.CutSuffix(module+pattern, "/...")
	matches := func(path string) bool { return path == top || recursive && strings.HasPrefix(path, top+"/") }
	all, found := compiledPackages(t), false
	for path, p := range all {
		if matches(path) {
			paths, found = append(paths, p.Deps...), true
		}
	}
	if !found {
		t.Fatalf("no package matches %s", pattern)
	}
	slices.Sort(paths)
	return slices.DeleteFunc(slices.Compact(paths), func(path string) bool { return all[path].Standard || matches(path) })
}

// compiledImporter returns an importer that reads the compiler's export data.
func compiledImporter(t *testing.T, fset *token.FileSet) types.Importer {
	t.Helper()
	all := compiledPackages(t)
	return importer.ForCompiler(fset, "gc", func(path string) (io.ReadCloser, error) { return os.Open(all[path].Export) })
}

// exportData returns a package as the compiler shows it to importers.
func exportData(t *testing.T, path string) *types.Package {
	t.Helper()
	pkg, err := compiledImporter(t, token.NewFileSet()).Import(path)
	if err != nil {
		t.Fatal(err)
	}
	return pkg
}

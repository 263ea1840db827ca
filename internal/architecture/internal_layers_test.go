package architecture

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// internalLayer is a row of the table in internal/README.md.
type internalLayer struct {
	mayImport []string // our packages outside the directory
	reason    string   // why it must import nothing else
}

var internalLayers = map[string]internalLayer{
	"common": {nil, "both the simulator and the clients import common, so each would depend on that package"},
	"plumbing": {
		[]string{"internal/common"},
		"both clients import plumbing, so each would depend on that package. Put code that needs a client in internal/clouds",
	},
	"clouds": {
		[]string{"internal/common", "internal/plumbing", "privatelink", "tidbcloud"},
		"package endpoint imports clouds, so every application would depend on that package. Put code that needs endpoint in internal/manage",
	},
	"manage": {
		[]string{"internal/common", "internal/plumbing", "privatelink", "tidbcloud", "internal/clouds", "endpoint"},
		"package fleetfile imports manage, and must bring neither the CLI nor the simulator into an application",
	},
	"sim": {
		[]string{"internal/common", "simulator"},
		"the simulator imports sim, and must work without the clients and armnetwork",
	},
}

// unrestricted lists the directories that may import everything.
var unrestricted = []string{"cli", "architecture", "compat", "test", "testutil"}

// forbids reports whether a package of the layer must not depend on an import path.
func (l internalLayer) forbids(name, path string) bool {
	directory, ours := strings.CutPrefix(path, module)
	return ours && within([]string{directory}, l.mayImport) == nil && within([]string{directory}, []string{"internal/" + name}) == nil
}

func TestPathShowsTheLayer(t *testing.T) {
	t.Parallel()
	for name, layer := range internalLayers {
		for file, paths := range importsBelow(t, "internal/"+name) {
			for _, path := range paths {
				if layer.forbids(name, path) {
					t.Errorf("%s must not import %s: %s. See internal/README.md", file, strings.TrimPrefix(path, module), layer.reason)
				}
			}
		}
	}
	if t.Failed() {
		return // one import can cause many indirect ones
	}
	for name, layer := range internalLayers {
		for _, path := range dependsOn(t, "internal/"+name+"/...") {
			if layer.forbids(name, path) {
				t.Errorf("internal/%s must not depend on %s, even indirectly: %s", name, strings.TrimPrefix(path, module), layer.reason)
			}
		}
	}
}

// importsBelow returns the imports of each source file below a directory. It reads the files itself, because
// go test does not notice what go list has read, and would repeat a cached result.
func importsBelow(t *testing.T, directory string) map[string][]string {
	t.Helper()
	imports := map[string][]string{}
	err := fs.WalkDir(os.DirFS(root), directory, func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root, name), nil, parser.ImportsOnly)
		if err != nil {
			return err
		}
		for _, spec := range file.Imports {
			imports[name] = append(imports[name], strings.Trim(spec.Path.Value, `"`))
		}
		return nil
	})
	if err != nil || len(imports) == 0 {
		t.Fatalf("%s: got %d files with imports, and the error %v", directory, len(imports), err)
	}
	return imports
}

func TestEveryInternalDirectoryHasALayer(t *testing.T) {
	t.Parallel()
	entries, err := os.ReadDir(filepath.Join(root, "internal"))
	if err != nil {
		t.Fatal(err)
	}
	readme, err := os.ReadFile(filepath.Join(root, "internal", "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		name := entry.Name()
		_, restricted := internalLayers[name]
		known := (restricted || slices.Contains(unrestricted, name)) && strings.Contains(string(readme), "| [`"+name+"`]")
		if entry.IsDir() && !known {
			t.Errorf("internal/%s belongs to no layer: move it into a directory that internal/README.md lists", name)
		}
	}
}

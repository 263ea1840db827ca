package architecture

import (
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

func TestPathShowsTheLayer(t *testing.T) {
	t.Parallel()
	for name, layer := range internalLayers {
		for _, path := range dependsOn(t, "internal/"+name+"/...") {
			if directory, ours := strings.CutPrefix(path, module); ours && within([]string{directory}, layer.mayImport) == nil {
				t.Errorf("internal/%s must not depend on %s: %s", name, directory, layer.reason)
			}
		}
	}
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

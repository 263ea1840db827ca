package loader

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

var profiles = map[string]map[string]string{
	"default": {"cluster": "10757619094071000000", "subnet": "app/web"},
	"staging": {
		"cluster": "10778167009759000000", "node-group": "1935675400000000000", "subscription": "00000000-0000-4000-8000-000000000002",
		"resource-group": "apps", "subnet": "spoke/endpoints",
	},
}

func TestWriteCLIProfiles(t *testing.T) {
	dir := outputDir(t)
	run, file := buildCLI(t)
	for profile, settings := range profiles {
		// The cluster comes first, because a node group belongs to it.
		for _, key := range slices.Sorted(maps.Keys(settings)) {
			run(t, "config", "set", key, settings[key], "--profile", profile)
		}
	}
	check(t, os.WriteFile(filepath.Join(dir, "profiles.yaml"), []byte(readFile(t, file)), 0o644))
}

func TestCLIKeepsProfiles(t *testing.T) {
	run, file := buildCLI(t)
	saved, err := filepath.Glob("../*/data/profiles.yaml")
	check(t, err)
	check(t, os.MkdirAll(filepath.Dir(file), 0o700))
	forEachDir(t, saved, func(t *testing.T, dir string) {
		check(t, os.WriteFile(file, []byte(readFile(t, filepath.Join(dir, "profiles.yaml"))), 0o600))
		run(t, "config", "set", "resource-group", "other", "--profile", "new") // rewrites the file
		for profile, want := range profiles {
			var got map[string]string
			check(t, json.Unmarshal(run(t, "config", "list", "--profile", profile, "-o", "json"), &got))
			if !maps.Equal(got, want) {
				t.Errorf("profile %s = %v, want %v", profile, got, want)
			}
		}
	})
}

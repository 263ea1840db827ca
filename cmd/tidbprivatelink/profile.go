package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A profile stores default values for flags. Flags and environment variables override it. It never
// contains secrets.

// usualProfile is the profile that is used when none is selected.
const usualProfile = "default"

// settings returns the keys of a profile. Each is also the name of a flag.
func settings() []string {
	return []string{"cluster", "node-group", "subscription", "resource-group", "subnet"}
}

// profiles maps a profile's name to its settings.
type profiles map[string]map[string]string

// profileFile returns the path of the user's profiles file.
func profileFile() string {
	folder, err := os.UserConfigDir()
	if err != nil {
		return "" // no home directory, so no profiles
	}
	return filepath.Join(folder, name, "profiles.yaml")
}

// chosen returns the settings of the selected profile.
func (a *app) chosen() (map[string]string, error) {
	doc, err := readProfileDocument(a.profiles)
	if err != nil {
		return nil, err
	}
	all, name := doc.profiles, a.profileName()
	a.checkedProfile.Do(func() {
		if doc.more {
			a.warn(fmt.Sprintf("ignoring everything after the first YAML document in %s; remove the --- lines between the profiles", a.profiles))
		}
		for _, key := range slices.Sorted(maps.Keys(all[name])) {
			if err := checkSetting(key); err != nil {
				a.warn(fmt.Sprintf("ignoring a setting of profile %q in %s: %v", name, a.profiles, err))
			}
		}
	})
	if all[name] == nil && name != usualProfile {
		return nil, misused("profile %q not found (available profiles: %s); to create it, run '%s'", name, listOrNone(slices.Sorted(maps.Keys(all))), commandLine([]string{"config", "set", "SETTING", "VALUE", "--profile", name}))
	}
	return all[name], nil
}

// profileName returns the name of the selected profile.
func (a *app) profileName() string {
	for _, name := range []string{a.profile, a.getenv(envProfile)} {
		if name != "" {
			return name
		}
	}
	return usualProfile
}

// checkSetting returns a usage error for an unknown setting.
func checkSetting(key string) error {
	if slices.Contains(settings(), key) {
		return nil
	}
	letters := strings.NewReplacer("-", "", "_", "", " ", "")
	for _, setting := range settings() {
		if strings.EqualFold(letters.Replace(key), letters.Replace(setting)) {
			return misused("unknown setting %q; did you mean %q?", key, setting)
		}
	}
	return misused("unknown setting %q; valid settings: %s", key, strings.Join(settings(), ", "))
}

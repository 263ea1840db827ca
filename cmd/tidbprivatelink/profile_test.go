package main

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestProfiles checks that profiles store defaults and that environment variables override them.
func TestProfiles(t *testing.T) {
	t.Parallel()
	env := map[string]string{}
	m, out, log := machineFor(env, "")
	m.profiles = filepath.Join(t.TempDir(), "new", "profiles.yaml")
	do := func(line string) int {
		out.Reset()
		log.Reset()
		return run(t.Context(), strings.Fields(line), m)
	}
	for _, line := range []string{
		"config set cluster 1", "config set node-group 2", "config set subscription " + guidA, "config set resource-group g", "config set subnet v/s",
		"config set cluster 3 --profile work",
	} {
		if code := do(line); code != exitDone {
			t.Fatalf("%s: exit code %d\n%s", line, code, log)
		}
	}
	if do("config list --profile work"); !strings.Contains(out.String(), "cluster  3") || strings.Contains(out.String(), "subnet") {
		t.Errorf("the other profile is\n%s", out)
	}
	usual := defaults{cluster: "1", nodeGroup: "2", subscription: guidA, resourceGroup: "g", subnet: "v/s"}
	for name, test := range map[string]struct {
		env  map[string]string
		want defaults
	}{
		"profile":         {nil, usual},
		"another":         {map[string]string{envProfile: "work"}, defaults{cluster: "3"}},
		"another cluster": {map[string]string{envCluster: "9"}, defaults{cluster: "9", subscription: guidA, resourceGroup: "g", subnet: "v/s"}},
		"another group":   {map[string]string{envNodeGroup: "8"}, defaults{cluster: "1", nodeGroup: "8", subscription: guidA, resourceGroup: "g", subnet: "v/s"}},
	} {
		clear(env)
		maps.Copy(env, test.env)
		got, err := (&app{machine: m}).environment()
		if diff := cmp.Diff(test.want, got, cmp.AllowUnexported(defaults{})); diff != "" || err != nil {
			t.Errorf("%s: %v (-want +got):\n%s", name, err, diff)
		}
	}
	clear(env)
	spec, err := names{}.newSpec(usual, wish{}, "orders")
	if err != nil || spec.SubnetID.VirtualNetworkName != "v" || spec.SubnetID.Name != "s" || spec.EndpointID.ResourceGroupName != "g" {
		t.Errorf("%+v, %v", spec, err)
	}
	if code := do("config unset subnet"); code != exitDone || strings.Contains(out.String(), "subnet") {
		t.Errorf("exit code %d\n%s%s", code, out, log)
	}
	for line, want := range map[string]string{
		"config set password x":         "unknown setting",
		"config list --profile nowhere": `profile "nowhere" not found`,
		"config set cluster":            "accepts 2 arg",
		"status --profile nowhere":      `profile "nowhere" not found`,
	} {
		if code := do(line); code != exitUsage || !strings.Contains(log.String(), want) {
			t.Errorf("%s: exit code %d, want a usage error with %q\n%s", line, code, want, log)
		}
	}
	if err := os.WriteFile(m.profiles, []byte("default: [1"), 0o600); err != nil {
		t.Fatal(err)
	}
	if code := do("status"); code != exitUsage || !strings.Contains(log.String(), "cannot read profiles") {
		t.Errorf("a broken file: exit code %d\n%s", code, log)
	}
}

// The user selects the staging profile, but the environment selects another cluster. The manual says
// that warnings are always printed, so --quiet must not hide this one.
func TestQuietKeepsTheWarningAboutAnOverriddenProfile(t *testing.T) {
	t.Parallel()
	m, _, log := machineFor(map[string]string{envCluster: "2"}, "")
	m.profiles = filepath.Join(t.TempDir(), "profiles.yaml")
	if err := os.WriteFile(m.profiles, []byte("staging:\n  cluster: '1'\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, quiet := range []bool{false, true} {
		log.Reset()
		(&app{machine: m, profile: "staging", quiet: quiet}).tellOverridden()
		if !strings.Contains(log.String(), envCluster+"=2 overrides") {
			t.Errorf("quiet %t: got %q, want a warning that the variable overrides the profile", quiet, log)
		}
	}
}

package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
)

func TestUnknownSettingFailsUntilItsRemedyIsRun(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ file, flags, key, remedy string }{
		"spelling of a fleet file": {"default: {resourceGroup: shop}", "", "resourceGroup", "config unset resourceGroup --profile default"},
		"letter case":              {"default: {Subnet: a/b, cluster: c}", "", "Subnet", "config unset Subnet --profile default"},
		"no value":                 {"default: {colour: }", "", "colour", "config unset colour --profile default"},
		"spelling of a flag":       {"default: {--cluster: c}", "", "--cluster", "config unset --profile default -- --cluster"},
		"selected profile":         {"prod: {node_group: a}", " --profile prod", "node_group", "config unset node_group --profile prod"},
		"beside a merge key":       {"base: &b {cluster: c}\ndefault: {<<: *b, group: g}", "", "group", "config unset group --profile default"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file, line := writeProfiles(t, test.file), "disconnect orders --yes"+test.flags
			r := withProfiles(t, file, line)
			remedy := "Remedy: correct the setting's name in the file, or run '" + problem.CommandLine(strings.Fields(test.remedy)) + "' if you do not need it\n"
			if r.code != exit.Usage || strings.Count(r.log, `unknown setting "`+test.key+`"`) != 1 || !strings.Contains(r.log, remedy) {
				t.Fatalf("got %+v, want exit code 2 and %q", r, remedy)
			}
			if r := withProfiles(t, file, test.remedy); r.code != exit.Done {
				t.Fatalf("the remedy failed: %+v", r)
			}
			if r := withProfiles(t, file, line); strings.Contains(r.log, "unknown setting") {
				t.Errorf("after the remedy: %+v", r)
			}
		})
	}
}

func TestUnknownSettingThatNeedsAnEditor(t *testing.T) {
	t.Parallel()
	const remedy = "Remedy: correct the setting's name in the file, or delete its line if you do not need it\n"
	for name, text := range map[string]string{
		"merge key":        "base: &b {group: g}\ndefault: {<<: *b}",
		"no value":         "base: &b {group: }\ndefault: {<<: *b}",
		"alias":            "base: &b {group: g}\ndefault: *b",
		"inherited":        "default: &b {group: g}\nother: *b",
		"shared value":     "default: {group: &g shop, resource-group: *g}",
		"further document": "default: {group: g}\n---\nother: {}",
	} {
		file := writeProfiles(t, text)
		if r := withProfiles(t, file, "status"); r.code != exit.Usage || !strings.Contains(r.log, remedy) {
			t.Errorf("%s: got %+v, want exit code 2 and %q", name, r, remedy)
		}
		if r := withProfiles(t, file, "config unset group"); !strings.HasPrefix(r.log, "Error: cannot change ") {
			t.Errorf("%s: config unset: %+v", name, r)
		}
	}
}

func TestUnknownSettingOfAnotherProfileIsIgnored(t *testing.T) {
	t.Parallel()
	if r := withProfiles(t, writeProfiles(t, "default: {cluster: c}\nother: {group: g}"), "status"); strings.Contains(r.log, "unknown setting") {
		t.Errorf("%+v", r)
	}
}

func TestConfigWorksWithUnknownSettings(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]struct {
		out      string
		warnings int
	}{
		"config list":           {"a\t1\nb\t2\ncluster\tc\n", 2},
		"config get cluster":    {"c\n", 2},
		"config profiles":       {"default\tyes\tc\t\n", 0},
		"config set subnet v/s": {"a\t1\nb\t2\ncluster\tc\nsubnet\tv/s\n", 0},
		"config unset a":        {"b\t2\ncluster\tc\n", 0},
	} {
		r := withProfiles(t, writeProfiles(t, "default: {a: 1, b: 2, cluster: c}"), line+" -o tsv")
		if r.code != exit.Done || r.out != want.out || strings.Count(r.log, "Warning: ") != want.warnings {
			t.Errorf("%s: got %+v, want %+v", line, r, want)
		}
	}
}

func TestConfigChangesNoOtherSetting(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ file, line string }{
		"shared value":          {"default: {cluster: &n shop, resource-group: *n}", "config set cluster c"},
		"removed anchor":        {"default: {cluster: &n shop, resource-group: *n}", "config unset cluster"},
		"earlier anchor":        {"a: {cluster: &n x}\ndefault: {cluster: &n shop, resource-group: *n}", "config unset cluster"},
		"value in a merge key":  {"default: {cluster: &n shop, <<: {resource-group: *n}}", "config set cluster c"},
		"another profile":       {"default: &d {cluster: shop}\nother: {<<: *d}", "config set cluster c"},
		"inherited profile":     {"<<: {default: {subnet: a/b}}", "config set cluster c"},
		"inherited after unset": {"base: &b {cluster: a}\ndefault: {<<: *b, cluster: b}", "config unset cluster"},
	} {
		file := writeProfiles(t, test.file)
		r := withProfiles(t, file, test.line)
		after, err := os.ReadFile(file)
		if r.code != exit.Failed || !strings.Contains(r.log, "is shared through a YAML anchor") || string(after) != test.file {
			t.Errorf("%s: got %+v and the file %q (%v)", name, r, after, err)
		}
	}
}

func TestConfigReplacesAnAliasWithoutChangingItsAnchor(t *testing.T) {
	t.Parallel()
	file := writeProfiles(t, "default: {cluster: &n shop, resource-group: *n}")
	if r := withProfiles(t, file, "config set resource-group apps -o tsv"); r.code != exit.Done || r.out != "cluster\tshop\nresource-group\tapps\n" {
		t.Errorf("%+v", r)
	}
}

// A profile after a --- line is not read, so another default would select the target.
func TestSecondDocumentFailsUntilItsLineIsRemoved(t *testing.T) {
	t.Parallel()
	const (
		text  = "staging: {resource-group: test}\n---\ndefault: {resource-group: shop}\nprod: {resource-group: live}\n"
		cause = "has more than one YAML document"
	)
	broken, repaired := writeProfiles(t, text), writeProfiles(t, strings.Replace(text, "---\n", "", 1))
	for line, want := range map[string]int{
		"disconnect orders --yes":                   exit.Usage,
		"disconnect orders --yes --profile staging": exit.Usage,
		"disconnect orders --yes --profile prod":    exit.Usage,
		"config list --profile prod":                exit.Usage,
		"config list":                               exit.Done,
		"config profiles":                           exit.Done,
	} {
		prefix := map[int]string{exit.Usage: "Error: ", exit.Done: "Warning: "}[want]
		r := withProfiles(t, broken, line)
		if r.code != want || !strings.HasPrefix(r.log, prefix+"read profiles: "+broken+" "+cause) || strings.Count(r.log, cause) != 1 {
			t.Errorf("%s: got %+v, want exit code %d and %q once", line, r, want, cause)
		}
		if r := withProfiles(t, repaired, line); strings.Contains(r.log, cause) {
			t.Errorf("%s, after the remedy: %+v", line, r)
		}
	}
}

package cli

import (
	"cmp"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
)

// The profiles file has a profile after a "---" line. config set must keep that profile, even if the
// second YAML document is empty or has a mistake.
func TestConfigKeepsProfilesAfterAnEmptyOrInvalidDocument(t *testing.T) {
	t.Parallel()
	for second, rest := range map[string]string{
		"valid":         "prod:\n  cluster: production\n",
		"commented out": "# staging:\n#   cluster: staging\n---\nprod:\n  cluster: production\n",
		"invalid":       "prod:\n\tcluster: production\n",
	} {
		t.Run(second, func(t *testing.T) {
			file := writeProfiles(t, "default:\n  cluster: dev\n---\n"+rest)
			r := withProfiles(t, file, "config set resource-group network")
			if text, err := os.ReadFile(file); err != nil || !strings.Contains(string(text), "production") {
				t.Errorf("config set exited with code %d and printed %q, but the profile prod is lost: %q, %v", r.code, r.log, text, err)
			}
			if r := withProfiles(t, file, "config get cluster"); r.code != exit.Done || !strings.Contains(r.log, "more than one YAML document") {
				t.Errorf("config get exited with code %d and printed %q, want success and a warning", r.code, r.log)
			}
		})
	}
}

// Several jobs save their own profiles at the same time. Every command must succeed and keep its setting.
func TestConcurrentConfigCommandsKeepEverySetting(t *testing.T) {
	t.Parallel()
	for range 20 {
		file, all := writeProfiles(t, ""), []string{"staging", "prod"}
		codes := make([]int, len(all))
		var jobs sync.WaitGroup
		for i, profile := range all {
			jobs.Go(func() { codes[i] = withProfiles(t, file, "config set cluster 1 --profile "+profile).code })
		}
		jobs.Wait()
		for i, profile := range all {
			if r := withProfiles(t, file, "config get cluster --profile "+profile); codes[i] != exit.Done || r.code != exit.Done {
				t.Fatalf("config set exited with code %d, and config get with code %d: %s", codes[i], r.code, r.log)
			}
		}
	}
}

func TestConfigChangesNoOtherProfile(t *testing.T) {
	t.Parallel()
	const merged = "test: &test\n  resource-group: network\nprod:\n  <<: *test\n  subnet: prod/default\n"
	const aliased = "test:\n  resource-group: &group network\nprod:\n  resource-group: *group\n"
	for name, test := range map[string]struct{ before, line, after string }{
		"set a merged setting":     {merged, "config set resource-group scratch --profile test", ""},
		"unset a merged setting":   {merged, "config unset resource-group --profile test", ""},
		"add to a merged profile":  {merged, "config set cluster 2 --profile test", ""},
		"set an anchored value":    {aliased, "config set resource-group scratch --profile test", ""},
		"unset an anchored value":  {aliased, "config unset resource-group --profile test", ""},
		"add to an aliased one":    {"test: &test\n  subnet: a/b\nprod: *test\n", "config set cluster 2 --profile test", ""},
		"override a merged value":  {merged, "config set resource-group live --profile prod", merged + "  resource-group: live\n"},
		"add what others override": {merged, "config set subnet test/default --profile test", strings.Replace(merged, "network\n", "network\n  subnet: test/default\n", 1)},
	} {
		file := writeProfiles(t, test.before)
		r := withProfiles(t, file, test.line)
		rejected := r.code == exit.Failed && strings.Contains(r.log, "shared through a YAML anchor")
		if after, err := os.ReadFile(file); rejected != (test.after == "") || err != nil || string(after) != cmp.Or(test.after, test.before) {
			t.Errorf("%s: the file contains %q: %v, %+v", name, after, err, r)
		}
	}
}

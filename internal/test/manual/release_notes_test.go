package manual

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
)

// releaseNotes runs .ci/notes in a directory with the changelog, and returns all that it prints.
func releaseNotes(t *testing.T, changelog, version string) (string, error) {
	t.Helper()
	if _, err := exec.LookPath("bash"); err != nil || runtime.GOOS == "windows" {
		t.Skip("the release scripts require Bash on Unix")
	}
	script, err := os.ReadFile(filepath.Join(root, ".ci", "notes"))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, ".ci"), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string][]byte{".ci/notes": script, "CHANGELOG.md": []byte(changelog)} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	out, err := exec.CommandContext(t.Context(), "bash", filepath.Join(dir, ".ci", "notes"), version).CombinedOutput()
	return string(out), err
}

func TestReleaseNotesContainOnlyTheirRelease(t *testing.T) {
	t.Parallel()
	const (
		notes   = "\nNew.\n\n### Upgrade\n\nA step.\n\n"
		earlier = "## 0.1.0 (2027-01-15)\n\nOld.\n\n## Upgrade from commit 0c7afc01\n\nAn old step.\n"
	)
	if got, err := releaseNotes(t, "# Changelog\n\n## 0.2.0 (2027-02-01)\n"+notes+earlier, "v0.2.0"); err != nil || got != notes {
		t.Errorf("got %q and %v, want %q", got, err, notes)
	}
	for _, heading := range []string{"## 0.2.0 (Unreleased)", "## 0.2.0-rc.1 (2027-02-01)", "## 0.3.0 (2027-02-01)"} {
		if got, err := releaseNotes(t, heading+"\n"+notes+earlier, "v0.2.0"); err == nil || !strings.HasPrefix(got, "CHANGELOG.md is not ready for v0.2.0") {
			t.Errorf("%s: got %q and %v, want an error about the heading", heading, got, err)
		}
	}
}

// The upgrade steps between untagged commits concern no user of a release.
func TestNextReleaseNotesOmitUpgradesFromCommits(t *testing.T) {
	t.Parallel()
	changelog, err := os.ReadFile(filepath.Join(root, "CHANGELOG.md"))
	if err != nil {
		t.Fatal(err)
	}
	heading := regexp.MustCompile(`(?m)^## .*$`).FindString(string(changelog))
	got, err := releaseNotes(t, strings.Replace(string(changelog), heading, "## 9.0.0 (2027-01-15)", 1), "v9.0.0")
	if err != nil || strings.TrimSpace(got) == "" || regexp.MustCompile(`(?m)^#+ Upgrade from (a )?commit`).MatchString(got) {
		t.Errorf("got %v and these notes, want the first section without upgrades from commits:\n%s", err, got)
	}
}

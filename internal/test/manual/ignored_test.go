package manual

import (
	"slices"
	"strings"
	"testing"
)

func TestGitIgnoresTheFilesOfTheWalkthroughs(t *testing.T) {
	t.Parallel()
	files := []string{
		"azure/azureProfile.json", "ca.env", "ca.pem", "demo.json", "endpoints.txt", "password.txt",
		"shared/ca.pem", "shop.yaml", "sim.env", "state.json", "status.json", "truststore.p12",
		"examples/controller/password.txt", "examples/terraform/.terraform/providers", "examples/terraform/terraform.tfstate",
	}
	if ignored := strings.Fields(run(t, root, "git", append([]string{"check-ignore"}, files...)...)); !slices.Equal(ignored, files) {
		t.Errorf("Git ignores only %q of %q", ignored, files)
	}
	if tracked := run(t, root, "git", "ls-files", "--cached", "--ignored", "--exclude-per-directory=.gitignore"); tracked != "" {
		t.Errorf(".gitignore matches tracked files:\n%s", tracked)
	}
}

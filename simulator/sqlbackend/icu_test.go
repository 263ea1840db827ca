package sqlbackend_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestBuildWithoutCgoNamesTheTag(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("go"); err != nil {
		t.Skip("the go command is not installed")
	}
	build := exec.CommandContext(t.Context(), "go", "build", "-tags=", ".") // overrides a tag in GOFLAGS
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	out, err := build.CombinedOutput()
	const want = "/build_with_tag_gms_pure_go: build constraints exclude all Go files"
	if err == nil || !strings.Contains(string(out), want) {
		t.Errorf("go build: error %v, want a failure with %q in the output:\n%s", err, want, out)
	}
}

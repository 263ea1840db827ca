package profiles

import (
	"fmt"
	"strings"
	"testing"
)

func TestRelativeConfigurationDirectory(t *testing.T) {
	if !readsXDG {
		t.Skip("this system ignores XDG_CONFIG_HOME")
	}
	t.Setenv("XDG_CONFIG_HOME", "config")
	const want = "XDG_CONFIG_HOME is a relative path; set it to an absolute path"
	if err := ChangeSetting(Path(), Default, "cluster", "1"); !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %q", err, want)
	}
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	if err := ChangeSetting(Path(), Default, "cluster", "1"); err != nil {
		t.Error(err)
	}
}

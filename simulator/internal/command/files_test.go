package command

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

func TestCertificateIsAsReadableAsTheEnvironmentFile(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no permission bits")
	}
	for envMode, want := range map[string]os.FileMode{"600": 0o600, "640": 0o640, "644": 0o644, "777": 0o644} {
		t.Run(envMode, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			ca, state := filepath.Join(dir, "ca.pem"), filepath.Join(dir, "state.json")
			// An existing file keeps its mode, which has the effect of umask 077.
			if err := os.WriteFile(ca, nil, 0o600); err != nil {
				t.Fatal(err)
			}
			serving(t, "-quiet", "-ca", ca, "-state", state, "-env", filepath.Join(dir, "sim.env"), "-env-mode", envMode)
			for file, want := range map[string]os.FileMode{ca: want, state: 0o600} {
				info, err := os.Stat(file)
				if err != nil {
					t.Fatal(err)
				}
				if got := info.Mode().Perm(); got != want {
					t.Errorf("%s has the mode %v, want %v", info.Name(), got, want)
				}
			}
		})
	}
}

package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func TestStopReadsAnEnvFileThatPowerShellSaved(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "sim.env")
	serving(t, "-quiet", "-env", file)
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	saved, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(string(text), "\n", "\r\n"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file+".windows", []byte(saved), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := runStop(t, "-env", file+".windows"); err != nil {
		t.Error(err)
	}
}

package command

import (
	"io"
	"testing"
)

func TestForPowerShell(t *testing.T) {
	t.Parallel()
	got := forPowerShell("export SSL_CERT_FILE='C:\\O'\\''Neé $a\\ca.pem'\nexport A='1'\n")
	if want := `$env:SSL_CERT_FILE = "C:\O'Ne$([char]233) $([char]36)a\ca.pem"; $env:A = "1"` + "\n"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestPowerShellRequiresBackground(t *testing.T) {
	t.Parallel()
	const want = "-powershell requires -background, because PowerShell waits for the command to end"
	if _, err := parseFlags("privatelinksim", Options{}, []string{"-powershell"}, io.Discard); err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

// Package testshell runs command lines in real shells. Its callers must use package testhome,
// because PowerShell writes to the home directory.
package testshell

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
	"unicode/utf16"
)

// timeout allows for a slow start of PowerShell on a busy machine.
const timeout = 3 * time.Minute

// Command returns a process that runs the lines in "sh", "pwsh" or "cmd", as if they were typed.
// It skips the test if that shell is not installed.
func Command(t *testing.T, shell string, lines ...string) *exec.Cmd {
	t.Helper()
	path, err := exec.LookPath(shell)
	if err != nil {
		t.Skipf("this test needs %s: %v", shell, err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	t.Cleanup(cancel)
	c := exec.CommandContext(ctx, path)
	c.Env = append(os.Environ(), "POWERSHELL_TELEMETRY_OPTOUT=1", "POWERSHELL_UPDATECHECK=Off")
	script := strings.Join(lines, "\n") + "\n"
	switch shell {
	case "pwsh":
		var encoded []byte
		for _, unit := range utf16.Encode([]rune(script)) {
			encoded = binary.LittleEndian.AppendUint16(encoded, unit)
		}
		c.Args = append(c.Args, "-NoProfile", "-NonInteractive", "-OutputFormat", "Text", "-EncodedCommand", base64.StdEncoding.EncodeToString(encoded))
	case "cmd":
		passToCmd(c, strings.Join(lines, "&"))
	default:
		c.Stdin = strings.NewReader(script)
	}
	return c
}

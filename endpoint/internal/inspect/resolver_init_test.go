package inspect

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestIsTestProgram(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		mainPackage, command string
		want                 bool
	}{
		{"example.com/db.test", "renamed", true},
		{"example.com/app", "/tmp/b001/app.test", true},
		{"example.com/app", `C:\b001\app.test.exe`, true},
		{"example.com/app", "__debug_bin -test.run=X", true},
		{"example.com/app", "renamed --test.v", true},
		{"", "bazel-out/db_test", true},
		{"example.com/app", "/srv/app.test/app -test db.test", false},
		{"example.com/test", "test.exe", false},
		{"", "", false},
	} {
		if got := isTestProgram(test.mainPackage, strings.Fields(test.command)); got != test.want {
			t.Errorf("package %q, command %q: got %v, want %v", test.mainPackage, test.command, got, test.want)
		}
	}
}

func TestOnlyTestProgramsLookUpAtStart(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a program")
	}
	t.Parallel()
	program := filepath.Join(t.TempDir(), "netdns.exe")
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, "./testdata/netdns").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for argument, want := range map[string]bool{"serve": true, "-test.v": false} {
		command := exec.CommandContext(t.Context(), program, argument)
		command.Env = append(os.Environ(), "GODEBUG=")
		out, err := command.CombinedOutput()
		if honored := strings.Contains(string(out), "go package net:"); err != nil || honored != want {
			t.Errorf("%s: got %v and %q, want debug output: %v", argument, err, out, want)
		}
	}
}

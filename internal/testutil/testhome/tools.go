package testhome

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

// ToolPath returns a PATH on which azidentity finds only the tools in dir.
func ToolPath(dir string) string {
	if runtime.GOOS == "windows" { // azidentity searches PATH for cmd.exe
		return dir + ";" + filepath.Join(os.Getenv("SystemRoot"), "System32")
	}
	return dir
}

// SignedOutTool creates a replacement for a tool such as az in dir. The replacement prints
// "signed out" and a line of details, and fails. It writes its arguments to the returned file.
func SignedOutTool(t testing.TB, dir, name string) (arguments string) {
	t.Helper()
	return FailingTool(t, dir, name, "signed out\n\tdetails")
}

// FailingTool is like [SignedOutTool], but the replacement prints the given message.
func FailingTool(t testing.TB, dir, name, message string) (arguments string) {
	t.Helper()
	file := filepath.Join(dir, name)
	// The script uses only built-in commands, because PATH may contain nothing but dir.
	script := "#!/bin/sh\necho \"$*\" >\"$0.arguments\"\nwhile IFS= read -r line; do printf '%s\\n' \"$line\"; done <\"$0.message\" >&2\nexit 1\n"
	if runtime.GOOS == "windows" {
		file += ".cmd"
		script = "@echo off\r\necho %* >\"%~f0.arguments\"\r\ntype \"%~f0.message\" >&2\r\nexit /b 1\r\n"
	}
	if err := errors.Join(os.WriteFile(file, []byte(script), 0o700), os.WriteFile(file+".message", []byte(message+"\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	return file + ".arguments"
}

package testhome

import (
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
	file := filepath.Join(dir, name)
	script := "#!/bin/sh\necho \"$*\" >\"$0.arguments\"\nprintf 'signed out\\n\\tdetails' >&2\nexit 1\n"
	if runtime.GOOS == "windows" {
		file += ".cmd"
		script = "@echo off\r\necho %* >\"%~f0.arguments\"\r\necho signed out>&2\r\necho \tdetails>&2\r\nexit /b 1\r\n"
	}
	if err := os.WriteFile(file, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	return file + ".arguments"
}

package base

import (
	"os"
	"testing"

	"golang.org/x/sys/windows"
)

func TestEnableEscapes(t *testing.T) {
	file, err := os.OpenFile("CONOUT$", os.O_RDWR, 0)
	if err != nil {
		t.Skipf("this process has no console: %v", err)
	}
	defer func() { _ = file.Close() }()
	console := windows.Handle(file.Fd())
	var original, got uint32
	if err := windows.GetConsoleMode(console, &original); err != nil {
		t.Skipf("this process has no console: %v", err)
	}
	defer func() { _ = windows.SetConsoleMode(console, original) }()
	if err := windows.SetConsoleMode(console, windows.ENABLE_WRAP_AT_EOL_OUTPUT); err != nil {
		t.Fatal(err)
	}
	if !enableEscapes(file) {
		t.Fatal("the console rejected the mode")
	}
	const want = windows.ENABLE_WRAP_AT_EOL_OUTPUT | windows.ENABLE_PROCESSED_OUTPUT | windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING
	if err := windows.GetConsoleMode(console, &got); err != nil || got != want {
		t.Errorf("got mode %#x, %v; want %#x", got, err, want)
	}
}

func TestEnableEscapesFailsWithoutConsole(t *testing.T) {
	file, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	if enableEscapes(file) {
		t.Error("escape sequences were enabled for NUL")
	}
}

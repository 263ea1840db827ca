package base

import (
	"os"

	"golang.org/x/sys/windows"
)

// enableEscapes makes a terminal interpret escape sequences, and reports whether it does. A Windows
// console prints them as text by default, and a legacy console rejects the mode (documented).
func enableEscapes(terminal *os.File) bool {
	const needed = windows.ENABLE_PROCESSED_OUTPUT | windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING
	console := windows.Handle(terminal.Fd())
	var mode uint32
	return windows.GetConsoleMode(console, &mode) == nil && windows.SetConsoleMode(console, mode|needed) == nil
}

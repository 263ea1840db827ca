// Package shell quotes text for command lines that users paste into a shell.
package shell

import (
	"os"
	"runtime"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Syntax is a set of quoting rules.
type Syntax int

const (
	// POSIX is the syntax of sh, Bash and Zsh.
	POSIX Syntax = iota
	// Windows is the syntax that PowerShell and cmd share. Text that they cannot both read is
	// quoted for PowerShell.
	Windows
)

// Current returns the syntax of the user's shell.
func Current() Syntax { return syntaxOf(runtime.GOOS, os.Getenv) }

func syntaxOf(system string, getenv func(string) string) Syntax {
	if system == "windows" && getenv("MSYSTEM") == "" { // Git Bash and MSYS2 set it
		return Windows
	}
	return POSIX
}

// Pastable reports whether a printed command can carry text in quotes. A terminal acts on control characters
// and line separators, and direction characters make a command look different from what it runs.
func Pastable(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool {
		return unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control)
	})
}

// Quote returns arg as one argument. It adds quotes only if they are needed.
func (s Syntax) Quote(arg string) string {
	switch {
	case s == Windows:
		return windowsArgument(arg)
	case arg == "", arg[0] == '=': // Zsh replaces =NAME with the path of a command
		return POSIXString(arg)
	}
	return POSIXPart(arg)
}

// Join quotes the arguments and separates them with spaces.
func (s Syntax) Join(args []string) string {
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = s.Quote(arg)
	}
	return strings.Join(words, " ")
}

// Command returns the line that runs a program, given by its name or path, with the arguments.
func (s Syntax) Command(program string, args ...string) string {
	word := s.Quote(program)
	if s == Windows {
		word = windowsProgram(program)
	}
	if len(args) == 0 {
		return word
	}
	return word + " " + s.Join(args)
}

package problem

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// CommandLine returns a line for a shell that runs the command with the arguments.
func CommandLine(args []string) string {
	return ShellWords(slices.Concat([]string{Program}, args))
}

// ShellWords quotes and joins arguments for a shell.
func ShellWords(args []string) string {
	var line []string
	for _, arg := range args {
		line = append(line, Quoted(arg))
	}
	return strings.Join(line, " ")
}

// Quoted returns an argument as a shell reads it. To zsh a leading = is the path of a command.
func Quoted(arg string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_=./:,@%+"
	if arg != "" && arg[0] != '=' && strings.Trim(arg, plain) == "" {
		return arg
	}
	if strings.ContainsFunc(arg, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return escaped(arg)
	}
	return "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
}

// escaped returns an argument in the $'...' form, so that control characters do not reach the terminal. It
// contains no quote, so a shell that lacks this form still reads one word.
func escaped(arg string) string {
	var text strings.Builder
	for _, b := range []byte(arg) {
		printable := ' ' <= b && b <= '~'
		if printable && b != '\'' && b != '\\' {
			text.WriteByte(b)
		} else {
			fmt.Fprintf(&text, `\%03o`, b)
		}
	}
	return "$'" + text.String() + "'"
}

// Program is the name of the CLI.
const Program = "tidbprivatelink"

package problem

import (
	"slices"
	"strings"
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
	return "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
}

// Program is the name of the CLI.
const Program = "tidbprivatelink"

package problem

import "github.com/tidb-azure/tidbprivatelink/internal/common/shell"

// Program is the name of the CLI.
const Program = "tidbprivatelink"

// CommandLine returns the line that runs the CLI with the arguments in the user's shell.
func CommandLine(args []string) string { return shell.Current().Command(Program, args...) }

// ShellWords quotes and joins arguments for the user's shell.
func ShellWords(args []string) string { return shell.Current().Join(args) }

// Quoted quotes an argument for the user's shell.
func Quoted(arg string) string { return shell.Current().Quote(arg) }

package base

import (
	"fmt"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

// Suggestion is a shell command that fixes the problem that a run has reported.
type Suggestion struct {
	Purpose string // such as "To replace the endpoint"; "" if only machine-readable output has the command
	Command string // "" if there is no suggestion
	// Hint is printed if no command is. It is only for people, so other formats and --quiet omit it.
	Hint string
}

// printSuggestion prints the run's suggestion to stderr. --quiet hides it unless it belongs to an error.
func (a *App) printSuggestion(code int) {
	failed := code != exit.Done && code != exit.Pending
	resumable := code == exit.TimedOut || code == exit.Interrupted // the next step is to resume
	switch s := a.Suggestion; {
	case s.Command == "" || s.Purpose == "":
		if a.Output == output.FormatTable && !a.Quiet && !resumable {
			_, _ = fmt.Fprint(a.Log, s.Hint)
		}
	case a.Output != output.FormatJSON && (failed || !a.Quiet):
		_, _ = fmt.Fprintf(a.Log, "%s, run:\n  %s\n", failure.Plain(s.Purpose), s.Command)
	}
}

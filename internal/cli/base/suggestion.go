package base

import (
	"fmt"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

// Suggestion is a shell command that fixes the problem that a run has reported.
type Suggestion struct {
	Purpose string // such as "To replace the endpoint"
	Command string // "" if there is no suggestion
}

// printSuggestion prints the run's suggestion to stderr. --quiet hides it unless it belongs to an error.
func (a *App) printSuggestion(code int) {
	failed := code != exit.Done && code != exit.Pending
	if a.Suggestion.Command == "" || a.Output == output.FormatJSON {
		return
	}
	if failed || !a.Quiet {
		_, _ = fmt.Fprintf(a.Log, "%s, run:\n  %s\n", failure.Plain(a.Suggestion.Purpose), a.Suggestion.Command)
	}
}

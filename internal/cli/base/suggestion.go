package base

import (
	"cmp"
	"fmt"
	"maps"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// Suggestion is a shell command that fixes the problem that a run has reported.
type Suggestion struct {
	Purpose string // such as "To replace the endpoint"; "" if only machine-readable output has the command
	Command string // "" if there is no suggestion
	// Parts do the same as Command, but each fits on a shell's command line. If set, they replace it in text.
	// JSON always has Command, because scripts expect one command to which they can append --yes.
	Parts []string
	// Short is Purpose without what the remedy has stated, for a screen that shows both. It may be "".
	Short string
	// Hint is printed if no command is. It is only for people, so other formats and --quiet omit it.
	Hint string
}

// suggestionText returns the run's suggestion for stderr. --quiet hides it unless it belongs to an error.
func (a *App) suggestionText(code int) string {
	failed := code != exit.Done && code != exit.Pending
	resumable := code == exit.TimedOut || code == exit.Interrupted // the next step is to resume
	switch s := a.Suggestion; {
	case s.Command == "" || s.Purpose == "":
		if a.Output == output.FormatTable && !a.Quiet && !resumable {
			return s.Hint
		}
	case a.Output != output.FormatJSON && (failed || !a.Quiet):
		if a.OneScreen() {
			s.Purpose = cmp.Or(s.Short, s.Purpose)
		}
		return fmt.Sprintf("%s, run:\n  %s\n", failure.Plain(s.Purpose), cmp.Or(strings.Join(s.Parts, "\n  "), s.Command))
	}
	return ""
}

// WithoutSuggested returns w without the commands that the same screen shows in full, if the run ends with
// the exit code.
func (a *App) WithoutSuggested(w problem.Words, code int) problem.Words {
	if !a.OneScreen() {
		return w
	}
	suggested := func(command string) bool { return strings.Contains(a.suggestionText(code), command+" ") }
	w = maps.Clone(w)
	for _, term := range []endpoint.Term{endpoint.TermConnect, endpoint.TermAccept, endpoint.TermReject, endpoint.TermInspect} {
		if suggested(w[term]) {
			delete(w, term)
		}
	}
	if strings.HasPrefix(w[endpoint.TermMaxReplacements], RepairFromInspect) && suggested(problem.Program+" inspect") {
		delete(w, endpoint.TermMaxReplacements)
	}
	return w
}

package base

import (
	"io"

	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// Warn prints a warning. Unlike a hint, it is printed in every output format and with --quiet.
func (a *App) Warn(text string) { a.logLine("warning", "Warning: ", text) }

// Note prints a message that is not a problem, in every output format and with --quiet.
func (a *App) Note(text string) { a.logLine("note", "Note: ", text) }

// noteSimulated reports, once, that the command does not use the real clouds.
func (a *App) noteSimulated() {
	if !a.Started { // during completion
		return
	}
	if alreadyNoted := a.simulated.Swap(true); !alreadyNoted {
		a.Note("this run is simulated. No real resources are read or changed.")
	}
}

// Simulated reports whether the command uses the built-in simulator, or a simulator server has responded to it.
func (a *App) Simulated() bool { return a.simulated.Load() }

// logLine prints one message to stderr: after a label, or with -o json as a JSON field.
func (a *App) logLine(field, label, text string) {
	line := output.Prose(label+failure.Plain(text), a.proseWidth(), 2) + "\n"
	if a.Output == output.FormatJSON {
		line = output.JSONLine(map[string]string{field: text})
	}
	if a.progress != nil {
		a.progress.Above(line)
		return
	}
	_, _ = io.WriteString(a.Log, line) // a failure of stderr cannot be reported
}

// errorView is an error with -o json.
type errorView struct {
	problemView
	ExitCode int `json:"exitCode"`
	// Command is a shell command that fixes the problem.
	Command string `json:"command,omitempty"`
	// Details lists every problem if there are several. The other fields describe the first.
	Details []problemView `json:"details,omitempty"`
}

type problemView struct {
	Code    endpoint.Code `json:"code"`
	Message string        `json:"message"`
	Remedy  string        `json:"remedy"`
}

// tellJSON prints an error as one line of JSON.
func (a *App) tellJSON(w problem.Words, err error, exitCode int) {
	var all []problemView
	if exitCode == exit.TimedOut || exitCode == exit.Interrupted {
		why, remedy := a.howToResume(err, exitCode)
		all = append(all, problemView{problem.Code(err), why, remedy})
	}
	problems := reported(w, err, exitCode)
	for _, one := range problems {
		p, code := w.Problem(one), problem.Code(one)
		if code == endpoint.CodeUnexpected && (exitCode == exit.Usage || len(problems) == 1) {
			code = problem.Code(err) // it is attached to the error as a whole
		}
		all = append(all, problemView{code, p.Text, p.Remedy})
	}
	view := errorView{problemView: all[0], ExitCode: exitCode, Command: a.Suggestion.Command}
	if len(all) > 1 {
		view.Details = all
	}
	_, _ = io.WriteString(a.Log, output.JSONLine(map[string]errorView{"error": view}))
}

// requestedFormat finds --output in a command line that could not be parsed as a whole.
func requestedFormat(args []string) output.Format {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	format := flags.StringP("output", "o", "", "")
	_ = flags.Parse(args) // the caller reports what is wrong
	return output.Format(*format)
}

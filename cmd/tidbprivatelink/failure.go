package main

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

// problem is one thing that went wrong, for people.
type problem struct{ text, remedy string }

// tell writes what went wrong, what to do about it, and how to go on.
func (a *app) tell(c *cobra.Command, err error, code int) {
	if err == nil || code == exitPending {
		return // the output says it all
	}
	words := wordsOf(c)
	if code == exitTimedOut || code == exitInterrupted {
		delete(words, endpoint.TermAgain) // how to go on is told below
	}
	if a.watching && code == exitInterrupted {
		return // the usual end of a watch
	}
	if a.output == formatJSON {
		a.tellJSON(words, err, code)
		return
	}
	label := "Error:"
	if a.live && a.getenv(envNoColor) == "" {
		label = "\x1b[31m" + label + "\x1b[0m"
	}
	for _, one := range reported(words, err, code) {
		p := words.problem(one)
		fmt.Fprintf(a.log, "%s %s\n", label, plainLines(p.text))
		if p.remedy != "" {
			fmt.Fprintf(a.log, "  Remedy: %s\n", plainLines(p.remedy))
		}
	}
	switch code {
	case exitUsage:
		fmt.Fprintf(a.log, "Run '%s --help' for usage.\n", c.CommandPath())
	case exitTimedOut, exitInterrupted:
		a.tellHowToGoOn(code)
	}
}

// reported returns the problems in err, without those that only repeat why the command stopped.
func reported(w words, err error, code int) []error {
	return slices.DeleteFunc(leaves(err), func(one error) bool {
		return code == exitInterrupted && errors.Is(one, context.Canceled) && w.problem(one).remedy == "" || code == exitTimedOut && one == context.DeadlineExceeded
	})
}

// plainLines does for each line of a text what failure.Plain does for one.
func plainLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = failure.Plain(line)
	}
	return strings.Join(lines, "\n")
}

// tellHowToGoOn repeats the command line: what was begun is found again.
func (a *app) tellHowToGoOn(code int) {
	why, remedy := a.howToResume(code)
	fmt.Fprintln(a.log, strings.TrimSpace(why+" "+remedy))
}

// howToResume explains why a command stopped early, and how to resume it.
func (a *app) howToResume(code int) (why, remedy string) {
	why = "Interrupted."
	if code == exitTimedOut {
		why = fmt.Sprintf("Timed out after %s.", a.timeout)
	}
	switch {
	case a.watching:
		return why, ""
	case a.simulator.on && a.simulator.file == "":
		return why + " The simulator state was discarded.", "To keep it between commands, use --simulator=FILE."
	case !a.guard.mayHaveChanged():
		why += " This run changed nothing."
	default:
		why += " Changes made so far were not rolled back."
	}
	if len(a.resumeFlags) > 0 {
		end := slices.Index(a.args, "--") // no flag can follow it
		if end < 0 {
			end = len(a.args)
		}
		return why, "To resume, run:\n  " + commandLine(slices.Concat(a.args[:end], a.resumeFlags, a.args[end:]))
	}
	return why, "To resume, run the same command:\n  " + commandLine(a.args)
}

// commandLine returns a line for a shell that runs the command with the arguments.
func commandLine(args []string) string {
	return shellWords(slices.Concat([]string{name}, args))
}

// shellWords quotes and joins arguments for a shell.
func shellWords(args []string) string {
	var line []string
	for _, arg := range args {
		line = append(line, quoted(arg))
	}
	return strings.Join(line, " ")
}

// quoted returns an argument as a shell reads it. To zsh a leading = is the path of a command.
func quoted(arg string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_=./:,@%+"
	if arg != "" && arg[0] != '=' && strings.Trim(arg, plain) == "" {
		return arg
	}
	return "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
}

// rules are the lines with which azidentity divides the parts of an error.
var rules = regexp.MustCompile(`\s*-{20,}\s*`)

// problems returns what an error is made of: each with its own remedy.
func (w words) problems(err error) (all []problem) {
	for _, one := range leaves(err) {
		all = append(all, w.problem(one))
	}
	return all
}

// leaves returns the errors in err that list no others.
func leaves(err error) (all []error) {
	several := listed(err)
	if _, told := err.(*toldError); told || several == nil {
		return []error{err}
	}
	for _, one := range several {
		all = append(all, leaves(one)...)
	}
	return all
}

func (w words) problem(err error) problem {
	if told, ok := err.(*toldError); ok { // what it wraps is told already
		return problem{text: told.text}
	}
	text, remedy := err.Error(), ""
	var fault *endpoint.Error
	if errors.As(err, &fault) && fault.Remedy != "" {
		text = strings.Replace(text, fault.Error(), fault.Problem(), 1)
		remedy = failure.Plain(fault.RemedyIn(w))
	}
	return problem{withoutGoNames(rules.ReplaceAllString(text, " ")), remedy}
}

// listed returns the errors that err lists, without those that only say why a context
// ended; nil if it lists none. What an error of the library lists as its causes counts
// only if these are such errors themselves.
func listed(err error) (several []error) {
	inside := false // an error of the library
	for ; err != nil; err = errors.Unwrap(err) {
		if _, ok := err.(*endpoint.Error); ok {
			inside = true
		}
		list, ok := err.(interface{ Unwrap() []error })
		if !ok {
			continue
		}
		for _, one := range list.Unwrap() {
			var fault *endpoint.Error
			if _, isCode := one.(endpoint.Code); !isCode && one != errTimedOut && one != errInterrupted && (!inside || errors.As(one, &fault)) {
				several = append(several, one)
			}
		}
		if inside && len(several) == 1 {
			return nil // the outer error adds its context to the only cause
		}
		return several
	}
	return nil
}

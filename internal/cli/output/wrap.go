package output

import (
	"cmp"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
)

// Messages are plain strings, so a command in a sentence is recognized by its syntax. The word after a Boolean
// flag counts as its value, which only moves a line break.
const (
	programSyntax = `(?:` + problem.Program + `|azd?) `
	quotedSyntax  = `(?:'[^']*'|"[^"]*"|\\')+\S*`
	valueSyntax   = `(?:` + quotedSyntax + `|[^\s-]\S*)`
	flagSyntax    = `--[a-z][a-z-]*(?:[ =]` + valueSyntax + `)?`
	operandSyntax = `(?:` + quotedSyntax + `|/\S+|[A-Z_]+\b)`
	verbSyntax    = `(?:auth |network private-endpoint )?[a-z-]+`
)

// copied matches the parts of a line that a person copies into a shell.
var copied = regexp.MustCompile(strings.Join([]string{
	`\b` + programSyntax + verbSyntax + `(?: ` + flagSyntax + `| ` + operandSyntax + `)*`,
	`['"]` + programSyntax + `[^'"]*['"]`,
	`\B` + flagSyntax + `(?: ` + flagSyntax + `)*`,
}, "|"))

// copiedOrID matches a resource ID only if it is not a part of a command.
var copiedOrID = regexp.MustCompile(copied.String() + "|" + ResourceIDs.String())

// Shortened replaces resource IDs with names, keeping different resources apart. Commands keep their IDs.
func Shortened(text string) string {
	names := ShortNames(ResourceIDs.FindAllString(text, -1))
	return copiedOrID.ReplaceAllStringFunc(text, func(match string) string { return cmp.Or(names[match], match) })
}

// Brief shortens the resource IDs in a text, and wraps it to width.
func Brief(text string, width int) string { return WrappedLines(Shortened(text), width) }

// WrappedLines wraps each line of a text to width, like [Prose].
func WrappedLines(text string, width int) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		b.WriteString(Prose(strings.TrimSuffix(line, "\n"), width, 2) + "\n")
	}
	return b.String()
}

// IsCommand reports whether a line is a command to copy, which must not be wrapped.
func IsCommand(line string) bool {
	return strings.HasPrefix(line, "  "+problem.Program+" ") || strings.HasPrefix(line, "  az ")
}

// Prose is like [Wrapped], but it never breaks a command, or separates a flag from its value. A width of 0
// leaves the line unchanged.
func Prose(line string, width, hang int) string {
	if width == 0 || IsCommand(line) {
		return line
	}
	const fixedSpace = "\x00"
	line = copied.ReplaceAllStringFunc(line, func(command string) string { return strings.ReplaceAll(command, " ", fixedSpace) })
	return strings.ReplaceAll(Wrapped(line, width, hang), fixedSpace, " ")
}

// Instructions wraps the sentences of a text, like [Prose]. Its indented lines are commands or code, and
// stay unchanged.
func Instructions(text string, width int) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if !strings.HasPrefix(line, " ") {
			lines[i] = Prose(line, width, 0)
		}
	}
	return strings.Join(lines, "\n")
}

// Wrapped breaks a line between words. Continuation lines are indented by hang more spaces than the
// first.
func Wrapped(line string, width, hang int) string {
	words := strings.TrimLeft(line, " ")
	indent := strings.Repeat(" ", min(len(line)-len(words)+hang, width/2))
	var b strings.Builder
	for utf8.RuneCountInString(line) > width {
		start := len(line) - len(strings.TrimLeft(line, " "))
		at := start + strings.LastIndexByte(string([]rune(line[start:])[:width-start+1]), ' ')
		if at < start { // a word that is longer than the line
			next := strings.IndexByte(line[start:], ' ')
			if next < 0 {
				break
			}
			at = start + next
		}
		b.WriteString(strings.TrimRight(line[:at], " ") + "\n")
		line = indent + strings.TrimLeft(line[at:], " ")
	}
	return b.String() + line
}

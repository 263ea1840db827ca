package simulator

import (
	"fmt"
	"strings"
	"time"
)

const (
	// logWidth keeps lines within 200 columns after go test has indented them.
	logWidth = 192
	// continuation indents the rest of an event that does not fit on one line.
	continuation = "                        "
)

// logLine is an event in a failed test's log, with its repetitions.
type logLine struct {
	subject, outcome, message string // a long line breaks between these parts
	first, last               time.Time
	repeats                   int
}

func (l *logLine) repeat(at time.Time) {
	l.last = at
	l.repeats++
}

func (l *logLine) format(start time.Time) string {
	outcome := l.outcome
	if l.repeats > 0 {
		outcome += fmt.Sprintf(" (%d times, until %s)", l.repeats+1, l.last.Sub(start).Round(time.Millisecond))
	}
	text := strings.TrimSuffix(timedLine(l.first.Sub(start), l.subject), "\n")
	if outcome != "" {
		text = appendWrapped(text, outcome)
	}
	if l.message != "" {
		text = appendWrapped(text+":", l.message)
	}
	return text + "\n"
}

// appendWrapped adds a part to the last line of a text, or starts a new line if it does not fit.
func appendWrapped(text, part string) string {
	lastLine := text[strings.LastIndex(text, "\n")+1:]
	if len(lastLine)+len(" ")+len(part) < logWidth { // leaves room for a colon
		return text + " " + part
	}
	return text + "\n" + continuation + part
}

// excerpt returns the start of a message, on at most two lines. One line is not enough, because Azure
// often states the cause last.
func excerpt(message string) string {
	const width, ellipsis = logWidth - len(continuation), " ..."
	first, rest := cutLine(strings.Join(strings.Fields(plain(message)), " "), width)
	if rest == "" {
		return first
	}
	second, rest := cutLine(rest, width-len(ellipsis))
	if rest != "" {
		second += ellipsis
	}
	return first + "\n" + continuation + second
}

// cutLine splits a text after at most width characters, at a space if possible.
func cutLine(text string, width int) (line, rest string) {
	line = fmt.Sprintf("%.*s", width, text)
	if space := strings.LastIndex(line, " "); space > 0 && line != text {
		line = line[:space]
	}
	return line, strings.TrimSpace(text[len(line):])
}

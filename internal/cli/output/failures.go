package output

import (
	"strings"
)

// Failure is a cause and its remedy, which may be "". Neither may contain escape sequences.
type Failure struct{ Cause, Remedy string }

// FailureText returns failures for a terminal. Each cause follows the label. Causes that share a remedy form
// one paragraph, which ends with that remedy.
func FailureText(label string, failures []Failure, width int, colors bool) string {
	var remedies []string
	causes := map[string][]string{}
	for _, f := range failures {
		if causes[f.Remedy] == nil {
			remedies = append(remedies, f.Remedy)
		}
		text := WrappedLines(label+" "+f.Cause, width) // before the color, which has no width
		causes[f.Remedy] = append(causes[f.Remedy], Red(label, colors)+text[len(label):])
	}
	var paragraphs []string
	for _, remedy := range remedies {
		text := strings.Join(causes[remedy], "")
		if remedy != "" {
			text += WrappedLines("  Remedy: "+remedy, width)
		}
		paragraphs = append(paragraphs, text)
	}
	return strings.Join(paragraphs, "\n")
}

// Red returns text in the color of failures, if colors is set.
func Red(text string, colors bool) string {
	if !colors {
		return text
	}
	return "\x1b[31m" + text + "\x1b[0m"
}

package failure

import "strings"

// Clause returns text without its final period, so that more can follow. The clouds' messages often end with a period.
func Clause(text string) string {
	if strings.HasSuffix(text, "...") {
		return text
	}
	return strings.TrimSuffix(text, ".")
}

// JoinClauses joins texts with semicolons. Only the last text keeps its final period.
func JoinClauses(texts ...string) string {
	var b strings.Builder
	for i, text := range texts {
		if i < len(texts)-1 {
			text = Clause(text) + "; "
		}
		b.WriteString(text)
	}
	return b.String()
}

// AddNote appends a clause to e.Found. It is not a method, because the public packages export [Error].
func AddNote(e *Error, note string) { e.Found = JoinClauses(e.Found, note) }

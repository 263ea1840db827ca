package output

import (
	"encoding/json"
	"strings"
)

// JSONLine returns a value as one line of JSON, for stderr. The value must consist of strings, numbers and
// collections of them, whose encoding cannot fail.
func JSONLine(value any) string {
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value)
	return escapeUnprintable(b.String())
}

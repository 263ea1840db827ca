package output

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"
)

// escapeUnprintable escapes the characters that encoding/json leaves in strings although a terminal may act on them,
// such as DEL, C1 controls and bidirectional controls. The JSON value stays the same.
func escapeUnprintable(encoded string) string {
	var b strings.Builder
	for _, r := range encoded {
		if r == '\n' || unicode.IsPrint(r) {
			b.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&b, `\u%04x`, unit)
		}
	}
	return b.String()
}

// Package textfile decodes text files as editors and shells write them. Windows PowerShell, for
// example, redirects output to UTF-16 with a byte order mark.
package textfile

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode returns data as UTF-8 without a byte order mark, and keeps its line endings. The data must
// be UTF-8, or UTF-16 with a byte order mark. Otherwise, the error gives the first line that is not text.
func Decode(data []byte) ([]byte, error) {
	// A UTF-8 decoder in place of Nop would silently replace invalid bytes.
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	if err != nil {
		return nil, err
	}
	number := 0
	for line := range bytes.Lines(text) {
		number++
		if !utf8.Valid(line) || bytes.IndexByte(line, 0) >= 0 {
			return nil, notText(number)
		}
	}
	if halfUnit := len(data)%2 != 0 && !utf8.Valid(data); halfUnit { // as after a line break was appended to UTF-16
		return nil, notText(number)
	}
	return text, nil
}

func notText(line int) error {
	return fmt.Errorf("line %d is not UTF-8 text; save the file as UTF-8", line)
}

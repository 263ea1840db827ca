package failure

import (
	"cmp"
	"strings"
	"unicode"
)

// Plain replaces each unprintable character with a space, so that external text cannot send escape
// sequences, line breaks or bidirectional controls to a terminal.
func Plain(s string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, s)
}

// Pasted trims the white space, quotes and invisible characters that copy and paste can add around
// a value.
func Pasted(text string) string {
	return strings.TrimFunc(text, func(r rune) bool {
		return unicode.IsSpace(r) || unicode.In(r, unicode.Cf, unicode.Cc) || strings.ContainsRune("\"'`\u2018\u2019\u201c\u201d", r)
	})
}

// PastedAddress is [Pasted] for an optional IP address. It leaves a blank value unchanged, so that
// validation rejects the value instead of treating the address as omitted.
func PastedAddress(text string) string { return cmp.Or(Pasted(text), text) }

// LastSegment returns the name in a resource ID.
func LastSegment(id string) string { return id[strings.LastIndexByte(id, '/')+1:] }

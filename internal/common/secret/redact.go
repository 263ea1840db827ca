package secret

import (
	"regexp"
	"slices"
	"strings"
)

// recognizable matches a client secret of Entra ID (reported), a JWT, and a private key in PEM or Base64.
var recognizable = regexp.MustCompile(`[\w.~-]{3}\dQ~[\w.~-]{20,}|eyJ[\w-]+\.eyJ[\w.-]+|(?s:-----BEGIN [A-Z ]*PRIVATE KEY-----.*?-----END [A-Z ]*PRIVATE KEY-----)|\bMII[\w+/=\r\n\t]{100,}`)

// markers has a part of each form above. Every error's text is redacted, and most need no regular expression.
var markers = []string{"Q~", ".eyJ", "PRIVATE KEY", "MII"}

// Redact removes the secrets that can be recognized by their form. Errors quote a secret that was passed in place
// of an ID or a path.
func Redact(text string) string {
	if !slices.ContainsFunc(markers, func(marker string) bool { return strings.Contains(text, marker) }) {
		return text
	}
	return recognizable.ReplaceAllString(text, "[redacted secret]")
}

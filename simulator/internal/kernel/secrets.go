package kernel

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Redacted takes the place of a secret.
const Redacted = "REDACTED"

// Secrets tracks secret strings that may appear in later responses, such as the value of a
// secure template parameter or a storage account key.
type Secrets struct {
	texts []string // the latest last
	size  int      // of texts
	// known has true for what is in texts, and false for what is public.
	known map[string]bool
	hide  *strings.Replacer // of texts; nil if they have changed
}

const (
	// shortestSecret is the minimum length of a tracked secret. A shorter one would match
	// parts of unrelated words.
	shortestSecret = 6
	// mostSecrets bounds what is kept, in bytes. The oldest go first.
	mostSecrets = 256 << 10
)

// Add adds a secret.
func (s *Secrets) Add(text string) {
	if len(text) < shortestSecret || len(text) > mostSecrets || s.known[text] || s.Public(text) {
		return
	}
	s.know(text, true)
	s.texts, s.size = append(s.texts, text), s.size+len(text)
	for s.size > mostSecrets {
		s.size -= len(s.texts[0])
		delete(s.known, s.texts[0])
		s.texts = s.texts[1:]
	}
}

// Publish marks a string as public although it was sent as a secret, because a cloud shows it
// to everyone.
func (s *Secrets) Publish(text string) {
	if s.known[text] {
		s.texts, s.size = slices.DeleteFunc(s.texts, func(one string) bool { return one == text }), s.size-len(text)
	}
	s.know(text, false)
}

func (s *Secrets) know(text string, secret bool) {
	if s.known == nil {
		s.known = map[string]bool{}
	}
	s.known[text], s.hide = secret, nil
}

var resourceID = regexp.MustCompile(`(?i)^/subscriptions/[0-9a-f-]{36}(/[\pL\pN_.()-]+)*$`)

// Public reports whether a string that was sent as a secret is public. IP addresses and Azure
// resource IDs are public.
func (s *Secrets) Public(text string) bool {
	if secret, known := s.known[text]; known {
		return !secret
	}
	_, noPrefix := netip.ParsePrefix(text)
	_, noAddress := netip.ParseAddr(text)
	return noPrefix == nil || noAddress == nil || resourceID.MatchString(text)
}

// Published returns a copy whose Public method can be called while the simulator keeps
// running.
func (s *Secrets) Published() *Secrets { return &Secrets{known: maps.Clone(s.known)} }

// Hide returns a text with Redacted in place of the secrets in it.
func (s *Secrets) Hide(text string) string {
	if len(s.texts) == 0 {
		return text
	}
	if s.hide == nil {
		// Of several that begin at one place, the first in the list is replaced.
		longest := slices.SortedFunc(slices.Values(s.texts), func(a, b string) int { return len(b) - len(a) })
		var pairs []string
		for _, text := range longest {
			pairs = append(pairs, text, Redacted)
		}
		s.hide = strings.NewReplacer(pairs...)
	}
	return s.hide.Replace(text)
}

// HideJSON does what Hide does in every string of a JSON text, which may be cut off.
func (s *Secrets) HideJSON(body []byte) []byte {
	if len(s.texts) == 0 {
		return body
	}
	var out []byte
	kept := 0
	for at := 0; ; {
		next := bytes.IndexByte(body[at:], '"')
		if next < 0 {
			break
		}
		start := at + next
		at = start + stringLength(body[start:])
		var text string
		if json.Unmarshal(body[start:at], &text) != nil {
			text = string(body[start+1 : at]) // cut off
		}
		if shown := s.Hide(text); shown != text {
			out = append(append(out, body[kept:start]...), Encode(shown)...)
			kept = at
		}
	}
	if kept == 0 {
		return body
	}
	return append(out, body[kept:]...)
}

// stringLength returns the length of the JSON string at the start of a text, with its quotes.
func stringLength(text []byte) int {
	for i := 1; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '"':
			return i + 1
		}
	}
	return len(text)
}

// telling lists the suffixes of field names that indicate a secret.
var telling = []string{
	"password", "passphrase", "secret", "credential", "token", "connectionstring", "accesskey", "accountkey", "apikey", "authorizationkey",
	"privatekey", "sharedkey", "saskey", "sasuri", "sasurl",
}

// TellsSecret reports whether a field's name indicates a secret. It covers fields that no API
// specification marks as secret.
func TellsSecret(name string) bool {
	name = FieldName(name)
	return slices.ContainsFunc(telling, func(end string) bool {
		return len(name) >= len(end) && strings.EqualFold(name[len(name)-len(end):], end)
	})
}

// FieldName normalizes a field name. It removes underscores, so that api_key matches apiKey,
// and replaces the two non-ASCII letters that encoding/json treats as s and k.
func FieldName(name string) string {
	if strings.IndexFunc(name, func(r rune) bool { return r == '_' || r > unicode.MaxASCII }) < 0 {
		return name
	}
	return fieldNames.Replace(name)
}

var fieldNames = strings.NewReplacer("_", "", "\u017f", "s", "\u212a", "k")

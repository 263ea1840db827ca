package live

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// policyDenial matches a body that may quote text from a company's Azure policy or deny assignment. The denial can
// be the error itself, one of its details, or a part of another service's message.
var policyDenial = regexp.MustCompile(`(?i)disallowed ?by ?policy|PolicyViolation|deny ?assignment`)

// redactMessages redacts all messages in a decoded body, and removes the descriptions of policies.
func redactMessages(value any) {
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			redactMessages(element)
		}
	case map[string]any:
		delete(value, "additionalInfo")
		for field, content := range value {
			if allowedMembers[field] == prose {
				value[field] = redacted
			} else {
				redactMessages(content)
			}
		}
	}
}

// shortestName is the length from which a name is replaced in messages. Shorter names would match ordinary words.
const shortestName = 3

// learn adds a name to those that are replaced in messages. A name such as "network" reveals nothing there.
// The words of a name count too, because a message can attach other text to them.
func (r *replacements) learn(name string) {
	name = strings.ToLower(strings.TrimSpace(name))
	if words := strings.Fields(name); len(words) > 1 {
		for _, word := range words {
			r.learn(word)
		}
	}
	if len(name) < shortestName || slices.Contains(r.names, name) || holds(usualWords, name) {
		return
	}
	r.names = append(r.names, name)
	slices.SortStableFunc(r.names, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
}

var (
	// messageWord matches a word of a message. Its group excludes the punctuation around the word.
	messageWord = regexp.MustCompile(`["'(\[{<]*([^\s,]*?)["'.;:?!)\]}>]*(?:[\s,]+|$)`)
	// wordEnd matches the text after a complete word.
	wordEnd = regexp.MustCompile(`^["'.;:?!)\]}>]*([\s,]|$)`)
	// dottedTerm matches the words with a dot that are not host names.
	dottedTerm = regexp.MustCompile(`^(Microsoft\.[A-Z][A-Za-z]*|properties(\.[A-Za-z]+)+|e\.g|i\.e)$`)
)

// prose scrubs a message word by word. A known name can consist of several words.
func (s *scrubber) prose(text string) string {
	var out strings.Builder
	for text != "" {
		at := messageWord.FindStringSubmatchIndex(text)
		start, end := at[2], at[3]
		out.WriteString(text[:start])
		if name := s.leadingName(text[start:]); name != "" {
			out.WriteString(s.name(name))
			end = start + len(name)
		} else {
			out.WriteString(s.word(text[start:end]))
		}
		separator := wordEnd.FindString(text[end:])
		out.WriteString(separator)
		text = text[end+len(separator):]
	}
	return out.String()
}

// leadingName returns the longest known name at the start of the text, or "".
func (s *scrubber) leadingName(text string) string {
	for _, name := range s.names {
		if n := len(name); n <= len(text) && strings.EqualFold(text[:n], name) && wordEnd.MatchString(text[n:]) {
			return text[:n]
		}
	}
	return ""
}

// word keeps plain words and small numbers, replaces host names and what token knows, and redacts the rest.
func (s *scrubber) word(text string) string {
	plain := proseWord.MatchString(text)
	if plain && s.containsName(text) {
		return redacted
	}
	if known, ok := s.token(text); ok {
		if s.containsName(known) { // token keeps the segments of a path that look like resource types
			return redacted
		}
		return known
	}
	switch head, _, _ := strings.Cut(text, "/"); {
	case !plain:
		return redacted
	case strings.Contains(text, ".") && !allowedHosts[head] && !dottedTerm.MatchString(head):
		return s.host(head, "")
	}
	return text
}

func (s *scrubber) containsName(text string) bool {
	lower := strings.ToLower(text)
	return slices.ContainsFunc(s.names, func(name string) bool { return holds(lower, name) })
}

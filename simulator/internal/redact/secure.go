package redact

import (
	"fmt"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// hideSecure redacts a value with a secure type, whatever it looks like. The keys of an object are
// secret too, unless the object is written in a template, which Azure shows.
func (r *redactor) hideSecure(n node, inTemplate bool, fit length) {
	if !inTemplate && len(n.members)+len(n.items) > 0 {
		r.secure = append(r.secure, n)
	}
	r.hideExcept(func(string) bool { return false }, n, inTemplate, fit)
}

// hideKeys replaces the members of secure objects whose keys no public part of the request contains.
// The other keys reveal nothing, and let a replay follow an expression to the resources that it refers to.
func (r *redactor) hideKeys() {
	if len(r.secure) == 0 {
		return
	}
	known := r.publicWords()
	for _, n := range r.secure {
		r.hideUnknownKeys(n, known)
	}
}

func (r *redactor) hideUnknownKeys(n node, known map[string]bool) {
	from, comma := n.from+1, ""
	for i, m := range n.members {
		if known[strings.ToLower(m.name)] {
			r.hideUnknownKeys(m.node, known)
		} else {
			r.cuts = append(r.cuts, cut{from, m.to, fmt.Sprintf(`%s"%s%d":"%[2]s"`, comma, kernel.Redacted, i)})
		}
		from, comma = m.to, ","
	}
	for _, item := range n.items {
		r.hideUnknownKeys(item, known)
	}
}

// publicWords returns the strings in the public parts, and the property names in their expressions,
// in lowercase.
func (r *redactor) publicWords() map[string]bool {
	const quotes, punctuation = `"'`, ".,()[] \t\r\n"
	words := map[string]bool{}
	for _, n := range r.public {
		text := strings.ToLower(r.text[n.from:n.to])
		for _, separators := range []string{quotes, quotes + punctuation} {
			for word := range strings.FieldsFuncSeq(text, func(c rune) bool { return strings.ContainsRune(separators, c) }) {
				words[word] = true
			}
		}
	}
	return words
}

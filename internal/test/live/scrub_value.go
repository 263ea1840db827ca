package live

import (
	"encoding/json"
	"path"
	"strconv"
	"strings"
)

// value scrubs a JSON value. member is the name of the object's member that holds it,
// "" for the document itself; an element of a list has its list's.
func (s *scrubber) value(member string, v any) any {
	switch x := v.(type) {
	case map[string]any:
		return s.object(member, x)
	case []any:
		out := []any{}
		for _, element := range x {
			if !s.foreign(element) {
				out = append(out, s.value(member, element))
			}
		}
		return out
	case string:
		// Polls repeat the same fields, and matching them is most of the cost of a recording.
		field := [2]string{member, x}
		if _, ok := s.fields[field]; !ok {
			s.fields[field] = s.text(member, x)
		}
		return s.fields[field]
	case json.Number:
		// Ports, counts and seconds stay, what could be a number of something does not.
		if n, err := strconv.Atoi(x.String()); err == nil && n >= -1 && (n <= 1_000_000 || allowedNumbers[member]) {
			return x
		}
		return 0
	}
	return v // true, false or null
}

// object scrubs an object. A member whose name could itself be a secret is left out.
func (s *scrubber) object(member string, fields map[string]any) map[string]any {
	out := map[string]any{}
	for _, name := range keys(fields) { // in order, so that a recording is the same each time
		value := fields[name]
		switch {
		case userNamed[member]:
			if allowedKeys[name] {
				out[name] = s.value(name, value)
			}
		case memberName.MatchString(name):
			out[name] = s.value(name, value)
		}
	}
	// The total of a list must not count the registrations that the recording omits.
	if total, ok := out["totalSize"].(json.Number); ok {
		n, _ := strconv.Atoi(total.String()) // value keeps only integers
		listed, _ := fields["privateEndpointConnections"].([]any)
		recorded, _ := out["privateEndpointConnections"].([]any)
		out["totalSize"] = n - (len(listed) - len(recorded))
	}
	return out
}

// foreign reports whether a member of a list is a resource that the suite did not make:
// a subscription or a node group may hold others. It learns the names of such a resource.
func (s *scrubber) foreign(element any) bool {
	fields, _ := element.(map[string]any)
	id, _ := fields["id"].(string)
	if registered, ok := fields["endpointId"].(string); ok {
		id = registered
	}
	_, rest, found := strings.Cut(strings.ToLower(id), "/resourcegroups/")
	if !found || strings.Contains(rest, s.run) {
		return false
	}
	// A message may mention the resource.
	group, _, _ := strings.Cut(rest, "/")
	s.learn(group)
	s.learn(path.Base(rest))
	return true
}

// text scrubs the text that a member has.
func (s *scrubber) text(member, text string) string {
	if shape, ok := errorDetails[member]; ok && shape.MatchString(text) {
		return text
	}
	if known, ok := s.token(text); ok {
		return known
	}
	switch allowedMembers[member] {
	case word:
		if plainWord.MatchString(text) {
			return text
		}
	case name:
		return s.name(text)
	case prose:
		return s.prose(text)
	case phrase:
		if plainPhrase.MatchString(text) {
			return text
		}
	}
	return redacted
}

package coverage

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// secretFields is the table by which the simulator keeps secrets out of its journal and of saved worlds.
const secretFields = "../../../simulator/internal/redact/described.txt"

// TestSecretFields looks for the fields of requests that a description calls secret in the simulator's
// table of them.
func TestSecretFields(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(secretFields)
	if err != nil {
		t.Fatal(err)
	}
	known := map[string][]string{}
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		known[words[0]] = words[1:]
	}
	found := 0
	check := func(typ string, o *operation) {
		eachSecret(o.body, map[*shape]bool{}, func(name string) {
			if found++; !slices.Contains(known[typ], name) {
				t.Errorf("%s: %s is secret: write it to the line %s of %s", o, name, typ, secretFields)
			}
		})
	}
	for _, m := range azureModules {
		operations, err := readModules(m.modules)
		if err != nil {
			t.Fatal(err)
		}
		for _, o := range operations {
			check(ownerOf(o.path), o)
		}
	}
	for _, o := range tidbOperations(t) {
		check("tidbcloud", o)
	}
	if found < 20 {
		t.Errorf("the descriptions call %d fields secret, want more", found)
	}
}

// eachSecret calls f for every field in a shape that is described as secret.
func eachSecret(s *shape, seen map[*shape]bool, f func(name string)) {
	if s == nil || seen[s] {
		return
	}
	seen[s] = true
	eachSecret(s.of, seen, f)
	for _, name := range s.sorted() {
		if field := s.fields[name]; !field.readOnly {
			if field.secret {
				f(name)
			}
			eachSecret(field.shape, seen, f)
		}
	}
}

// ownerOf returns the type of the resource that a path names, or on which it calls an action.
func ownerOf(path string) string {
	path = strings.ToLower(path)
	words := strings.Split(path[strings.LastIndex(path, "/providers/")+1:], "/")
	typ := ""
	for i := 1; i+1 < len(words); i += 2 {
		typ += "/" + words[i]
		if i == 1 {
			i = 0
		}
	}
	return strings.TrimPrefix(typ, "/")
}

var (
	secretWords = regexp.MustCompile(`(?i)password|secret|shared ?key|access ?key|account ?key|api ?key|authorization ?key|pfx certificate|sas[- ]?(ur[li]|token)|(write|input)-only`)
	publicWords = regexp.MustCompile(`(?i)key ?vault|key to sign|name of (the )?file`)
)

// isSecret reports whether a field of text is secret by its name and description.
func isSecret(s *shape, name, description string) bool {
	return s.kind == text && s.values == nil && secretWords.MatchString(name+" "+description) && !publicWords.MatchString(description)
}

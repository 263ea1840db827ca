package truth

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// flaws are the mistakes that arise where several layers compose a message.
var flaws = map[string]*regexp.Regexp{
	"a wrong format verb":      regexp.MustCompile(`%!`),
	"an empty part":            regexp.MustCompile(`\(\)|[:;,] [:;,]| of:|[:;,] ?$`),
	"a period before a clause": regexp.MustCompile(`[^.]\.[;,] `),
	"a CLI flag":               regexp.MustCompile(`with --`),
}

// separator matches what a search for repeated words ignores. The message of an injected fault repeats its status.
// A cause may begin with the operation's noun and a name, as in `find cluster: cluster "prod" not found`.
var separator = regexp.MustCompile(`\b([45]\d\d) [\w ]+:|: \w+ "|:|\bList`)

// wantReadable checks that a message has no flaw, and no phrase twice in a row.
func wantReadable(t *testing.T, text string) {
	t.Helper()
	for flaw, pattern := range flaws {
		if found := pattern.FindString(text); found != "" {
			t.Errorf("%s (%q) in: %s", flaw, found, text)
		}
	}
	words := strings.Fields(strings.ToLower(separator.ReplaceAllString(text, "$1 ")))
	for i := range words {
		for n := 1; i+2*n <= len(words); n++ {
			if slices.Equal(words[i:i+n], words[i+n:i+2*n]) {
				t.Errorf("%q is repeated in: %s", words[i:i+n], text)
			}
		}
	}
}

// wantReadable checks the messages in a result.
func (f fields) wantReadable(t *testing.T) {
	t.Helper()
	for name, text := range f {
		isMessage := slices.Contains([]string{".Found", ".Remedy", ".Reason", ".Message", ".Skipped", ".Err"}, path.Ext(name))
		if isMessage || strings.Contains(name, ".Warnings.") {
			wantReadable(t, text)
		}
	}
}

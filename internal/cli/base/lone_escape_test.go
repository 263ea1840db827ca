package base

import (
	"errors"
	"io"
	"strings"
	"testing"

	"golang.org/x/term"
)

func TestEscapeDoesNotChangeASecret(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		reads []string
		want  string
		err   error
	}{
		"before digits":      {reads: []string{"\x1b", "42ab\r"}, want: "42ab"},
		"before a letter":    {reads: []string{"\x1b", "ab\r"}, want: "ab"},
		"before a bracket":   {reads: []string{"a\x1b", "[b\r"}, want: "a[b"},
		"twice in one read":  {reads: []string{"a\x1b\x1b4\x1bä$1\r"}, want: "a4ä$1"},
		"before Enter":       {reads: []string{"ab\x1b\r"}, want: "ab"},
		"before Ctrl-C":      {reads: []string{"\x1b", "\x03", "ab\r"}, err: io.EOF},
		"in Alt-Backspace":   {reads: []string{"ax", "\x1b\x7f", "42b\r"}, want: "a42b"},
		"in an arrow key":    {reads: []string{"ac", "\x1b[D", "b\r"}, want: "abc"},
		"in an Alt shortcut": {reads: []string{"a", "\x1bf", "b\r"}, want: "ab"},
	} {
		var keys []io.Reader
		for _, read := range test.reads {
			keys = append(keys, strings.NewReader(read))
		}
		terminal := term.NewTerminal(struct {
			io.Reader
			io.Writer
		}{loneEscapeFilter{io.MultiReader(keys...)}, io.Discard}, "")
		if got, err := terminal.ReadPassword(""); got != test.want || !errors.Is(err, test.err) {
			t.Errorf("Esc %s: got %q and %v, want %q and %v", name, got, err, test.want, test.err)
		}
	}
}

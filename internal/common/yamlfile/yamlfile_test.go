package yamlfile

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// topLevel returns the fields of a file as key@line=value.
func topLevel(text string) (string, error) {
	root, err := Parse([]byte(text))
	if root == nil || root.Kind != yaml.MappingNode {
		return "", err
	}
	fields, err := new(Reader).Fields(root)
	var all []string
	for _, f := range fields {
		all = append(all, fmt.Sprintf("%s@%d=%s", f.Key, f.Line, f.Value.Value))
	}
	return strings.Join(all, " "), err
}

func TestValidFiles(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"# nothing":                              "",
		"---\n---\na: 007\n---\n":                "a@3=007",
		"\xff\xfea\x00:\x00 \x00b\x00":           "a@1=b",
		"a: 'b:\u00a0c'":                         "a@1=b:\u00a0c",
		"a: &x 1\nb: *x":                         "a@1=1 b@2=1",
		"<<: [{a: 1, b: 1}, {b: 2, c: 2}]\na: 0": "a@2=0 b@1=1 c@1=2",
		"\ufeff{\r\n\t\"<<\"\n:\"\\ud83d\\ude80\\/\", \"id\": 10770867138685000000123}": "<<@2=🚀/ id@3=10770867138685000000123",
	} {
		if got, err := topLevel(text); got != want || err != nil {
			t.Errorf("%q: got %q, %v; want %q", text, got, err, want)
		}
	}
}

var invalidFiles = []struct {
	text    string
	line    int
	problem string
}{
	{"a: 1\na: 2", 2, `"a" is already defined at line 1`},
	{"[a]: 1", 1, "a key must be a string, but is a list"},
	{"&a {<<: *a}", 1, "cannot be merged into itself"},
	{"a: 1\n---\nb: 2", 2, "a second YAML document"},
	{"a:\n  - b: 1\n  - b: 2\n c: 1\n#\n", 4, "invalid YAML"},
	{"a:\n- b: 1\n\tc: 1\n- b: 2", 3, "line 3 is indented with a tab"},
	{"a:\n- b: **/c", 2, "begins with * must be quoted"},
	{"```yaml\n{}\n```", 1, "line 1 is a Markdown code fence"},
	{"<<<<<<< HEAD\na: 1\n=======\n", 2, "line 1 is a merge conflict marker"},
	{"// shop\n{\"a\": 1}", 2, "line 1 is a // comment"},
	{"a:\u00a01\nb: 2\n", 2, "line 1 contains a non-breaking space"},
	{"a: 1\nb: \x1b[0m", 2, "line 2 contains a control character"},
	{"{\n\"a\": [\n{}\n{}\n]\n}", 4, "invalid JSON"},
	{`{"a": [{"b": 1`, 1, "truncated"},
}

func TestErrorsHaveLineAndCause(t *testing.T) {
	t.Parallel()
	for _, test := range invalidFiles {
		var e *Error
		if _, err := topLevel(test.text); !errors.As(err, &e) || e.Line != test.line || !strings.Contains(e.Problem, test.problem) {
			t.Errorf("%q: got %v; want line %d and %q", test.text, err, test.line, test.problem)
		}
	}
	_, err := topLevel(strings.Repeat("#", maxSearchSize) + "\na: b: c")
	if want := "line 2: invalid YAML at or after this line: mapping values are not allowed in this context"; fmt.Sprint(err) != want {
		t.Errorf("large file: got %v, want %s", err, want)
	}
}

func TestParseFirst(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]struct{ content, more bool }{
		"": {}, "null\n---\n": {}, "a: 1\n---\n": {true, false}, "a: 1\n---\nb: [": {true, true}, "---\n---\na: 1": {false, true},
	} {
		if document, more, err := ParseFirst([]byte(text)); err != nil || (document != nil) != want.content || more != want.more {
			t.Errorf("%q: got %v, %v, %v; want %+v", text, document, more, err, want)
		}
	}
}

func TestValueLimit(t *testing.T) {
	t.Parallel()
	if _, err := topLevel("[" + strings.Repeat("{},", MaxValues/2) + "]"); !errors.Is(err, ErrTooManyValues) {
		t.Errorf("got %v for a file above the limit", err)
	}
	var nodes func(*yaml.Node) int
	nodes = func(node *yaml.Node) int {
		n := 1
		for _, child := range node.Content {
			n += nodes(child)
		}
		return n
	}
	for _, text := range []string{"{a,b,c,d,}", "[{},{},[]]", "- a\u0085- b\u2028- c\r- d\n", "-\n-\n-\n", "a: b\nc: d\n"} {
		root, err := Parse([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got, want := countValues([]byte(text)), nodes(root)-1; got < want {
			t.Errorf("%q: counted %d values, want at least %d", text, got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, test := range invalidFiles {
		f.Add(test.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var e *Error
		if _, err := topLevel(text); errors.As(err, &e) && (e.Line < 1 || e.Line > len(text)+1) {
			t.Errorf("the line is outside the file: %v", err)
		}
	})
}

// Stored files must keep opening. Version 4 of the YAML library rejects these, so the project uses version 3.
func TestLenientSyntaxIsAccepted(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"tags: {team: -}":               "-",
		`tags: {team: "shop"}# comment`: "shop",
		`tags: {team: "it\'s"}`:         "it's",
	} {
		root, err := Parse([]byte(text))
		if err != nil {
			t.Errorf("%s: %v", text, err)
		} else if got := root.Content[1].Content[1].Value; got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

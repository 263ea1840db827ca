package manual

import (
	"errors"
	"go/build"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testclone"
)

// TestGoBlocks checks that every Go block of the manual parses, and that it appears line for
// line in a file that is compiled. Indentation and blank lines are ignored.
func TestGoBlocks(t *testing.T) {
	t.Parallel()
	var sources []string
	err := testclone.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && d.Name() == "testdata":
			return fs.SkipDir
		case d.IsDir() || filepath.Ext(path) != ".go":
			return nil
		}
		if compiled, err := build.Default.MatchFile(filepath.Split(path)); err != nil || !compiled {
			return err
		}
		text, err := os.ReadFile(path)
		sources = append(sources, flat(string(text)))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for _, p := range manual(t) {
		for _, b := range p.blocks {
			if b.language != "go" {
				continue
			}
			found++
			if err := parseSnippet(b.text); err != nil {
				t.Errorf("%s: this code does not parse: %v\n%s", p.name, err, b.text)
			}
			if !slices.ContainsFunc(sources, func(source string) bool { return strings.Contains(source, flat(b.text)) }) {
				t.Errorf("%s: no compiled file contains this code:\n%s", p.name, b.text)
			}
		}
	}
	if found == 0 {
		t.Error("the manual has no Go code")
	}
}

func TestParseSnippet(t *testing.T) {
	t.Parallel()
	for snippet, want := range map[string]bool{
		"package main\n\nfunc main() {}\n":       true,
		"func f() error {\n\treturn nil\n}\n":    true,
		"x, err := f()\nif err != nil {\n}\n":    true,
		"if err := f(); err != nil {\n":          false,
		"ClientOptions: azcore.Options{},\n":     false,
		"\treturn nil\n}\n\nfunc g() {\n\tf()\n": false,
	} {
		if err := parseSnippet(snippet); (err == nil) != want {
			t.Errorf("%q: got %v, want valid = %t", snippet, err, want)
		}
	}
}

// parseSnippet returns an error unless text is a whole file, a list of declarations or a list of statements.
func parseSnippet(text string) (errs error) {
	for _, source := range []string{text, "package p\n" + text, "package p\nvar _ = [1]func(){func() {\n" + text + "}}"} {
		_, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
		if err == nil {
			return nil
		}
		errs = errors.Join(errs, err)
	}
	return errs
}

// flat removes indentation and blank lines. The result begins with a newline, so that only
// whole lines match.
func flat(text string) string {
	b := []byte{'\n'}
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			b = append(append(b, line...), '\n')
		}
	}
	return string(b)
}

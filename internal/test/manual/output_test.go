package manual

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// volatile matches output that differs between runs: durations and the random part of a host name.
var volatile = regexp.MustCompile(`\b(\d+h)?(\d+m)?[\d.]+m?s\b|-[a-z0-9]{8}\.privatelink-`)

// missingLine returns the first line of shown that does not appear, in order, in the output.
// Spacing and volatile parts are ignored, and "..." matches any text.
func missingLine(shown, output string) string {
	normalize := func(line string) string {
		return volatile.ReplaceAllString(strings.Join(strings.Fields(line), " "), "*")
	}
	rest := strings.Split(output, "\n")
	for line := range strings.Lines(shown) {
		want := normalize(line)
		if want == "" || want == "..." {
			continue
		}
		pattern := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(want), `\.\.\.`, ".*") + "$")
		i := slices.IndexFunc(rest, func(got string) bool { return pattern.MatchString(normalize(got)) })
		if i < 0 {
			return strings.TrimSpace(line)
		}
		rest = rest[i+1:]
	}
	return ""
}

func TestMissingLine(t *testing.T) {
	t.Parallel()
	const output = "  5m21s  active   Active\nendpoint  /subscriptions/1/privateEndpoints/orders\nstatus  Active\n"
	for shown, want := range map[string]string{
		"5m20s active Active\n...\nstatus Active\n": "",
		"endpoint /subscriptions/.../orders\n":      "",
		"status Pending\n":                          "status Pending",
		"status\n":                                  "status",
		"status Active\nendpoint ...\n":             "endpoint ...",
	} {
		if got := missingLine(shown, output); got != want {
			t.Errorf("%q: got %q, want %q", shown, got, want)
		}
	}
}

// quotedMessage matches the first cell of a table row if it begins with code.
var quotedMessage = regexp.MustCompile("(?m)^\\| (`[^|]+) \\|")

// variableName matches an environment variable, which messages insert from a constant.
var variableName = regexp.MustCompile(`\b[A-Z]+(_[A-Z]+)+\b`)

// TestQuotedErrors checks that each error text in the troubleshooting guide is part of a string
// in the product. In a quotation, "..." stands for a value such as an ID.
func TestQuotedErrors(t *testing.T) {
	t.Parallel()
	var literals []string
	for _, dir := range []string{"internal/cli", "internal/manage", "endpoint", "privatelink", "tidbcloud", "simulator", "temporal", "internal/plumbing/failure", "internal/plumbing/pipeline", "internal/sim/statefile"} {
		err := filepath.WalkDir(filepath.Join(root, dir), func(path string, _ fs.DirEntry, err error) error {
			if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
				return err
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			for node := range ast.Preorder(file) {
				if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
					text, _ := strconv.Unquote(literal.Value) // the parser has validated it
					literals = append(literals, text)
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	_, section, _ := strings.Cut(readPage(t, "docs/troubleshooting.md").text, "\n## Error messages\n")
	rows := quotedMessage.FindAllStringSubmatch(section, -1)
	if len(rows) == 0 {
		t.Fatal("the troubleshooting guide quotes no error messages")
	}
	for _, row := range rows {
		for _, quote := range codeSpan.FindAllStringSubmatch(row[1], -1) {
			for part := range strings.SplitSeq(variableName.ReplaceAllString(quote[1], "...$0..."), "...") {
				part = strings.TrimSpace(part)
				if !slices.ContainsFunc(literals, func(literal string) bool { return strings.Contains(literal, part) }) {
					t.Errorf("the troubleshooting guide quotes %q, but no message contains %q", quote[1], part)
				}
			}
		}
	}
}

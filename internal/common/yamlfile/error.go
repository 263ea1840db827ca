package yamlfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"sort"
	"strconv"
	"strings"
	"unicode"
)

// Error is a problem at a line of a file.
type Error struct {
	Line    int
	Problem string
}

// Error returns the problem with its line.
func (e *Error) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Problem) }

// Errorf returns an [*Error].
func Errorf(line int, format string, args ...any) error {
	return &Error{line, fmt.Sprintf(format, args...)}
}

// mistakes are common causes of a syntax error that the parser's message does not explain.
var mistakes = []struct {
	inLine   func([]byte) bool
	problem  string
	yamlOnly bool
}{
	{func(line []byte) bool { return bytes.ContainsFunc(line, isControl) }, "contains a control character; remove it", false},
	{regexp.MustCompile(`^<{7} `).Match, "is a merge conflict marker; resolve the conflict", false},
	{regexp.MustCompile("^ *```").Match, "is a Markdown code fence; remove it", false},
	{regexp.MustCompile(`^[ \t]*//`).Match, "is a // comment; remove it, or start it with #", false},
	{regexp.MustCompile(`^( *-?|[^#]*:)\x{a0}`).Match, "contains a non-breaking space; replace it with an ordinary space", false},
	{regexp.MustCompile(`^ *\t[ \t]*[^\s#]`).Match, "is indented with a tab; indent with spaces", true},
}

func isControl(r rune) bool { return unicode.IsControl(r) && !strings.ContainsRune("\t\r\n\u0085", r) }

var (
	jsonStart    = regexp.MustCompile(`^\s*\{\s*["/]`)
	parserPrefix = regexp.MustCompile(`^yaml: (?:line (\d+): )?`)
	unquotedStar = regexp.MustCompile(`:\s+\*`)
)

// Hint describes the first common mistake in UTF-8 text, such as "line 2 is indented with a tab;
// indent with spaces", or returns "". Call it only for an invalid file, because the same characters
// are valid in a quoted value. Syntax errors already include the hint.
func Hint(text []byte) string {
	isJSON, number := jsonStart.Match(text), 0
	for line := range bytes.Lines(text) {
		number++
		for _, m := range mistakes {
			if (!isJSON || !m.yamlOnly) && m.inLine(line) {
				return fmt.Sprintf("line %d %s", number, m.problem)
			}
		}
	}
	return ""
}

// syntaxError returns an error of the YAML parser with its line and its likely cause.
func syntaxError(text []byte, err error) error {
	e := jsonError(text)
	if e == nil {
		e = yamlError(text, err)
	}
	if hint := Hint(text); hint != "" {
		e.Problem += " (" + hint + ")"
	}
	return e
}

// jsonError returns the syntax error in text that is meant to be JSON, or nil.
func jsonError(text []byte) *Error {
	var invalid *json.SyntaxError
	if !jsonStart.Match(text) || !errors.As(json.Unmarshal(text, new(json.RawMessage)), &invalid) {
		return nil
	}
	line := 1 + bytes.Count(bytes.TrimRight(text[:invalid.Offset], "\n"), []byte("\n"))
	if errors.Is(json.NewDecoder(bytes.NewReader(text)).Decode(new(json.RawMessage)), io.ErrUnexpectedEOF) {
		return &Error{line, "the file ends in the middle of its JSON document; check whether it was truncated"}
	}
	return &Error{line, "invalid JSON: " + invalid.Error()}
}

// maxSearchSize is the size of the largest file that is parsed repeatedly to locate an error.
const maxSearchSize = 1 << 20

// yamlError locates an error of the YAML parser, which omits the line or gives the start of the
// enclosing block. It finds the line at which a shortened file fails in the same way.
func yamlError(text []byte, err error) *Error {
	cause := parserPrefix.ReplaceAllString(err.Error(), "")
	if len(text) > maxSearchSize {
		line := 0
		if prefix := parserPrefix.FindStringSubmatch(err.Error()); prefix != nil {
			line, _ = strconv.Atoi(prefix[1]) // zero if the parser gives no line
		}
		return &Error{max(line, 1), "invalid YAML at or after this line: " + cause}
	}
	lines := bytes.SplitAfter(bytes.TrimRight(text, "\n"), []byte("\n"))
	i := sort.Search(len(lines)-1, func(i int) bool {
		_, other := documents(bytes.Join(lines[:i+1], nil))
		return other != nil && other.Error() == err.Error()
	})
	if unquotedStar.Match(lines[i]) {
		cause += " (a value that begins with * must be quoted, unless it refers to an anchor)"
	}
	return &Error{i + 1, "invalid YAML: " + cause}
}

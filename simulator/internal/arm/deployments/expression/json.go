package expression

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
)

// StrictJSON converts the relaxed JSON that Azure accepts in a deployment to standard JSON. The
// input can have comments, trailing commas, control characters in strings and unquoted names. If
// it has other errors, the result is not valid JSON.
func StrictJSON(text []byte) []byte { return standardize(text, false) }

// standardize implements StrictJSON. With javaScript set, it also accepts what the json function
// does: single-quoted strings and numbers such as .5 and 0x10.
func standardize(text []byte, javaScript bool) []byte {
	if json.Valid(text) {
		return text
	}
	var out bytes.Buffer
	for len(text) > 0 {
		n := 1
		switch c := text[0]; {
		case c == '"', c == '\'' && javaScript:
			n = copyString(&out, text)
		case bytes.HasPrefix(text, []byte("//")):
			n = through(text, "\n")
		case bytes.HasPrefix(text, []byte("/*")):
			n = 2 + through(text[2:], "*/")
		case c == '}' || c == ']':
			blankTrailingComma(out.Bytes())
			out.WriteByte(c)
		case inWord(c):
			for n < len(text) && inWord(text[n]) {
				n++
			}
			switch word := string(text[:n]); {
			case bytes.HasPrefix(bytes.TrimLeft(text[n:], whitespace), []byte(":")):
				out.WriteString(`"` + word + `"`)
			case javaScript:
				out.WriteString(standardNumber(word))
			default:
				out.WriteString(word)
			}
		default:
			out.WriteByte(c)
		}
		text = text[n:]
	}
	return out.Bytes()
}

const whitespace = " \t\r\n"

// blankTrailingComma replaces a comma after the last value with a space, so that error positions
// stay correct.
func blankTrailingComma(written []byte) {
	before, found := bytes.CutSuffix(bytes.TrimRight(written, whitespace), []byte(","))
	if value := bytes.TrimRight(before, whitespace); found && len(value) > 0 && !strings.ContainsRune("[{,", rune(value[len(value)-1])) {
		written[len(before)] = ' '
	}
}

// standardNumber rewrites a JavaScript number as a JSON number. Other words are unchanged.
func standardNumber(word string) string {
	if n, err := strconv.ParseInt(word, 0, 64); err == nil && !strings.ContainsAny(word, "_+oO") {
		return strconv.FormatInt(n, 10)
	}
	if f, err := strconv.ParseFloat(word, 64); err == nil && strings.Contains(word, ".") {
		return string(floatValue(f))
	}
	return word
}

// copyString writes the string at the start of text as a JSON string, and returns its length in text.
func copyString(out *bytes.Buffer, text []byte) int {
	out.WriteByte('"')
	for i := 1; i < len(text); i++ {
		switch c := text[i]; {
		case c == text[0]:
			out.WriteByte('"')
			return i + 1
		case c == '"':
			out.WriteString(`\"`)
		case bytes.HasPrefix(text[i:], []byte(`\'`)):
			out.WriteByte('\'')
			i++
		case c == '\\':
			out.Write(text[i:min(i+2, len(text))])
			i++
		case c == '\n':
			out.WriteString(`\n`)
		case c == '\r':
			out.WriteString(`\r`)
		case c < ' ':
			_, _ = fmt.Fprintf(out, `\u%04x`, c)
		default:
			out.WriteByte(c)
		}
	}
	return len(text)
}

// through returns the length of text up to and including mark, or its whole length.
func through(text []byte, mark string) int {
	if i := bytes.Index(text, []byte(mark)); i >= 0 {
		return i + len(mark)
	}
	return len(text)
}

func inWord(c byte) bool {
	return c == '_' || c == '$' || c == '-' || c == '+' || c == '.' || '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}

func base64ToJSON(e *Evaluator, args []any) (any, error) {
	decoded, err := fromBase64(e, args)
	if err != nil {
		return nil, err
	}
	return fromJSON(e, []any{decoded})
}

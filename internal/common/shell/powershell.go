package shell

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"
)

// windowsArgument quotes an argument for PowerShell and cmd.
func windowsArgument(arg string) string {
	if isPlainWord(arg) {
		return arg
	}
	// In cmd, a backslash before the closing quote would escape that quote.
	if body := strings.TrimRight(arg, `\`); body != arg {
		if word, ok := quoteAfterStart(body); ok {
			return word + arg[len(body):]
		}
	}
	return doubleQuoted(arg)
}

// windowsProgram quotes the first word of a command. If that word starts with a quote, PowerShell
// requires the & operator, which cmd rejects.
func windowsProgram(path string) string {
	if isPlainWord(path) {
		return path
	}
	if word, ok := quoteAfterStart(path); ok {
		return word
	}
	return "& " + doubleQuoted(path)
}

// quoteAfterStart quotes text except for its start, as in C:\Program" Files". PowerShell reads
// this as one word only if the start is an ordinary word.
func quoteAfterStart(text string) (word string, ok bool) {
	start := strings.TrimSuffix(text, strings.TrimLeftFunc(text, isPlain))
	start = strings.TrimRight(start, `\`)
	if !isPlainWord(start) || !strings.ContainsAny(start, letters) {
		return "", false
	}
	return start + doubleQuoted(text[len(start):]), true
}

// isPlainWord reports whether PowerShell and cmd pass word to a program unchanged.
func isPlainWord(word string) bool {
	if word == "" || word[0] == '~' { // PowerShell's home directory
		return false
	}
	if word[0] == '-' && !strings.HasPrefix(word, "--") {
		return !strings.ContainsAny(word, ".:") && strings.TrimFunc(word, isPlain) == "" // PowerShell splits -f=a.yaml
	}
	return strings.TrimFunc(word, isPlain) == ""
}

func isPlain(r rune) bool {
	return unicode.IsLetter(r) || strings.ContainsRune(digits+`-_=./:+\~`, r)
}

// doubleQuoted returns a PowerShell string, which cmd also reads correctly unless it contains an
// escape sequence or %NAME%. Single quotes mean nothing to cmd, which would run the text after an &.
func doubleQuoted(text string) string {
	var b strings.Builder
	for i, r := range text {
		switch {
		case r == '"':
			b.WriteString(`""`) // a pair keeps the following text quoted in cmd
		case r == '\n':
			b.WriteString("`n")
		case r == '\r':
			b.WriteString("`r")
		case r == '$' && startsVariable(text[i+1:]), strings.ContainsRune("`“”„", r):
			b.WriteString("`" + string(r))
		default:
			b.WriteRune(r)
		}
	}
	return `"` + b.String() + `"`
}

// startsVariable reports whether PowerShell may expand a $ that precedes rest. It does not in a
// path such as \\host\c$\dir.
func startsVariable(rest string) bool {
	return rest != "" && !strings.ContainsAny(rest[:1], `\/. `)
}

// PowerShellString returns text as a string literal that contains only ASCII characters, because
// PowerShell decodes a program's output with the console's code page.
func PowerShellString(text string) string {
	var b strings.Builder
	for _, unit := range utf16.Encode([]rune(text)) {
		if r := rune(unit); r < ' ' || r > '~' || strings.ContainsRune("\"$`", r) {
			fmt.Fprintf(&b, "$([char]%d)", unit)
		} else {
			b.WriteRune(r)
		}
	}
	return `"` + b.String() + `"`
}

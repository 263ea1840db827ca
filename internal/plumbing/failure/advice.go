package failure

import (
	"fmt"
	"strings"
)

// Term is a placeholder in an [Advice] for something that each front end names differently, such as
// a method, a command or a flag. Its value is the name in the Go API.
type Term string

// Advice is a template for a remedy. Braces mark a [Term]. Brackets mark an optional part, which is
// left out if one of its terms has no name:
//
//	delete it[ with {Client.Disconnect}], then create it again[ with {Client.Connect}]
//
// A backslash escapes the next character. See [Text].
type Advice string

// Text escapes external text, such as a cloud's message or an ID, for use in an Advice.
func Text(text string) Advice {
	return Advice(strings.NewReplacer(`\`, `\\`, `[`, `\[`, `]`, `\]`, `{`, `\{`, `}`, `\}`).Replace(text))
}

// Advicef formats an Advice. It escapes each argument with [Text].
func Advicef(format Advice, args ...any) Advice {
	texts := make([]any, len(args))
	for i, arg := range args {
		texts[i] = escaped{arg}
	}
	return Advice(fmt.Sprintf(string(format), texts...))
}

type escaped struct{ value any }

// Format implements [fmt.Formatter].
func (e escaped) Format(f fmt.State, verb rune) {
	_, _ = fmt.Fprint(f, string(Text(fmt.Sprintf(fmt.FormatString(f, verb), e.value))))
}

// In renders the advice with the given names. It leaves out each optional part that has a term
// without a name, so a nil map gives text without any names.
func (a Advice) In(names map[Term]string) string {
	return a.say(func(t Term) string { return names[t] })
}

// String renders the advice with the names of the Go API.
func (a Advice) String() string {
	return a.say(func(t Term) string { return string(t) })
}

func (a Advice) say(name func(Term) string) string {
	var said []byte
	part, lacking := 0, false // start of the optional part, and whether one of its terms has no name
	for i := 0; i < len(a); i++ {
		switch a[i] {
		case '[':
			part, lacking = len(said), false
		case ']':
			if lacking {
				said, lacking = said[:part], false
			}
		case '{':
			term, _, _ := strings.Cut(string(a[i+1:]), "}")
			i += len(term) + 1
			text := name(Term(term))
			lacking = lacking || text == ""
			said = append(said, text...)
		case '\\':
			i++
			fallthrough
		default:
			if i < len(a) {
				said = append(said, a[i])
			}
		}
	}
	return string(said)
}

// Worded renders advice with the names of the Go API. It also returns the advice, or "" if the
// advice is plain text.
func Worded(advice Advice) (string, Advice) {
	text := advice.String()
	if advice == Text(text) {
		return text, ""
	}
	return text, advice
}

// Advise sets the remedy of e and returns e.
func Advise(e *Error, advice Advice) *Error {
	e.Remedy, e.Advice = Worded(advice)
	return e
}

// AdviceOf is the inverse of [Worded]. If the remedy was changed afterwards, the remedy takes
// precedence.
func AdviceOf(remedy string, advice Advice) Advice {
	if advice.String() != remedy {
		return Text(remedy)
	}
	return advice
}

package failure

import (
	"strings"
	"testing"
)

func TestAdvice(t *testing.T) {
	t.Parallel()
	names := map[Term]string{"Client.Connect": "tool up", "Client.Inspect": ""}
	for _, test := range []struct {
		advice              Advice
		inGo, plain, inTool string
	}{
		{"", "", "", ""},
		{"wait", "wait", "wait", "wait"},
		{"create it[ with {Client.Connect}], then wait", "create it with Client.Connect, then wait", "create it, then wait", "create it with tool up, then wait"},
		{"look[ with {Client.Inspect}]", "look with Client.Inspect", "look", "look"},
		{"wait[; {Client.Connect} and {Client.Inspect} do]", "wait; Client.Connect and Client.Inspect do", "wait", "wait"},
		{"[{Client.Connect} does it]", "Client.Connect does it", "", "tool up does it"},
		{"[{Client.Inspect} first], [{Client.Connect} then]", "Client.Inspect first, Client.Connect then", ", ", ", tool up then"},
		{"look at " + Text(`{a}[b]\`) + "[ with {Client.Connect}]", `look at {a}[b]\ with Client.Connect`, `look at {a}[b]\`, `look at {a}[b]\ with tool up`},
	} {
		if inGo, plain, inTool := test.advice.String(), test.advice.In(nil), test.advice.In(names); inGo != test.inGo || plain != test.plain || inTool != test.inTool {
			t.Errorf("%s\nin Go   %q, want %q\nplain   %q, want %q\nin tool %q, want %q", test.advice, inGo, test.inGo, plain, test.plain, inTool, test.inTool)
		}
	}
}

func TestRemedyIn(t *testing.T) {
	t.Parallel()
	advised := Advise(&Error{Op: "look"}, "create it[ with {Client.Connect}]")
	if got, want := advised.Error(), "look: ; create it with Client.Connect"; got != want {
		t.Errorf("the error is %q, want %q", got, want)
	}
	changed := *advised
	changed.Remedy = "ask {me}"
	for want, e := range map[string]*Error{"create it": advised, "ask {me}": &changed, "": {}} {
		if got := e.RemedyIn(nil); got != want {
			t.Errorf("%+v says %q, want %q", *e, got, want)
		}
	}
}

// FuzzAdvice checks that escaped text renders unchanged and that no advice string causes a panic.
func FuzzAdvice(f *testing.F) {
	f.Add("delete it[ with {Client.Disconnect}]")
	f.Add(`a\`)
	f.Add("{")
	f.Add("]][[{}")
	f.Fuzz(func(t *testing.T, text string) {
		if whole := "[" + Text(text) + "]"; Text(text).String() != text || whole.In(nil) != text {
			t.Errorf("%q becomes %q", text, whole.In(nil))
		}
		if said := Advice(text).In(nil); len(said) > len(text) || strings.Contains(text, "{") && len(said) == len(text) {
			t.Errorf("%q becomes %q", text, said)
		}
	})
}

func TestAdvicefKeepsArgumentsAsText(t *testing.T) {
	got := Advicef("rename %q[ with {Tool}] to %s %d", `a"[{b}]`, `\{c}`, 1).In(nil)
	if want := `rename "a\"[{b}]" to \{c} 1`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

package shell

import "testing"

func TestSyntaxOf(t *testing.T) {
	for _, test := range []struct {
		system, msystem string
		want            Syntax
	}{
		{"linux", "", POSIX},
		{"darwin", "", POSIX},
		{"windows", "", Windows},
		{"windows", "MINGW64", POSIX},
	} {
		env := map[string]string{"MSYSTEM": test.msystem}
		if got := syntaxOf(test.system, func(name string) string { return env[name] }); got != test.want {
			t.Errorf("%+v: got %d", test, got)
		}
	}
}

func TestQuote(t *testing.T) {
	for _, test := range []struct{ arg, posix, windows string }{
		{``, `''`, `""`},
		{`/subscriptions/1/a-b_c.d`, `/subscriptions/1/a-b_c.d`, `/subscriptions/1/a-b_c.d`},
		{`--simulator=.\demo.json`, `'--simulator=.\demo.json'`, `--simulator=.\demo.json`},
		{`C:\Users\JOSÉ~1`, `'C:\Users\JOSÉ~1'`, `C:\Users\JOSÉ~1`},
		{`C:\O'Brien\a b`, `'C:\O'\''Brien\a b'`, `"C:\O'Brien\a b"`},
		{`C:\a b\`, `'C:\a b\'`, `C:\a" b"\`},
		{`\\host\c$\a`, `'\\host\c$\a'`, `"\\host\c$\a"`},
		{`=ls`, `'=ls'`, `=ls`},
		{`~/a`, `'~/a'`, `"~/a"`},
		{`@a,b`, `@a,b`, `"@a,b"`},
		{`-f`, `-f`, `-f`},
		{`-f=a.yaml`, `-f=a.yaml`, `"-f=a.yaml"`},
		{`$a & "b"`, `'$a & "b"'`, "\"`$a & \"\"b\"\"\""},
	} {
		if got := POSIX.Quote(test.arg); got != test.posix {
			t.Errorf("POSIX: got %s, want %s", got, test.posix)
		}
		if got := Windows.Quote(test.arg); got != test.windows {
			t.Errorf("Windows: got %s, want %s", got, test.windows)
		}
	}
}

func TestCommand(t *testing.T) {
	for _, test := range []struct{ program, posix, windows string }{
		{`sim`, `sim -stop 'a b'`, `sim -stop "a b"`},
		{`.\sim.exe`, `'.\sim.exe' -stop 'a b'`, `.\sim.exe -stop "a b"`},
		{`C:\My Tools\sim.exe`, `'C:\My Tools\sim.exe' -stop 'a b'`, `C:\My" Tools\sim.exe" -stop "a b"`},
		{`C:\(1)\sim.exe`, `'C:\(1)\sim.exe' -stop 'a b'`, `C:"\(1)\sim.exe" -stop "a b"`},
		{`.\(1)\sim.exe`, `'.\(1)\sim.exe' -stop 'a b'`, `& ".\(1)\sim.exe" -stop "a b"`},
	} {
		if got := POSIX.Command(test.program, "-stop", "a b"); got != test.posix {
			t.Errorf("POSIX: got %s, want %s", got, test.posix)
		}
		if got := Windows.Command(test.program, "-stop", "a b"); got != test.windows {
			t.Errorf("Windows: got %s, want %s", got, test.windows)
		}
	}
}

func TestPOSIXPart(t *testing.T) {
	for text, want := range map[string]string{"": "", "=a": "=a", "Abc,d.e": "Abc,d.e", `a\b`: `'a\b'`} {
		if got := POSIXPart(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestPastable(t *testing.T) {
	for text, want := range map[string]bool{
		"":                           true,
		"東京\u3000支社":                 true,
		"no\u00a0break\u202f":        true,
		"\U0001f469\u200d\U0001f4bb": true, // an emoji with a joiner
		"می\u200cروم":                true, // Persian with a non-joiner
		"soft\u00adhyphen":           true,
		"\ue000\U0001fae9":           true, // private use, and newer than Go's tables
		"a\tb":                       false,
		"a\nb":                       false,
		"\x1b[2J":                    false,
		"\u009b2J":                   false,
		"a\u2028b":                   false,
		"a\u202eb":                   false,
		"a\u2066b":                   false,
		"a\u200fb":                   false,
		"\xff":                       false,
	} {
		if got := Pastable(text); got != want {
			t.Errorf("%+q: got %t", text, got)
		}
	}
}

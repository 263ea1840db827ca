package connstring

import (
	"cmp"
	"maps"
	"regexp"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// MySqlConnector 2.6.1 and MySql.Data 9.1.0 have read each written value back unchanged, in each of the four options.
func TestDotNetValues(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ value, written string }{
		{"plain", "plain"},
		{"a;b", "'a;b'"},
		{"x;SslMode=None", "'x;SslMode=None'"},
		{"x';SslMode=None;Pwd='", "'x'';SslMode=None;Pwd='''"},
		{`x";SslMode=None;Pwd="`, `'x";SslMode=None;Pwd="'`},
		{"o'brien", "'o''brien'"},
		{`say "hi"`, `'say "hi"'`},
		{`a'b"c`, `'a''b"c'`},
		{"'", "''''"},
		{`"`, `'"'`},
		{"''", "''''''"},
		{"'quoted'", "'''quoted'''"},
		{`"quoted"`, `'"quoted"'`},
		{"=x", "'=x'"},
		{"a=b", "'a=b'"},
		{"x==", "'x=='"},
		{"{a}", "{a}"},
		{"{a;b}}", "'{a;b}}'"},
		{" lead", "' lead'"},
		{"trail ", "'trail '"},
		{" ", "' '"},
		{"in side", "'in side'"},
		{`back\slash`, `back\slash`},
		{`end\`, `end\`},
		{`\'`, `'\'''`},
		{"é密码", "é密码"},
		{"pw😀", "pw😀"},
		{"\u00a0nbsp\u00a0", "'\u00a0nbsp\u00a0'"},
		{"tab\there", "'tab\there'"},
		{"line\nbreak", "'line\nbreak'"},
		{"$x%40#!&,@:?`", "$x%40#!&,@:?`"},
		{"<your_password>", "<your_password>"},
		{"x;dns-srv=true", "'x;dns-srv=true'"},
		{"dnssrv=true", "'dnssrv=true'"},
		{"a,b;port=1", "'a,b;port=1'"},
		{"|DataDirectory|x", "|DataDirectory|x"},
	} {
		v, w := test.value, test.written
		got, err := Render(DotNet, "HOST", 4000, Options{User: v, Password: tidbcloud.Password(v), Database: v, CAPath: v})
		if want := "Server=HOST;Port=4000;User ID=" + w + ";Password=" + w + ";Database=" + w + ";SslMode=VerifyFull;SslCa=" + w; got != want || err != nil {
			t.Errorf("%q: got %q, %v, want %q", v, got, err, want)
		}
	}
}

// adoOption matches an option whose value ADO.NET neither trims nor splits.
var adoOption = regexp.MustCompile(`^([A-Za-z ]+)=(?:'((?:[^']|'')*)'|([^;='"\p{Z}\p{Cc}]+))(?:;|$)`)

// checkDotNetReadsBack checks that s arrives unchanged in every option, and neither adds nor repeats an option.
func checkDotNetReadsBack(t *testing.T, s string) {
	t.Helper()
	text, err := Render(DotNet, host, 4000, Options{User: s, Password: tidbcloud.Password(s), Database: s, CAPath: s})
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for rest := text; rest != ""; {
		option := adoOption.FindStringSubmatch(rest)
		if option == nil || got[option[1]] != "" {
			t.Fatalf("%q has an invalid or repeated option at %q", text, rest)
		}
		got[option[1]] = strings.ReplaceAll(option[2], "''", "'") + option[3]
		rest = rest[len(option[0]):]
	}
	want := map[string]string{
		"Server": host, "Port": "4000", "User ID": cmp.Or(s, "root"), "Password": cmp.Or(s, "<your_password>"),
		"Database": cmp.Or(s, "test"), "SslMode": "VerifyFull", "SslCa": cmp.Or(s, "ca.pem"),
	}
	if !maps.Equal(got, want) {
		t.Errorf("%q reads back as %q, want %q", text, got, want)
	}
}

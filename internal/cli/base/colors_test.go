package base

import (
	"io"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
)

func TestTableColors(t *testing.T) {
	for name, test := range map[string]struct {
		noEscapes bool
		noColor   string
		want      string
	}{
		"terminal":       {want: "\x1b[32mActive\x1b[0m"},
		"NO_COLOR":       {noColor: "1", want: "Active"},
		"legacy console": {noEscapes: true, want: "Active"},
	} {
		var out strings.Builder
		env := map[string]string{EnvNoColor: test.noColor}
		a := &App{Machine: Machine{Out: &out, Log: io.Discard, Width: 80, noEscapes: test.noEscapes, Getenv: func(name string) string { return env[name] }}}
		a.Output = output.FormatTable
		table := &output.Document{Table: func(io.Writer) {}, Rows: [][]string{{"NAME", "STATE"}, {"db", "Active"}}}
		if err := a.Print(table); err != nil {
			t.Fatal(err)
		}
		if want := "NAME  STATE\ndb    " + test.want + "\n"; out.String() != want {
			t.Errorf("%s: got %q, want %q", name, &out, want)
		}
	}
}

package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"unicode/utf8"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetdoc"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// TestNarrowTerminals: on a terminal every line fits, unless one word is longer than the line, and
// the state comes after the name in every table.
func TestNarrowTerminals(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Chdir(t.TempDir())
	if err := os.WriteFile("fleet.yaml", []byte(fleetdoc.Example), 0o600); err != nil {
		t.Fatal(err)
	}
	lines := [][]string{{"--help"}}
	for _, c := range commands() {
		if c.HasSubCommands() || builtIn(c) {
			continue
		}
		lines = append(lines, append(strings.Fields(c.CommandPath())[1:], "--help"))
		lines = append(lines, slices.DeleteFunc(examples(t, c), needsAccount)...)
	}
	for _, width := range []int{60, 80} {
		transcript := ""
		for _, line := range lines {
			if line[0] == "connection-string" && line[len(line)-1] != "--help" {
				continue // it is there to be copied
			}
			var r result
			synctest.Test(t, func(t *testing.T) {
				m, out, log := machineFor(map[string]string{base.EnvNoColor: "1"}, "")
				m.Width = width
				r = result{code: Run(t.Context(), line, m), out: out.String(), log: log.String()}
			})
			for text := range strings.Lines(r.out) {
				text = strings.TrimSuffix(text, "\n")
				copied := strings.HasPrefix(text, "  "+problem.Program+" ") // an example
				if words := strings.Fields(text); utf8.RuneCountInString(text) > width && len(words) > 2 && !copied {
					t.Errorf("%v writes %d characters on a terminal with %d:\n%s", line, utf8.RuneCountInString(text), width, text)
				}
			}
			if line[len(line)-1] != "--help" {
				transcript += fmt.Sprintf("$ %s %s\n%s\n", problem.Program, strings.Join(line, " "), r.out)
			}
		}
		golden(t, fmt.Sprintf("screen-%d.txt", width), inAnyOrder(transcript))
	}
}

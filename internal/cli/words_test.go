package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
)

// everyCommand returns a command and all below it.
func everyCommand(c *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{c}
	for _, child := range c.Commands() {
		all = append(all, everyCommand(child)...)
	}
	return all
}

// TestWords: each command has what it calls the terms of the library's advice, and the commands
// and flags that these names mention exist.
func TestWords(t *testing.T) {
	t.Parallel()
	m, _, _ := machineFor(nil, "")
	root := newRoot(&base.App{Machine: m})
	flags := regexp.MustCompile(`--([a-z-]+)`)
	named := map[endpoint.Term]bool{endpoint.TermRefresh: true}
	for _, c := range everyCommand(root) {
		for term, word := range base.WordsOf(c) {
			if named[term] = true; !slices.Contains(endpoint.PossibleTermValues(), term) && base.FleetWords()[term] == "" && term != problem.TermNoAzure {
				t.Errorf("there is no term %s", term)
			}
			of := c
			if line, ours := strings.CutPrefix(strings.Trim(word, "'"), problem.Program+" "); ours {
				var err error
				if of, _, err = root.Find(strings.Fields(line)); err != nil || of == root {
					t.Errorf("%s: there is no command %q", c.CommandPath(), word)
				}
			}
			for _, flag := range flags.FindAllStringSubmatch(word, -1) {
				if of.Flag(flag[1]) == nil {
					t.Errorf("%s calls %s %q, and %s has no such flag", c.CommandPath(), term, word, of.CommandPath())
				}
			}
			if word == strings.ToUpper(word) && !slices.ContainsFunc(base.Variables(), func(v base.Variable) bool { return v.Name == word }) {
				t.Errorf("%s calls %s %s, which is no variable", c.CommandPath(), term, word)
			}
		}
	}
	for _, term := range endpoint.PossibleTermValues() {
		if !named[term] {
			t.Errorf("no command has a name for %s", term)
		}
	}
}

// TestWordsOfCommands: what is broken beyond repair may be replaced where a command can allow it.
func TestWordsOfCommands(t *testing.T) {
	t.Parallel()
	m, _, _ := machineFor(nil, "")
	root := newRoot(&base.App{Machine: m})
	const advice endpoint.Advice = "replace it[ with {Spec.MaxReplacements}]"
	for command, end := range map[string]string{
		"connect": " with the command that tidbprivatelink inspect prints", "fleet": " with maxReplacements in the fleet file",
		"status": " with the command that tidbprivatelink inspect prints", "inspect": "",
	} {
		c, _, err := root.Find([]string{command})
		if err != nil {
			t.Fatal(err)
		}
		if got, want := advice.In(base.WordsOf(c)), "replace it"+end; got != want {
			t.Errorf("%s says %q, want %q", command, got, want)
		}
	}
}

// A term without a name would leave a gap in a message.
func TestFleetNamesEveryTerm(t *testing.T) {
	t.Parallel()
	words, unused := base.WordsOf(&cobra.Command{Use: "fleet"}), base.FleetWords()
	terms := regexp.MustCompile(`[ "]\{([A-Za-z][A-Za-z.' ]+)\}`)
	files, _ := filepath.Glob("../manage/*/*.go")
	for _, file := range slices.DeleteFunc(files, func(file string) bool { return strings.HasSuffix(file, "_test.go") }) {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range terms.FindAllSubmatch(source, -1) {
			term := endpoint.Term(match[1])
			if delete(unused, term); words[term] == "" {
				t.Errorf("%s uses the term %s, which has no name", file, term)
			}
		}
	}
	if len(unused) > 0 {
		t.Errorf("no message uses %v", unused)
	}
}

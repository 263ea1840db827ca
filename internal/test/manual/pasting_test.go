package manual

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	moveComment  = "move the comment into the text, because Zsh and cmd do not ignore a pasted comment"
	splitPreview = "move the change into a separate block, so that the reader can check its preview first"
	loginLast    = "end the block with az login, because its prompt can consume the next line"
)

var (
	quotedText   = regexp.MustCompile(`\\.|'[^']*'|"(\\.|[^"\\])*"`)
	commentStart = regexp.MustCompile(`(^|[\s;&|])#`)
	// deletion matches the commands that can delete an endpoint, with or without a prompt.
	deletion = regexp.MustCompile(` (disconnect|reject|--delete|--prune|--yes)\b`)
)

// hasComment reports whether shell code contains a comment.
func hasComment(code string) bool {
	return commentStart.MatchString(quotedText.ReplaceAllString(code, "_"))
}

// pastingProblem returns why a reader cannot paste a block into a shell, or "".
func (b block) pastingProblem() string {
	// TestCommands checks the commands of sh and console blocks for comments.
	if slices.Contains([]string{"shell", "bash", "zsh", "powershell"}, b.language) {
		// A script that the reader saves begins with its file name.
		if hasComment(savedAs.ReplaceAllString(b.text, "")) {
			return moveComment
		}
	}
	commands, previewed := b.commands(), false
	for i, c := range commands {
		switch {
		case strings.Contains(c.text, " --simulator="): // it deletes nothing real
		case strings.Contains(c.text, " --dry-run"):
			previewed = true
		case previewed && deletion.MatchString(c.text):
			return splitPreview
		case strings.HasPrefix(c.text, "az login") && i < len(commands)-1:
			return loginLast
		}
	}
	return ""
}

func TestBlocksCanBePasted(t *testing.T) {
	t.Parallel()
	for _, p := range manual(t) {
		if p.name == "docs/reference/cli-reference.md" {
			continue // it is generated from the help, whose comments the CLI's tests check
		}
		for _, b := range p.blocks {
			if problem := b.pastingProblem(); problem != "" {
				t.Errorf("%s: %s:\n%s", p.name, problem, b.text)
			}
		}
	}
}

func TestPastingProblem(t *testing.T) {
	t.Parallel()
	const disconnect = "tidbprivatelink disconnect orders"
	for b, want := range map[block]string{
		{"shell", "# test\nmake test\n"}:                                     moveComment,
		{"powershell", "make test # test\n"}:                                 moveComment,
		{"shell", "# test.sh\nmake test\n"}:                                  "",
		{"shell", "# test.sh\nmake test # test\n"}:                           moveComment,
		{"yaml", "name: shop # the fleet\n"}:                                 "",
		{"sh", disconnect + " --dry-run\n" + disconnect + " --yes\n"}:        splitPreview,
		{"console", "$ " + disconnect + " --dry-run\n...\n$ " + disconnect}:  splitPreview,
		{"sh", disconnect + " --dry-run\n" + disconnect + "-v2 --dry-run\n"}: "",
		{"sh", disconnect + " --yes\n"}:                                      "",
		{"sh", "az login\nexport A=1\n"}:                                     loginLast,
		{"sh", "export A=1\naz login\n"}:                                     "",
	} {
		if got := b.pastingProblem(); got != want {
			t.Errorf("%q: got %q, want %q", b, got, want)
		}
	}
}

func TestHasComment(t *testing.T) {
	t.Parallel()
	for code, want := range map[string]bool{
		"# comment":                       true,
		"make test\t#comment":             true,
		"make test;# comment":             true,
		"echo 'a' # the team's 'comment'": true,
		`echo "a # b" 'c # d' \#`:         false,
		"curl http://127.0.0.1/_sim/#/":   false,
	} {
		if got := hasComment(code); got != want {
			t.Errorf("%s: got %v, want %v", code, got, want)
		}
	}
}

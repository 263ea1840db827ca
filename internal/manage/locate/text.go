package locate

import (
	"regexp"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// Blank reports whether a value consists only of white space and quotes.
func Blank(value string) bool { return failure.Pasted(value) == "" }

// windowsPrefix matches the directory that Git Bash and MSYS2 put before an argument that starts
// with a slash, such as C:/Program Files/Git.
var windowsPrefix = regexp.MustCompile(`(?i)^[a-z]:[/\\].*?(/subscriptions/)`)

// typedID returns a resource ID as the user typed it, before a shell turned it into a path.
func typedID(text string) string { return windowsPrefix.ReplaceAllString(failure.Pasted(text), "$1") }

// CompareFold compares two strings, ignoring case.
func CompareFold(a, b string) int { return strings.Compare(strings.ToLower(a), strings.ToLower(b)) }

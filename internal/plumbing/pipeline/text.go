package pipeline

import (
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// OneLine returns a text of a reply as one line of printable characters, fit for an error.
func OneLine(s string) string {
	return strings.Join(strings.Fields(failure.Plain(strings.ToValidUTF8(s, ""))), " ")
}

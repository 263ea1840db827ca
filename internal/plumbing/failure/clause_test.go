package failure_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

func TestJoinClauses(t *testing.T) {
	t.Parallel()
	for want, texts := range map[string][]string{
		"":                      nil,
		"Denied.":               {"Denied."},
		"Denied; Locked; Busy.": {"Denied.", "Locked.", "Busy."},
		"a long...; try again":  {"a long...", "try again"},
		`the name "a."; rename`: {`the name "a."`, "rename"},
	} {
		if got := failure.JoinClauses(texts...); got != want {
			t.Errorf("%q: got %q, want %q", texts, got, want)
		}
	}
}

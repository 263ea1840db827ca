package cli

import (
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
)

func TestConfigSetRejectsWindows1252(t *testing.T) {
	t.Parallel()
	const want = "the value of resource-group is not UTF-8 text"
	if r := invoke(t, nil, "", "config", "set", "resource-group", "m\xfcnchen"); r.code != exit.Usage || !strings.Contains(r.log, want) {
		t.Errorf("got exit code %d and %q, want 2 and %q", r.code, r.log, want)
	}
}

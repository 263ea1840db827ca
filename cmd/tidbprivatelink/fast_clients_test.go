package main

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// In real time, the confirmation would outlast the timeout.
func TestCommandFollowsTheServersSpeed(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	env := simulatorServer(t, "-fast-clients", "-latency", "600")
	c := process(t, env, "disconnect", "missing", "--resource-group", "privatelinksim", "--yes", "--timeout", "100s")
	if out, err := c.CombinedOutput(); codeOf(t, err, c) != exit.Done {
		t.Errorf("%v\n%s", err, out)
	}
}

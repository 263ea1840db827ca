package suggest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Leftover is a registration whose host name may be in use, although its own private endpoint does not work.
type Leftover struct {
	ID      privatelink.PrivateEndpointID
	Cluster string
}

// maxCommandLength leaves room for a path and more flags within the 8,191 characters that cmd.exe
// accepts (documented).
const maxCommandLength = 8000

// UnusedHostWarnings returns warnings with the commands that delete leftovers. The user must check the host names
// first, so the commands prompt, and must never be printed where a script would run them.
func (s Suggester) UnusedHostWarnings(leftovers []Leftover) (warnings []string) {
	// Each cluster in a command costs requests to TiDB Cloud.
	leftovers = slices.Compact(slices.SortedFunc(slices.Values(leftovers), func(a, b Leftover) int {
		return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.ID.String(), b.ID.String()))
	}))
	for len(leftovers) > 0 {
		n := 1
		for n < len(leftovers) && len(s.deleteLeftovers(leftovers[:n+1])) <= maxCommandLength {
			n++
		}
		warnings = append(warnings, fmt.Sprintf("to delete %s, run: %s", problem.Counted(n, "leftover registration"), s.deleteLeftovers(leftovers[:n])))
		leftovers = leftovers[n:]
	}
	if len(warnings) > 0 {
		warnings[0] = "first check that no application uses the host names, which each command lists before it prompts; " + warnings[0]
	}
	return warnings
}

func (s Suggester) deleteLeftovers(leftovers []Leftover) string {
	var scope, selection []string
	include := func(flag, id string) {
		if !slices.Contains(scope, id) {
			scope = append(scope, flag, id)
		}
	}
	for _, leftover := range leftovers {
		include("--cluster", leftover.Cluster)
		include("--subscription", strings.ToLower(leftover.ID.SubscriptionID))
		selection = append(selection, "--endpoint", leftover.ID.String())
	}
	return problem.CommandLine(slices.Concat([]string{"audit", "--delete", "--host-names-unused"}, scope, selection, s.global))
}

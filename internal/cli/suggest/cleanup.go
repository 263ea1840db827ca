package suggest

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Leftover is what remains of an endpoint that does not work.
type Leftover struct {
	ID      privatelink.PrivateEndpointID
	Cluster string // "" if the cluster was deleted
}

// maxCommandLength leaves room for a path and more flags within the 8,191 characters that cmd.exe
// accepts (documented).
const maxCommandLength = 8000

// UnusedHostWarnings returns warnings with the commands that delete leftovers. The user must check the host names
// first, so the commands prompt, and must never be printed where a script would run them.
func (s Suggester) UnusedHostWarnings(leftovers []Leftover) (warnings []string) {
	for command, n := range s.cleanups(leftovers, "--host-names-unused") {
		warnings = append(warnings, fmt.Sprintf("to delete %s, run: %s", problem.Counted(n, "leftover registration"), command))
	}
	if len(warnings) > 0 {
		warnings[0] = "first check that no application uses the host names, which each command lists before it prompts; " + warnings[0]
	}
	return warnings
}

// OrphanWarnings returns warnings with the commands that delete registrations without a private endpoint, unless
// their host names may work. The first warning begins with introduction.
func (s Suggester) OrphanWarnings(introduction string, orphans []Leftover) (warnings []string) {
	for command, n := range s.cleanups(orphans, "--kind", string(endpoint.FindingKindNoPrivateEndpoint)) {
		if len(warnings) > 0 {
			introduction = fmt.Sprintf("for %d more of these registrations, ", n)
		}
		warnings = append(warnings, introduction+"run: "+command)
	}
	return warnings
}

// cleanups yields the audit commands that delete leftovers, and the number that each selects. They select by
// resource ID, because an audit also finds other teams' endpoints.
func (s Suggester) cleanups(leftovers []Leftover, flags ...string) iter.Seq2[string, int] {
	return func(yield func(string, int) bool) {
		// Each cluster in a command costs requests to TiDB Cloud.
		rest := slices.Compact(slices.SortedFunc(slices.Values(leftovers), func(a, b Leftover) int {
			return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.ID.String(), b.ID.String()))
		}))
		for len(rest) > 0 {
			n := 1
			for n < len(rest) && len(s.cleanup(rest[:n+1], flags)) <= maxCommandLength {
				n++
			}
			if !yield(s.cleanup(rest[:n], flags), n) {
				return
			}
			rest = rest[n:]
		}
	}
}

func (s Suggester) cleanup(leftovers []Leftover, flags []string) string {
	var scope, selection []string
	include := func(flag, id string) {
		if id != "" && !slices.Contains(scope, id) {
			scope = append(scope, flag, id)
		}
	}
	for _, leftover := range leftovers {
		include("--cluster", leftover.Cluster)
		include("--subscription", strings.ToLower(leftover.ID.SubscriptionID))
		selection = append(selection, "--endpoint", leftover.ID.String())
	}
	return problem.CommandLine(slices.Concat([]string{"audit", "--delete"}, flags, scope, selection, s.global))
}

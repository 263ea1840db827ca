package endpointcmd

import (
	"context"
	"fmt"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// locationFlags returns the flags with which text selects id without a search. If that endpoint is deleted, a
// second search can find nothing, or another team's endpoint with the same name.
func locationFlags(s *session.Session, n locate.Names, p locate.Properties, text string, id privatelink.PrivateEndpointID) (flags []string) {
	if _, err := n.Locate(s.Defaults, p, text); err == nil {
		return nil
	}
	if n.Subscription == "" {
		flags = append(flags, "--subscription", id.SubscriptionID)
	}
	if n.ResourceGroup == "" {
		flags = append(flags, "--resource-group", id.ResourceGroupName)
	}
	return flags
}

// warnOfSecondSearch prints the location flags after a failed deletion, unless a resume command will show them.
func warnOfSecondSearch(ctx context.Context, a *base.App, s *session.Session, id privatelink.PrivateEndpointID) {
	if len(a.ResumeFlags) > 0 && pipeline.Ended(ctx) == nil {
		s.Warn(fmt.Sprintf("another search by name may not find endpoint %s; when you run the command again, add %s", id.Name, problem.ShellWords(a.ResumeFlags)))
	}
}

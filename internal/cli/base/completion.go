package base

import (
	"context"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/profiles"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
)

// offerTime is the timeout for shell completion.
const offerTime = 5 * time.Second

// offer returns a completion function that queries the clouds. It never prompts for a secret, and
// it returns no suggestions on an error.
func (a *App) offer(find func(ctx context.Context, s *session.Session) []string) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 || a.applyScenarioFlag(c.Flags()) != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		a.Interactive, a.Quiet, a.debug, a.Log = false, true, false, io.Discard
		a.simulator.readOnly = true // a new state file would override a later --scenario
		ctx, cancel := context.WithTimeout(c.Context(), offerTime)
		defer cancel()
		s, err := a.open(ctx, func(locate.Defaults) error { return nil })
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		defer s.Close() //nolint:errcheck // nothing has changed
		if a.markConflicts(ctx, s, clusterFlagOf(c)) != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return find(ctx, s), cobra.ShellCompDirectiveNoFileComp
	}
}

// completeFlag registers the completion of a flag, if the command has the flag and a shell asks for completions.
// Cobra keeps each registration in a global map, which would keep every App of a test binary in memory.
func (a *App) completeFlag(c *cobra.Command, flag string, complete cobra.CompletionFunc) {
	if slices.Contains(a.args, cobra.ShellCompRequestCmd) || slices.Contains(a.args, cobra.ShellCompNoDescRequestCmd) {
		_ = c.RegisterFlagCompletionFunc(flag, complete)
	}
}

// Complete offers fixed values of a flag to shells.
func (a *App) Complete(c *cobra.Command, flag string, values []string) {
	a.completeFlag(c, flag, cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp))
}

// offerNames registers completion for the flags that name a cloud resource.
func (a *App) offerNames(c *cobra.Command) {
	a.completeFlag(c, "cluster", a.offerClusters)
	a.completeFlag(c, "node-group", a.offerNodeGroups)
	a.completeFlag(c, "subnet", a.offerFlag(subnetNames))
}

// offerFlag is like offer for a flag's value, which does not depend on the positional arguments.
func (a *App) offerFlag(find func(ctx context.Context, s *session.Session) []string) cobra.CompletionFunc {
	return func(c *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		return a.offer(find)(c, nil, typed)
	}
}

// EndpointNames returns a function that lists the endpoints in TiDB Cloud, in a form that commands
// accept. The subnet of w can select the resource group.
func EndpointNames(n *locate.Names, w *locate.Properties) func(context.Context, *session.Session) []string {
	return func(ctx context.Context, s *session.Session) (all []string) {
		if err := s.Identify(ctx, n); err != nil {
			return nil
		}
		group, err := n.NodeGroupID(s.Defaults)
		if err != nil {
			return nil
		}
		options := &endpoint.ListOptions{ClusterIDs: []string{group.Cluster}, NodeGroupID: s.NodeGroupID(ctx, group)}
		listed, _ := s.Client.List(ctx, options) // a partial list is still useful
		connections := make([]endpoint.Connection, len(listed))
		for i, e := range listed {
			connections[i] = e.Endpoint.Snapshot().Connection
		}
		for i, e := range listed {
			all = append(all, n.Shortest(s.Defaults, *w, connections, connections[i].EndpointID)+"\t"+string(e.State))
		}
		return all
	}
}

// offerClusters completes cluster names, and IDs once a digit has been typed. A name that several
// clusters share is offered as their IDs.
func (a *App) offerClusters(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	return a.offerFlag(func(ctx context.Context, s *session.Session) (all []string) {
		clusters, _ := s.Organization().Clusters(ctx) // a partial list is still useful
		for _, c := range clusters {
			if id, _ := s.ClusterID(ctx, c.DisplayName); id != c.ClusterID || typed != "" && strings.HasPrefix(c.ClusterID, typed) {
				all = append(all, c.ClusterID+"\t"+c.DisplayName)
			} else {
				all = append(all, c.DisplayName+"\t"+c.ClusterID)
			}
		}
		return all
	})(c, args, typed)
}

// offerProfiles completes profile names.
func (a *App) offerProfiles(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	all, _ := profiles.Read(a.Profiles) // the command itself reports an invalid file
	return slices.Sorted(maps.Keys(all)), cobra.ShellCompDirectiveNoFileComp
}

// subnetNames returns the default subnet and the subnets that already have private endpoints.
func subnetNames(ctx context.Context, s *session.Session) (all []string) {
	if s.Defaults.Subnet != "" {
		all = append(all, s.Defaults.Subnet)
	}
	if s.Defaults.SubscriptionErr != nil {
		return all
	}
	endpoints, _ := inventory.List(ctx, s.Azure, inventory.Scope{SubscriptionID: s.Defaults.Subscription}) // a partial list is still useful
	for _, e := range endpoints {
		id := e.SubnetID.String()
		if !slices.ContainsFunc(all, func(other string) bool { return strings.EqualFold(other, id) }) {
			all = append(all, id)
		}
	}
	return all
}

package base

import (
	"cmp"
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
)

// offerNodeGroups completes the names of the selected cluster's node groups, and IDs once a digit has been
// typed. A name that does not identify its node group is offered as the ID.
func (a *App) offerNodeGroups(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	return a.offerFlag(func(ctx context.Context, s *session.Session) (all []string) {
		cluster, _ := s.ClusterID(ctx, cmp.Or(c.Flag("cluster").Value.String(), s.Defaults.Cluster))
		if cluster == "" {
			return nil
		}
		groups, _ := s.Organization().NodeGroups(ctx, cluster) // a partial list is still useful
		for _, g := range groups {
			id, name := g.TidbNodeGroupID, g.DisplayName
			if len(inventory.NodeGroupsCalled(groups, name)) != 1 || typed != "" && strings.HasPrefix(id, typed) {
				all = append(all, id+"\t"+name)
			} else {
				all = append(all, name+"\t"+id)
			}
		}
		return all
	})(c, args, typed)
}

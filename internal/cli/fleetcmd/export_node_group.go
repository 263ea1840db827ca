package fleetcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
)

// inNodeGroup returns the endpoints of a node group, or all endpoints if idOrName is "". A name selects
// the node group with that name in each cluster.
func inNodeGroup(ctx context.Context, s *session.Session, listed []endpoint.Listed, idOrName string) ([]endpoint.Listed, error) {
	if idOrName == "" || len(listed) == 0 {
		return listed, nil
	}
	selected := map[string]string{} // the node group's ID, or "", by cluster
	var choices []string            // the node groups of each cluster that lacks the name
	for _, l := range listed {
		cluster := l.Service.NodeGroup.Cluster
		if _, done := selected[cluster]; done {
			continue
		}
		if !inventory.IsNodeGroupID(idOrName) {
			groups, err := s.Organization().NodeGroups(ctx, cluster)
			if err != nil {
				return nil, err
			}
			if len(inventory.NodeGroupsCalled(groups, idOrName)) == 0 {
				choices = append(choices, fmt.Sprintf("cluster %s has %s", s.ClusterLabel(ctx, cluster), inventory.NodeGroupLabels(groups)))
				selected[cluster] = ""
				continue
			}
		}
		var err error
		if selected[cluster], err = s.Organization().FindNodeGroup(ctx, cluster, idOrName); err != nil {
			return nil, err
		}
	}
	if len(choices) == len(selected) {
		return nil, problem.Usagef("no cluster with endpoints to export has a node group named %q; use one of their node groups: %s", idOrName, strings.Join(choices, "; "))
	}
	return slices.DeleteFunc(listed, func(l endpoint.Listed) bool {
		return l.Service.NodeGroup.ID != selected[l.Service.NodeGroup.Cluster]
	}), nil
}

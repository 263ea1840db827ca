package inventory

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// IsNodeGroupID reports whether text is a node group ID rather than a name. IDs are numeric.
func IsNodeGroupID(text string) bool { return IsClusterID(text) }

// NodeGroups returns the node groups of a cluster. It reads them once.
func (o *Organization) NodeGroups(ctx context.Context, clusterID string) ([]tidbcloud.NodeGroup, error) {
	cluster, err := o.Cluster(ctx, clusterID)
	if err != nil {
		return nil, err
	}
	groups, err := NodeGroups(ctx, o.TiDB, cluster)
	if err == nil {
		cluster.TidbNodeSetting.TidbNodeGroups = groups
		o.remember(cluster)
	}
	return groups, err
}

// remedyWithoutName applies to a cluster whose node groups can no longer be read.
const remedyWithoutName = "specify the node group's ID instead of its name, or omit the node group"

// FindNodeGroup returns the ID of a cluster's node group. It returns an ID or "" as it is, without a request,
// because the node group may have been deleted. The error for an unknown or ambiguous name lists the
// choices, and matches [failure.ErrInvalidArgument].
func (o *Organization) FindNodeGroup(ctx context.Context, clusterID, idOrName string) (string, error) {
	if IsNodeGroupID(idOrName) {
		return idOrName, nil
	}
	groups, err := o.NodeGroups(ctx, clusterID)
	if missing := (*failure.Error)(nil); errors.Is(err, failure.ErrNotFound) && errors.As(err, &missing) {
		missing.Remedy += ". If the cluster was deleted, " + remedyWithoutName
	}
	if err != nil {
		return "", err
	}
	count, matches := "no node group", NodeGroupsCalled(groups, idOrName)
	if len(matches) == 1 {
		return matches[0].TidbNodeGroupID, nil
	}
	remedy := "use one of its node groups: " + NodeGroupLabels(groups)
	if len(groups) == 0 {
		remedy = remedyWithoutName
	} else if len(matches) > 1 {
		count, remedy = "more than one node group", "use one of their IDs: "+NodeGroupLabels(matches)
	}
	return "", &failure.Error{
		Op: "find node group", Found: fmt.Sprintf("cluster %s has %s named %q", clusterID, count, idOrName), Remedy: remedy, Err: failure.ErrInvalidArgument,
	}
}

// NodeGroupsCalled returns the node groups with an ID or a name. Names ignore case.
func NodeGroupsCalled(groups []tidbcloud.NodeGroup, idOrName string) []tidbcloud.NodeGroup {
	return slices.DeleteFunc(slices.Clone(groups), func(g tidbcloud.NodeGroup) bool {
		return g.TidbNodeGroupID != idOrName && (IsNodeGroupID(idOrName) || !strings.EqualFold(g.DisplayName, idOrName))
	})
}

// NodeGroupLabels lists node groups for a message.
func NodeGroupLabels(groups []tidbcloud.NodeGroup) string {
	labels := make([]string, len(groups))
	for i, g := range groups {
		if labels[i] = g.TidbNodeGroupID; g.DisplayName != "" {
			labels[i] = fmt.Sprintf("%s (%s)", g.DisplayName, g.TidbNodeGroupID)
		}
	}
	return strings.Join(labels, ", ")
}

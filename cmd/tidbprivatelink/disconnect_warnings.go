package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// warnOfOverriddenFlags warns if the resource ID in text contradicts a flag. It prints the warning at
// once, so that the user sees it before the prompt.
func (n names) warnOfOverriddenFlags(s *session, w wish, text string) {
	if nameAlone(text) || strings.Count(typedID(w.subnet), "/") == 1 { // the flags locate VNET/SUBNET
		return
	}
	id, err := n.endpointID(s.defaults, privatelink.SubnetID{}, text)
	if err != nil {
		return // the search reports it
	}
	for _, flag := range []struct{ name, given, inID string }{
		{"subscription", n.subscription, id.SubscriptionID},
		{"resource-group", n.resourceGroup, id.ResourceGroupName},
	} {
		if flag.given != "" && !strings.EqualFold(flag.given, flag.inID) {
			s.warn(fmt.Sprintf("--%s %s is ignored because the endpoint's resource ID specifies %s; to select the endpoint with the flag, pass its name instead", flag.name, quoted(flag.given), flag.inID))
		}
	}
}

// reportOtherNodeGroups adds a warning to d for each registration of id, or with byName of its name,
// at a node group of the cluster other than the selected one.
func (s *session) reportOtherNodeGroups(ctx context.Context, d *deletion, id privatelink.PrivateEndpointID, byName bool) {
	cluster, selected := d.spec.NodeGroup.Cluster, d.spec.NodeGroup.ID
	described, err := s.tidb.GetCluster(ctx, cluster, nil)
	if err != nil && !errors.Is(err, endpoint.ErrNotFound) {
		d.warnings = append(d.warnings, fmt.Sprintf("the other node groups of cluster %s could not be listed (error code %s); if the endpoint is registered at another node group, pass its ID with --node-group", cluster, errorCode(err)))
	}
	for _, group := range described.TidbNodeSetting.TidbNodeGroups {
		other := group.TidbNodeGroupID
		if other == selected || selected == "" && group.IsDefaultGroup {
			continue
		}
		for pager := s.tidb.NewListPrivateEndpointConnectionsPager(cluster, other, nil); pager.More(); {
			page, err := pager.NextPage(ctx)
			if err != nil {
				if !errors.Is(err, endpoint.ErrNotFound) {
					d.warnings = append(d.warnings, fmt.Sprintf("node group %s could not be searched (error code %s); if the endpoint is registered there, pass --node-group %[1]s", other, errorCode(err)))
				}
				break
			}
			for _, c := range page.PrivateEndpointConnections {
				if refersTo(c.EndpointID, id, byName) {
					d.inDoubt = true
					d.warnings = append(d.warnings, fmt.Sprintf("%s is registered at another node group of the cluster; to delete it, pass that resource ID with --node-group %s", c.EndpointID, other))
				}
			}
		}
	}
}

// reportOtherClusters adds a warning to d for each registration of id, or with byName of its name, at
// a cluster other than the selected one.
func (s *session) reportOtherClusters(ctx context.Context, d *deletion, id privatelink.PrivateEndpointID, byName bool) {
	all, err := s.everywhere(ctx)
	if err != nil && !errors.Is(err, endpoint.ErrPermission) {
		d.warnings = append(d.warnings, fmt.Sprintf("other clusters could not be searched (error code %s); if the endpoint is registered with another cluster, pass its ID with --cluster", errorCode(err)))
	}
	for _, c := range all {
		if c.NodeGroup.Cluster != d.spec.NodeGroup.Cluster && refersTo(c.EndpointID, id, byName) {
			d.inDoubt = true
			d.warnings = append(d.warnings, fmt.Sprintf("%s is registered with another cluster; to delete it, pass that resource ID with --cluster %s --node-group %s", c.EndpointID, c.NodeGroup.Cluster, c.NodeGroup.ID))
		}
	}
}

// refersTo reports whether a registration's endpoint ID is id or, with byName, has its name.
func refersTo(registered string, id privatelink.PrivateEndpointID, byName bool) bool {
	return strings.EqualFold(registered, id.String()) || byName && strings.EqualFold(lastSegment(registered), id.Name)
}

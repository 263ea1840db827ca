package inventory

import (
	"cmp"
	"context"
	"math"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pages"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// TiDB is the part of [tidbcloud.Client] that this package uses.
type TiDB interface {
	GetCluster(ctx context.Context, id string, options *tidbcloud.GetClusterOptions) (tidbcloud.Cluster, error)
	NewListProjectsPager(options *tidbcloud.ListProjectsOptions) *runtime.Pager[tidbcloud.ListProjectsResponse]
	NewListClustersPager(options *tidbcloud.ListClustersOptions) *runtime.Pager[tidbcloud.ListClustersResponse]
	NewListNodeGroupsPager(cluster string, options *tidbcloud.ListNodeGroupsOptions) *runtime.Pager[tidbcloud.ListNodeGroupsResponse]
	NewListPrivateEndpointConnectionsPager(cluster, nodeGroup string, options *tidbcloud.ListPrivateEndpointConnectionsOptions,
	) *runtime.Pager[tidbcloud.ListPrivateEndpointConnectionsResponse]
}

// RequestsPerMinute is TiDB Cloud's rate limit for one API key (documented).
const RequestsPerMinute = 100

// pageSize is the size of TiDB Cloud's largest page.
const pageSize = 100

// Projects returns the IDs of the projects that the API key can see and that can contain Dedicated clusters.
func Projects(ctx context.Context, tidb TiDB) ([]string, error) {
	return ProjectsUpTo(ctx, tidb, math.MaxInt)
}

// ProjectsUpTo is like [Projects], but reads no further page once it has more than limit projects.
func ProjectsUpTo(ctx context.Context, tidb TiDB, limit int) ([]string, error) {
	type page = tidbcloud.ListProjectsResponse
	newPager := func() *runtime.Pager[page] {
		pager, count := tidb.NewListProjectsPager(&tidbcloud.ListProjectsOptions{PageSize: pageSize}), 0
		return runtime.NewPager(runtime.PagingHandler[page]{
			More: func(page) bool { return pager.More() && count <= limit },
			Fetcher: func(ctx context.Context, _ *page) (page, error) {
				p, err := pager.NextPage(ctx)
				count += len(dedicatedProjects(p.Projects))
				return p, err
			},
		})
	}
	projects, err := pages.All(ctx, newPager,
		func(p page) []tidbcloud.Project { return p.Projects },
		func(p tidbcloud.Project) string { return p.ID })
	return dedicatedProjects(projects), err
}

func dedicatedProjects(projects []tidbcloud.Project) (ids []string) {
	for _, project := range projects {
		if project.SupportsDedicated() {
			ids = append(ids, project.ID)
		}
	}
	return ids
}

// Clusters lists the clusters of a project, or of the default project if project is "".
func Clusters(ctx context.Context, tidb TiDB, project string) ([]tidbcloud.Cluster, error) {
	type page = tidbcloud.ListClustersResponse
	options := &tidbcloud.ListClustersOptions{ProjectID: project, PageSize: pageSize}
	return pages.All(ctx,
		func() *runtime.Pager[page] { return tidb.NewListClustersPager(options) },
		func(p page) []tidbcloud.Cluster { return p.Clusters },
		clusterKey)
}

func clusterKey(c tidbcloud.Cluster) string { return c.ClusterID }

// NodeGroups returns the node groups of a cluster. It lists them only if the cluster does not include them.
func NodeGroups(ctx context.Context, tidb TiDB, cluster tidbcloud.Cluster) ([]tidbcloud.NodeGroup, error) {
	if groups := cluster.TidbNodeSetting.TidbNodeGroups; len(groups) > 0 {
		return groups, nil
	}
	type page = tidbcloud.ListNodeGroupsResponse
	return pages.All(ctx,
		func() *runtime.Pager[page] { return tidb.NewListNodeGroupsPager(cluster.ClusterID, nil) },
		func(p page) []tidbcloud.NodeGroup { return p.TidbNodeGroups },
		func(g tidbcloud.NodeGroup) string { return g.TidbNodeGroupID })
}

// DefaultNodeGroup returns the ID of a cluster's default node group, or "" if the API does not show it.
func DefaultNodeGroup(cluster tidbcloud.Cluster) string {
	for _, group := range cluster.TidbNodeSetting.TidbNodeGroups {
		if group.IsDefaultGroup {
			return group.TidbNodeGroupID
		}
	}
	return ""
}

// Connections lists the registered and discovered endpoints of a node group.
func Connections(ctx context.Context, tidb TiDB, cluster, nodeGroup string) ([]tidbcloud.PrivateEndpointConnection, error) {
	all, err := connections(ctx, tidb, cluster, nodeGroup, &tidbcloud.ListPrivateEndpointConnectionsOptions{PageSize: pageSize})
	for i, c := range all { // a response may omit the IDs that are in its path
		all[i].ClusterID, all[i].TidbNodeGroupID = cmp.Or(c.ClusterID, cluster), cmp.Or(c.TidbNodeGroupID, nodeGroup)
	}
	return all, err
}

// ProjectConnections lists the registered and discovered endpoints of a project's clusters on Azure. If
// project is "", the list may cover only the default project.
func ProjectConnections(ctx context.Context, tidb TiDB, project string) ([]tidbcloud.PrivateEndpointConnection, error) {
	const every = "-"
	return connections(ctx, tidb, every, every,
		&tidbcloud.ListPrivateEndpointConnectionsOptions{ProjectID: project, CloudProvider: tidbcloud.CloudProviderAzure, PageSize: pageSize})
}

func connections(ctx context.Context, tidb TiDB, cluster, nodeGroup string, options *tidbcloud.ListPrivateEndpointConnectionsOptions) ([]tidbcloud.PrivateEndpointConnection, error) {
	type page = tidbcloud.ListPrivateEndpointConnectionsResponse
	return pages.All(ctx,
		func() *runtime.Pager[page] {
			return tidb.NewListPrivateEndpointConnectionsPager(cluster, nodeGroup, options)
		},
		func(p page) []tidbcloud.PrivateEndpointConnection { return p.PrivateEndpointConnections },
		connectionKey)
}

func connectionKey(c tidbcloud.PrivateEndpointConnection) string {
	return c.TidbNodeGroupID + " " + c.PrivateEndpointConnectionID + " " + c.EndpointID
}

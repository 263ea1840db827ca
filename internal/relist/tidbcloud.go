package relist

import (
	"context"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// pageSize is the size of TiDB Cloud's largest page.
const pageSize = 100

// Connections lists the connections of a node group. With "-" as the cluster and the node group, it
// lists those of a project's clusters on Azure. project must be "" otherwise.
func Connections(ctx context.Context, tidb *tidbcloud.Client, cluster, nodeGroup, project string) ([]tidbcloud.PrivateEndpointConnection, error) {
	type page = tidbcloud.ListPrivateEndpointConnectionsResponse
	options := &tidbcloud.ListPrivateEndpointConnectionsOptions{ProjectID: project, PageSize: pageSize}
	if cluster == "-" {
		options.CloudProvider = tidbcloud.CloudProviderAzure
	}
	return All(ctx,
		func() *runtime.Pager[page] {
			return tidb.NewListPrivateEndpointConnectionsPager(cluster, nodeGroup, options)
		},
		func(p page) []tidbcloud.PrivateEndpointConnection { return p.PrivateEndpointConnections },
		func(c tidbcloud.PrivateEndpointConnection) string {
			return c.TidbNodeGroupID + " " + c.PrivateEndpointConnectionID + " " + c.EndpointID
		})
}

// ProjectIDs lists the projects that the API key can see.
func ProjectIDs(ctx context.Context, tidb *tidbcloud.Client) ([]string, error) {
	type page = tidbcloud.ListProjectsResponse
	return All(ctx,
		func() *runtime.Pager[page] {
			return tidb.NewListProjectsPager(&tidbcloud.ListProjectsOptions{PageSize: pageSize})
		},
		func(p page) (ids []string) {
			for _, project := range p.Projects {
				ids = append(ids, project.ID)
			}
			return ids
		},
		func(id string) string { return id })
}

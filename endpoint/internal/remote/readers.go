package remote

import (
	"context"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/tracing"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// AzureReader contains the methods of [privatelink.Client] that change nothing.
type AzureReader interface {
	GetPrivateEndpoint(context.Context, privatelink.PrivateEndpointID, *privatelink.GetPrivateEndpointOptions) (privatelink.PrivateEndpoint, error)
	GetIPAddressAvailability(context.Context, privatelink.SubnetID, string, *privatelink.GetIPAddressAvailabilityOptions) (bool, error)
	GetPrivateIPAddresses(context.Context, []privatelink.PrivateEndpoint, *privatelink.GetPrivateIPAddressesOptions) ([]string, error)
	GetSubnet(context.Context, privatelink.SubnetID, *privatelink.GetSubnetOptions) (privatelink.Subnet, error)
	ListObstacles(context.Context, privatelink.PrivateEndpointID, *privatelink.ListObstaclesOptions) ([]privatelink.Obstacle, error)
	NewListPrivateEndpointsPager(subscriptionID string, options *privatelink.ListPrivateEndpointsOptions) *runtime.Pager[privatelink.ListPrivateEndpointsResponse]
	Tracer() tracing.Tracer
}

// TiDBReader contains the methods of [tidbcloud.Client] that change nothing.
type TiDBReader interface {
	GetCluster(ctx context.Context, clusterID string, options *tidbcloud.GetClusterOptions) (tidbcloud.Cluster, error)
	GetPrivateLinkService(ctx context.Context, clusterID, nodeGroupID string,
		options *tidbcloud.GetPrivateLinkServiceOptions) (tidbcloud.PrivateLinkService, error)
	GetPrivateEndpointConnection(ctx context.Context, clusterID, nodeGroupID, connectionID string,
		options *tidbcloud.GetPrivateEndpointConnectionOptions) (tidbcloud.PrivateEndpointConnection, error)
	NewListProjectsPager(*tidbcloud.ListProjectsOptions) *runtime.Pager[tidbcloud.ListProjectsResponse]
	NewListClustersPager(*tidbcloud.ListClustersOptions) *runtime.Pager[tidbcloud.ListClustersResponse]
	NewListNodeGroupsPager(clusterID string, options *tidbcloud.ListNodeGroupsOptions) *runtime.Pager[tidbcloud.ListNodeGroupsResponse]
	NewListPrivateEndpointConnectionsPager(clusterID, nodeGroupID string,
		options *tidbcloud.ListPrivateEndpointConnectionsOptions) *runtime.Pager[tidbcloud.ListPrivateEndpointConnectionsResponse]
	ValidatePrivateEndpointConnection(ctx context.Context, clusterID, nodeGroupID string,
		parameters tidbcloud.CreatePrivateEndpointConnectionParameters, options *tidbcloud.ValidatePrivateEndpointConnectionOptions) error
	Tracer() tracing.Tracer
}

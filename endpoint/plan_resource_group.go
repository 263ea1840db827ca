package endpoint

import (
	"context"
	"errors"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// resourceGroupKey is the cache key of whether a resource group is missing.
type resourceGroupKey resourceGroup

// checkResourceGroup returns an error if the resource group of a planned endpoint does not exist.
// Connect needs no such check, because Azure rejects the creation.
func (r *run) checkResourceGroup(ctx context.Context) error {
	id, subnet := r.spec.EndpointID, r.spec.SubnetID
	group := groupOf(id)
	if group == groupOf(privatelink.PrivateEndpointID{SubscriptionID: subnet.SubscriptionID, ResourceGroupName: subnet.ResourceGroupName}) {
		return nil // the subnet has been checked
	}
	// Reading the endpoint needs no permission on the resource group, and the error code shows which
	// of the two is missing. Any other failure proves nothing.
	missing, err := cached(r.source.reads(), resourceGroupKey(group), func() (*privatelink.Error, error) {
		_, err := r.client.azure.GetPrivateEndpoint(ctx, id, &privatelink.GetPrivateEndpointOptions{SkipPrivateIPAddress: true})
		var response *azcore.ResponseError
		var failed *privatelink.Error
		if !errors.As(err, &response) || response.ErrorCode != "ResourceGroupNotFound" || !errors.As(err, &failed) {
			return nil, ctx.Err()
		}
		missing := *failed
		missing.Op, missing.Resource = "check resource group", "/subscriptions/"+id.SubscriptionID+"/resourceGroups/"+id.ResourceGroupName
		return &missing, nil
	})
	if missing != nil {
		return missing
	}
	return err
}

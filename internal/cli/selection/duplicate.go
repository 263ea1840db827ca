package selection

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// optionalSearch limits how long an unresponsive cloud can delay a command for the sake of a message.
func optionalSearch(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(policy.WithRetryOptions(ctx, policy.RetryOptions{MaxRetries: -1}), 20*time.Second)
}

// warnOfDuplicate warns if spec is for a new endpoint, and another resource group has an endpoint with
// the same name, subnet and node group. A failed read is not reported, because connect does not need it.
func warnOfDuplicate(ctx context.Context, s *session.Session, spec endpoint.Spec) {
	ctx, cancel := optionalSearch(ctx)
	defer cancel()
	id := spec.EndpointID
	if _, err := inventory.Get(ctx, s.Azure, id); !errors.Is(err, endpoint.ErrNotFound) {
		return
	}
	found := namesakes{name: id.Name}.inSubscription(ctx, s, id.SubscriptionID)
	found.endpoints = slices.DeleteFunc(found.endpoints, func(e privatelink.PrivateEndpoint) bool { return e.ID.Equal(id) || !e.SubnetID.Equal(spec.SubnetID) })
	if len(found.endpoints) == 0 {
		return
	}
	service, err := s.Client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		return
	}
	found.service = service.Snapshot()
	for _, other := range found.matching(endpoint.Spec{}) {
		s.Warn(fmt.Sprintf("%s has the same name, subnet and cluster, so the endpoint in resource group %s is a duplicate; to use the existing endpoint, pass its resource ID", other, id.ResourceGroupName))
	}
}

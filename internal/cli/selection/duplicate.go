package selection

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// optionalSearch limits how long an unresponsive cloud can delay a command for the sake of a message.
func optionalSearch(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(policy.WithRetryOptions(ctx, policy.RetryOptions{MaxRetries: -1}), 20*time.Second)
}

// rejectDuplicate fails if spec is for a new endpoint, and another resource group has an endpoint with
// the same name, subnet and node group. A failed read is not reported, because connect does not need it.
func rejectDuplicate(ctx context.Context, s *session.Session, spec endpoint.Spec) error {
	ctx, cancel := optionalSearch(ctx)
	defer cancel()
	id := spec.EndpointID
	if _, err := inventory.Get(ctx, s.Azure, id); !errors.Is(err, endpoint.ErrNotFound) {
		return nil
	}
	found := namesakes{name: id.Name}.inSubscription(ctx, s, id.SubscriptionID)
	found.endpoints = slices.DeleteFunc(found.endpoints, func(e privatelink.PrivateEndpoint) bool { return !locate.Duplicates(spec, e) })
	if len(found.endpoints) == 0 {
		return nil
	}
	service, err := s.Client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		return nil
	}
	found.service = service.Snapshot()
	if others := found.matching(endpoint.Spec{}); len(others) > 0 {
		return problem.Usagef("%s has the same name, subnet and cluster, so nothing was changed; if it is yours, pass its resource ID. To create a second endpoint, pass --resource-group %s",
			others[0], problem.Quoted(id.ResourceGroupName))
	}
	return nil
}

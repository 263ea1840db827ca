package live

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// ready checks what the run needs before it makes anything: that both clouds accept the
// credentials, and that the cluster is there. It sets the regions, and returns the
// access token. The error says all that is missing at once.
func (s *settings) ready(ctx context.Context, a *accounts) (token string, _ error) {
	var problems []error
	got, err := a.credential.GetToken(ctx, policy.TokenRequestOptions{Scopes: []string{s.scope()}})
	if err != nil {
		problems = append(problems, fmt.Errorf("sign in to Azure, for example with AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET, or az login: %w", err))
	} else if err := a.registered(ctx, s.subscription); err != nil {
		problems = append(problems, err)
	}
	region := ""
	if s.withTiDBCloud() {
		service, err := a.endpoints.Service(ctx, endpoint.NodeGroupID{Cluster: s.cluster, ID: s.nodeGroup}, nil)
		if err != nil {
			problems = append(problems, fmt.Errorf("find the endpoint service: %w", err))
		} else {
			region = service.Snapshot().Region
			problems = append(problems, a.mayAccept(ctx, s.subscription, service.Snapshot().NodeGroup))
		}
	}
	problems = append(problems, s.regions(region))
	if err := checkWritable(s.folder); err != nil {
		problems = append(problems, fmt.Errorf("prepare the recording: %w; set %s to a writable directory", err, envFolder))
	}
	return got.Token, sorted(problems)
}

// checkWritable finds out before the run whether its recording can be saved.
func checkWritable(directory string) error {
	if err := os.MkdirAll(directory, 0o755); err != nil {
		return err
	}
	probe, err := os.CreateTemp(directory, ".recording-*")
	if err != nil {
		return err
	}
	return errors.Join(probe.Close(), os.Remove(probe.Name()))
}

// registered checks that the subscription is there and may have networks.
func (a *accounts) registered(ctx context.Context, subscription string) error {
	body, err := a.call(ctx, request{method: http.MethodGet, path: "/subscriptions/" + subscription + "/providers/Microsoft.Network", version: groupVersion})
	if err != nil {
		return fmt.Errorf("read the subscription: %w", err)
	}
	var provider struct {
		State string `json:"registrationState"`
	}
	if err := json.Unmarshal(body, &provider); err != nil || provider.State != "Registered" {
		return fmt.Errorf("the subscription's provider Microsoft.Network is %q: az provider register -n Microsoft.Network", provider.State)
	}
	return nil
}

// mayAccept checks that the API key may accept endpoints, by asking about one that does
// not exist. A denial could also be about that endpoint, which a step reports, so it counts
// only if TiDB Cloud also denies a request that has no resource ID to look up.
func (a *accounts) mayAccept(ctx context.Context, subscription string, group endpoint.NodeGroupID) error {
	missing := privatelink.PrivateEndpointID{SubscriptionID: subscription, ResourceGroupName: prefix + "missing", Name: "missing"}
	var err error
	for _, id := range []string{missing.String(), missing.Name} {
		err = a.tidb.ValidatePrivateEndpointConnection(ctx, group.Cluster, group.ID, tidbcloud.CreatePrivateEndpointConnectionParameters{
			EndpointID: id, PrivateIPAddress: "10.90.0.9",
		}, nil)
		if _, code := statusOf(err); code != codeKeyDenied {
			return nil // what else is wrong, the steps show
		}
	}
	return fmt.Errorf("the API key may not accept endpoints: %w\nIf it has an owner role, report that this assumption is false: %s", err, sparesTheKey)
}

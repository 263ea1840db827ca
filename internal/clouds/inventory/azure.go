package inventory

import (
	"context"
	"encoding/json"
	"errors"
	"math"
	"net/http"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/bulk"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pages"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Azure is the part of [privatelink.Client] that this package uses.
type Azure interface {
	GetPrivateEndpoint(ctx context.Context, id privatelink.PrivateEndpointID, options *privatelink.GetPrivateEndpointOptions) (privatelink.PrivateEndpoint, error)
	GetPrivateIPAddresses(ctx context.Context, endpoints []privatelink.PrivateEndpoint, options *privatelink.GetPrivateIPAddressesOptions) ([]string, error)
	NewListPrivateEndpointsPager(subscription string, options *privatelink.ListPrivateEndpointsOptions) *runtime.Pager[privatelink.ListPrivateEndpointsResponse]
}

// Scope is an Azure resource group, or a whole subscription if ResourceGroup is "".
type Scope struct{ SubscriptionID, ResourceGroup string }

// ScopeOf returns the resource group of an endpoint in lowercase, for use as a map key.
func ScopeOf(id privatelink.PrivateEndpointID) Scope {
	return Scope{strings.ToLower(id.SubscriptionID), strings.ToLower(id.ResourceGroupName)}
}

// Key returns the resource ID of an endpoint in lowercase, for use as a map key.
func Key(id privatelink.PrivateEndpointID) string { return strings.ToLower(id.String()) }

// Instance is a private endpoint that can be distinguished from a later endpoint with the same resource ID.
type Instance struct {
	privatelink.PrivateEndpoint
	// GUID is Azure's resourceGuid, which changes only if the endpoint is re-created. It is "" if Azure
	// omits this undocumented field, and it may be "" after a read [WithAddresses].
	GUID string
}

// Get reads a private endpoint by ID, without reading its network interface for the IP address.
func Get(ctx context.Context, azure Azure, id privatelink.PrivateEndpointID) (Instance, error) {
	var response *http.Response
	e, err := azure.GetPrivateEndpoint(policy.WithCaptureResponse(ctx, &response), id, &privatelink.GetPrivateEndpointOptions{SkipPrivateIPAddress: true})
	if err != nil {
		return Instance{}, err
	}
	return Instance{e, decodeGUIDs(response).Properties.ResourceGUID}, nil
}

// List lists the private endpoints in a scope, most of them without an IP address. Azure can omit the
// endpoints that the credential may not read.
func List(ctx context.Context, azure Azure, scope Scope) ([]Instance, error) {
	return list(ctx, azure, scope, math.MaxInt)
}

// ErrCrowded means that [ListFor] has abandoned a list. Read a smaller scope, or read by ID.
var ErrCrowded = errors.New("the list contains too many unrelated private endpoints")

// ListFor is like [List], for a caller that needs only n of the endpoints. It returns [ErrCrowded] if the
// list costs more than reading those endpoints by ID.
func ListFor(ctx context.Context, azure Azure, scope Scope, n int) ([]Instance, error) {
	return list(ctx, azure, scope, n*(1+bulk.EntriesPerRequest))
}

func list(ctx context.Context, azure Azure, scope Scope, limit int) ([]Instance, error) {
	return pages.All(ctx,
		func() *runtime.Pager[[]Instance] { return newPager(azure, scope, limit) },
		func(page []Instance) []Instance { return page },
		func(e Instance) string { return Key(e.ID) })
}

// newPager returns a pager that fails with ErrCrowded instead of requesting a page after limit endpoints.
func newPager(azure Azure, scope Scope, limit int) *runtime.Pager[[]Instance] {
	pager := azure.NewListPrivateEndpointsPager(scope.SubscriptionID, &privatelink.ListPrivateEndpointsOptions{ResourceGroupName: scope.ResourceGroup})
	return runtime.NewPager(runtime.PagingHandler[[]Instance]{
		More: func([]Instance) bool { return pager.More() },
		Fetcher: func(ctx context.Context, _ *[]Instance) (instances []Instance, _ error) {
			if limit <= 0 {
				return nil, ErrCrowded
			}
			var response *http.Response
			page, err := pager.NextPage(policy.WithCaptureResponse(ctx, &response))
			if err != nil {
				return nil, err
			}
			guidOf := map[string]string{}
			for _, e := range decodeGUIDs(response).Value {
				guidOf[strings.ToLower(e.ID)] = e.Properties.ResourceGUID
			}
			for _, e := range page.PrivateEndpoints {
				instances = append(instances, Instance{e, guidOf[Key(e.ID)]})
			}
			limit -= len(instances)
			return instances, nil
		},
	})
}

// guids is the part of a private endpoint, or of a page of endpoints, that the Azure SDK's model omits.
type guids struct {
	ID         string `json:"id"`
	Properties struct {
		ResourceGUID string `json:"resourceGuid"`
	} `json:"properties"`
	Value []guids `json:"value"`
}

// decodeGUIDs decodes a response that the Azure SDK has already accepted.
func decodeGUIDs(response *http.Response) (g guids) {
	if response == nil {
		return g
	}
	if body, err := runtime.Payload(response); err == nil {
		_ = json.Unmarshal(body, &g) // a GUID of another type counts as unknown
	}
	return g
}

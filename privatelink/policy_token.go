package privatelink

import (
	"context"
	"net/http"
	"reflect"
	"slices"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	armpolicy "github.com/Azure/azure-sdk-for-go/sdk/azcore/arm/policy"
	armruntime "github.com/Azure/azure-sdk-for-go/sdk/azcore/arm/runtime"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/cloud"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// tokenPolicy authorizes requests in place of the pipelines, which get no credential. The token cache of a pipeline
// makes a request wait for another request's sign-in, even after its context has ended.
type tokenPolicy struct {
	tokens  map[string]*sharedToken // by auxiliary tenant, and "" for the credential's own
	options armpolicy.BearerTokenOptions
}

func newTokenPolicy(credential azcore.TokenCredential, options *ClientOptions, clock pipeline.Clock) *tokenPolicy {
	renewable := &renewableCredential{inner: credential}
	if !interactive(reflect.ValueOf(credential)) {
		renewable.timeout = pipeline.TryTimeout(options.Retry.TryTimeout)
	}
	services := options.Cloud.Services
	if services == nil {
		services = cloud.AzurePublic.Services
	}
	p := &tokenPolicy{tokens: map[string]*sharedToken{}, options: armpolicy.BearerTokenOptions{
		Scopes:                          []string{services[cloud.ResourceManager].Audience + "/.default"},
		AuxiliaryTenants:                slices.Clone(options.AuxiliaryTenants),
		InsecureAllowCredentialWithHTTP: options.InsecureAllowCredentialWithHTTP,
	}}
	for _, tenant := range append([]string{""}, options.AuxiliaryTenants...) {
		p.tokens[tenant] = &sharedToken{inner: renewable, clock: clock}
	}
	return p
}

// Do implements policy.Policy. Each request gets a new policy of azcore's, so that they share no cache but ours.
func (p *tokenPolicy) Do(req *policy.Request) (*http.Response, error) {
	return armruntime.NewBearerTokenPolicy(p, &p.options).Do(req)
}

// GetToken implements azcore.TokenCredential.
func (p *tokenPolicy) GetToken(ctx context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	return p.tokens[options.TenantID].GetToken(ctx, options)
}

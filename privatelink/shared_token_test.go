package privatelink_test

import (
	"context"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/cloud"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// issuer gives tokens for an hour, as Azure does, and counts them.
type issuer struct {
	azcore.TokenCredential
	issued int
}

func (i *issuer) GetToken(ctx context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	i.issued++
	return i.TokenCredential.GetToken(ctx, options)
}

// TestOneTokenForAll reads different resources, in two subscriptions, for an hour.
func TestOneTokenForAll(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.ForTest(t, nil)
		credential := &issuer{TokenCredential: sim.Credential()}
		client, err := privatelink.NewClient(credential, &privatelink.ClientOptions{ClientOptions: arm.ClientOptions{ClientOptions: policy.ClientOptions{Transport: sim}}})
		if err != nil {
			t.Fatal(err)
		}
		subnet, err := privatelink.ParseSubnetID(sim.AddVirtualNetwork(simulator.VirtualNetwork{}))
		if err != nil {
			t.Fatal(err)
		}
		for hour := range 3 {
			if _, err := client.GetSubnet(t.Context(), subnet, nil); err != nil {
				t.Fatal(err)
			}
			if err := client.MayReadNetworkInterfaces(t.Context(), subnet.SubscriptionID, subnet.ResourceGroupName); err != nil {
				t.Fatal(err)
			}
			for i := range 2 {
				other := "00000000-0000-0000-0000-00000000000" + strconv.Itoa(i)
				if _, err := client.NewListPrivateEndpointsPager(other, nil).NextPage(t.Context()); err == nil {
					t.Fatal("a subscription that does not exist has a list")
				}
			}
			if credential.issued != hour+1 {
				t.Errorf("%d tokens in %d hours, want one an hour", credential.issued, hour+1)
			}
			time.Sleep(time.Hour)
		}
	})
}

// tenantCredential issues tokens that show their tenant.
type tenantCredential struct{}

func (tenantCredential) GetToken(_ context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	return azcore.AccessToken{Token: "token-" + options.TenantID, ExpiresOn: time.Now().Add(time.Hour)}, nil
}

func TestAuxiliaryTenantGetsItsOwnToken(t *testing.T) {
	t.Parallel()
	azure := &script{replies: []reply{{line: "GET /subscriptions/" + subscription + "/providers/Microsoft.Network/privateEndpoints", status: 200, body: `{"value":[]}`}}}
	var options privatelink.ClientOptions
	options.Transport, options.AuxiliaryTenants = azure, []string{"other"}
	client, err := privatelink.NewClient(tenantCredential{}, &options)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := client.NewListPrivateEndpointsPager(subscription, nil).NextPage(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := azure.headers[0].Get("X-Ms-Authorization-Auxiliary"); got != "Bearer token-other" {
		t.Errorf("the auxiliary tenant got %q, want its own token", got)
	}
}

// scopeRecorder is a credential that records the scopes of its last token.
type scopeRecorder struct{ scopes []string }

func (r *scopeRecorder) GetToken(ctx context.Context, options policy.TokenRequestOptions) (azcore.AccessToken, error) {
	r.scopes = options.Scopes
	return tenantCredential{}.GetToken(ctx, options)
}

func TestTokenIsForTheCloudsAudience(t *testing.T) {
	t.Parallel()
	custom := cloud.Configuration{Services: map[cloud.ServiceName]cloud.ServiceConfiguration{
		cloud.ResourceManager: {Endpoint: "https://management.example.com", Audience: "https://audience.example.com"},
	}}
	for want, configuration := range map[string]cloud.Configuration{
		"https://management.core.windows.net//.default":       {},
		"https://management.core.chinacloudapi.cn//.default":  cloud.AzureChina,
		"https://management.core.usgovcloudapi.net//.default": cloud.AzureGovernment,
		"https://audience.example.com/.default":               custom,
	} {
		var options privatelink.ClientOptions
		options.Cloud = configuration
		options.Transport = &script{replies: []reply{{line: "GET /subscriptions/" + subscription + "/providers/Microsoft.Network/privateEndpoints", status: 200, body: `{"value":[]}`}}}
		var credential scopeRecorder
		client, err := privatelink.NewClient(&credential, &options)
		if err != nil {
			t.Fatal(err)
		}
		_, err = client.NewListPrivateEndpointsPager(subscription, nil).NextPage(t.Context())
		if err != nil || !slices.Equal(credential.scopes, []string{want}) {
			t.Errorf("got %v and the scopes %q, want %s", err, credential.scopes, want)
		}
	}
}

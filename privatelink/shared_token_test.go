package privatelink_test

import (
	"context"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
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

package recipes

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// An Azure SDK client renews a token that expires with time, but not one that ExpireCredentials ends early.
func TestTokenRenewal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.ForTest(t, nil)
		sim.AddVirtualNetwork(simulator.VirtualNetwork{})
		options := &arm.ClientOptions{Transport: sim}
		client, err := armnetwork.NewVirtualNetworksClient(sim.Account().SubscriptionID, sim.Credential(), options)
		if err != nil {
			t.Fatal(err)
		}
		read := func() error {
			_, err := client.Get(t.Context(), "network", "vnet", nil)
			return err
		}
		before := read()
		time.Sleep(2 * time.Hour) // simulated time; returns at once
		if err := errors.Join(before, read()); err != nil {
			t.Fatal(err)
		}

		sim.ExpireCredentials()
		next, following := read(), read()
		var response *azcore.ResponseError
		if !errors.As(next, &response) || response.StatusCode != http.StatusUnauthorized || following != nil {
			t.Errorf("got %v and then %v, want 401 and then success", next, following)
		}
	})
}

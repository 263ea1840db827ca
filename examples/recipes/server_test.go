package recipes

import (
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/cloud"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func newSimulatorClient() (*endpoint.Client, error) {
	url := os.Getenv("PRIVATELINKSIM_URL")
	options := azcore.ClientOptions{
		Transport: endpoint.HTTPClient(), // trusts SSL_CERT_FILE on every operating system
		Cloud: cloud.Configuration{
			ActiveDirectoryAuthorityHost: url,
			Services: map[cloud.ServiceName]cloud.ServiceConfiguration{
				cloud.ResourceManager: {Endpoint: url, Audience: url},
			},
		},
	}
	azureCred, err := azidentity.NewEnvironmentCredential(&azidentity.EnvironmentCredentialOptions{
		ClientOptions:            options,
		DisableInstanceDiscovery: true,
	})
	if err != nil {
		return nil, err
	}
	azure, err := privatelink.NewClient(azureCred, &privatelink.ClientOptions{ClientOptions: arm.ClientOptions{ClientOptions: options}})
	if err != nil {
		return nil, err
	}

	tidbCred, err := tidbcloud.NewCredential(os.Getenv("TIDBCLOUD_PUBLIC_KEY"), os.Getenv("TIDBCLOUD_PRIVATE_KEY"))
	if err != nil {
		return nil, err
	}
	tidb, err := tidbcloud.NewClient(tidbCred, &tidbcloud.ClientOptions{ClientOptions: options, Endpoint: url})
	if err != nil {
		return nil, err
	}
	return endpoint.NewClient(azure, tidb, nil)
}

// serveTLS serves a simulator on loopback, and returns the variables that privatelinksim would export.
func serveTLS(t *testing.T, sim *simulator.Simulator) map[string]string {
	t.Helper()
	server := httptest.NewTLSServer(sim)
	t.Cleanup(server.Close)
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	account := sim.Account()
	return map[string]string{
		"PRIVATELINKSIM_URL": server.URL, "AZURE_AUTHORITY_HOST": server.URL, "SSL_CERT_FILE": ca, "AZURE_SUBSCRIPTION_ID": account.SubscriptionID,
		"AZURE_TENANT_ID": account.TenantID, "AZURE_CLIENT_ID": account.ClientID, "AZURE_CLIENT_SECRET": string(account.ClientSecret),
		"TIDBCLOUD_PUBLIC_KEY": account.APIKey.Public, "TIDBCLOUD_PRIVATE_KEY": string(account.APIKey.Private),
	}
}

func TestSimulatorClient(t *testing.T) {
	clouds := endpointtest.ForTest(t, &endpointtest.Options{
		Simulator: simulator.Options{Clock: simulator.Speed(1), Durations: simulator.NoDurations()},
	})
	for name, value := range serveTLS(t, clouds.Simulator) {
		t.Setenv(name, value)
	}
	client, err := newSimulatorClient()
	if err != nil {
		t.Fatal(err)
	}
	if plan, err := client.Plan(t.Context(), clouds.Spec, nil); err != nil || !plan.Changes() {
		t.Errorf("got %v, %v, want a plan that creates the endpoint", plan, err)
	}
}

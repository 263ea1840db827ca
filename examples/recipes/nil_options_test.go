package recipes

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"runtime"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/cloud"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhome"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// childVariable is set in the child process of TestNilOptions.
const childVariable = "NIL_OPTIONS_CHILD"

func TestMain(m *testing.M) {
	if os.Getenv(childVariable) != "" {
		os.Exit(m.Run()) // already isolated, and needs the server's variables
	}
	os.Exit(testhome.Run(m))
}

func redirectAzureClients() error {
	url := os.Getenv("PRIVATELINKSIM_URL")
	if url == "" {
		return errors.New("load sim.env first")
	}
	cloud.AzurePublic.Services[cloud.ResourceManager] = cloud.ServiceConfiguration{Endpoint: url, Audience: url}
	return os.Setenv("AZURE_TENANT_ID", "adfs") // skips instance discovery
}

// TestNilOptions runs its clients in a child process, because the recipe changes a global setting.
func TestNilOptions(t *testing.T) {
	if os.Getenv(childVariable) != "" {
		deleteNetworkWithNilOptions(t)
		return
	}
	if runtime.GOOS != "linux" {
		t.Skip("the recipe requires Linux, where Go trusts SSL_CERT_FILE")
	}
	sim := simulator.ForTest(t, &simulator.Options{Clock: simulator.Manual(), Durations: simulator.NoDurations()})
	sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "orders"})
	// Requests to loopback bypass a proxy, so this proxy stops only requests to other hosts.
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		t.Errorf("a client tried to reach %s", r.Host)
		w.WriteHeader(http.StatusForbidden)
	}))
	defer proxy.Close()

	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestNilOptions$", "-test.timeout=2m")
	child.Env = append(testhome.Variables(t.TempDir()), childVariable+"=1", "HTTPS_PROXY="+proxy.URL, "HTTP_PROXY="+proxy.URL)
	for name, value := range serveTLS(t, sim) {
		child.Env = append(child.Env, name+"="+value)
	}
	if out, err := child.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	sim.Journal().AssertWrites(t, "DELETE virtualNetworks/orders")
}

func deleteNetworkWithNilOptions(t *testing.T) {
	if err := redirectAzureClients(); err != nil {
		t.Fatal(err)
	}
	credential, err := azidentity.NewEnvironmentCredential(nil)
	if err != nil {
		t.Fatal(err)
	}
	// Send nothing unless the recipe has taken effect.
	if base, err := arm.NewClient("recipes", "v0.0.0", credential, nil); err != nil || base.Endpoint() != os.Getenv("PRIVATELINKSIM_URL") {
		t.Fatalf("clients with nil options are not redirected (error: %v)", err)
	}
	client, err := armnetwork.NewVirtualNetworksClient(os.Getenv("AZURE_SUBSCRIPTION_ID"), credential, nil)
	if err != nil {
		t.Fatal(err)
	}
	poller, err := client.BeginDelete(t.Context(), "network", "orders", nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := poller.PollUntilDone(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
}

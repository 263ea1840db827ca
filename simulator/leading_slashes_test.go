package simulator_test

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// callAzure sends a request without a body as the subscription's owner.
func callAzure(t *testing.T, sim *simulator.Simulator, method, path string) (int, string) {
	t.Helper()
	token, err := sim.Credential().GetToken(t.Context(), policy.TokenRequestOptions{Scopes: []string{"https://management.azure.com/.default"}})
	succeed(t, err)
	r, err := http.NewRequestWithContext(t.Context(), method, "https://simulator.invalid"+path+"?api-version=2024-05-01", http.NoBody)
	succeed(t, err)
	r.Header.Set("Authorization", "Bearer "+token.Token)
	return send(t, sim, r)
}

// Terraform's azurerm provider puts a slash before a resource ID, which already begins with one.
func TestAzureAcceptsLeadingSlashes(t *testing.T) {
	t.Parallel()
	for _, extra := range []string{"", "/", "//"} {
		p := newPaged(t, &simulator.Options{Clock: simulator.Manual(), Record: true})
		network, _, _ := strings.Cut(p.sim.AddVirtualNetwork(simulator.VirtualNetwork{}), "/subnets/")
		expect := func(method, path string, wantStatus int, wantText string) {
			t.Helper()
			if status, body := callAzure(t, p.sim, method, extra+path); status != wantStatus || !strings.Contains(body, wantText) {
				t.Errorf("%s %s: got %d %s, want %d and %s", method, extra+path, status, body, wantStatus, wantText)
			}
			p.sim.Advance(time.Minute)
		}
		expect("GET", "/subscriptions", 200, p.sim.Account().SubscriptionID)
		expect("GET", "/providers/Microsoft.Network/operations", 200, "privateEndpoints")
		expect("GET", network, 200, `"id":"`+network+`"`)
		request := fmt.Sprintf(`{"method":"GET","path":"%s?api-version=2024-05-01"}`, extra+network)
		if _, text := p.call("POST", "requests", request); !strings.Contains(text, `"status":200`) {
			t.Errorf("%s: the control API returned %s", request, text)
		}

		succeed(t, p.sim.InjectFault(simulator.Fault{Path: network, Status: 504}))
		expect("GET", network, 504, "GatewayTimeout")
		succeed(t, p.sim.InjectFault(simulator.Fault{Path: network, Method: "DELETE", Later: true}))
		expect("DELETE", network, 202, "")
		expect("GET", network, 200, `"provisioningState":"Failed"`)
		expect("DELETE", network, 202, "")
		expect("GET", network, 404, "ResourceNotFound")
		p.sim.Journal().AssertWrites(t, "DELETE "+network, "DELETE "+network)

		var state bytes.Buffer
		succeed(t, p.sim.Save(&state))
		loaded, err := simulator.Load(&state, &simulator.Options{Clock: simulator.Manual()})
		succeed(t, err)
		if diff := cmp.Diff(p.sim.Snapshot(), loaded.Snapshot()); diff != "" {
			t.Errorf("the loaded state differs (-saved +loaded):\n%s", diff)
		}
	}
}

func TestTiDBCloudRejectsLeadingSlashes(t *testing.T) {
	t.Parallel()
	if status, body := get(t, simulator.New(nil), "https://simulator.invalid//v1beta1/clusters"); status != http.StatusNotImplemented {
		t.Errorf("got %d %s, want 501", status, body)
	}
}

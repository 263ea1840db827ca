package privatelink_test

import (
	"context"
	"io"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestEveryMethodUsesTheAPIVersion calls all methods in a region that offers only one version.
func TestEveryMethodUsesTheAPIVersion(t *testing.T) {
	t.Parallel()
	for option, offered := range map[string]string{"": "2024-05-01", "2025-05-01": "2025-05-01"} {
		synctest.Test(t, func(t *testing.T) {
			sim := simulator.ForTest(t, nil)
			unanswered := map[string]bool{} // some methods tolerate a failed request
			var options privatelink.ClientOptions
			options.APIVersion = option
			options.Transport = transportFunc(func(req *http.Request) (*http.Response, error) {
				network := !strings.Contains(req.URL.Path, "/Microsoft.Authorization/")
				if network != (req.URL.Query().Get("api-version") == offered) {
					unanswered[req.Method+" "+req.URL.Path] = true
					return respond(req, http.StatusBadRequest, `{"error":{"code":"NoRegisteredProviderFound"}}`)
				}
				delete(unanswered, req.Method+" "+req.URL.Path)
				return sim.Do(req)
			})
			client, err := privatelink.NewClient(sim.Credential(), &options)
			if err != nil {
				t.Fatal(err)
			}
			results := callEveryMethod(t, sim, client)
			for method := range reflect.TypeOf(client).Methods() {
				name := method.Name
				if err, called := results[name]; !called || err != nil {
					t.Errorf("APIVersion %q: %s: called %t, error %v", option, name, called, err)
				}
			}
			if len(unanswered) > 0 {
				t.Errorf("APIVersion %q: these requests had the wrong version: %v", option, unanswered)
			}
		})
	}
}

// callEveryMethod returns the error of each method of the client by name.
func callEveryMethod(t *testing.T, sim *simulator.Simulator, c *privatelink.Client) map[string]error {
	t.Helper()
	ctx := t.Context()
	sim.AddCluster(simulator.Cluster{})
	if _, err := sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: sim.AddVirtualNetwork(simulator.VirtualNetwork{})}); err != nil {
		t.Fatal(err)
	}
	listed, err := walk(t, c.NewListPrivateEndpointsPager(sim.Account().SubscriptionID, nil))
	if err != nil {
		t.Fatal(err)
	}
	service, err := privatelink.ParsePrivateLinkServiceID(listed[0].Connections[0].ServiceID)
	if err != nil {
		t.Fatal(err)
	}
	id := listed[0].ID
	id.Name = "billing"
	p := privatelink.PrivateEndpointParameters{Location: listed[0].Location, SubnetID: listed[0].SubnetID, Service: service}
	inGroup := &privatelink.ListPrivateEndpointsOptions{ResourceGroupName: id.ResourceGroupName, IncludePrivateIPAddresses: true}

	group := strings.Replace(id.String(), "privateEndpoints", "applicationSecurityGroups", 1)
	put := request(t, sim, http.MethodPut, group)
	put.Body = io.NopCloser(strings.NewReader(`{"location":"` + p.Location + `"}`))
	put.Header.Set("Content-Type", "application/json")
	if _, err := sim.Do(put); err != nil {
		t.Fatal(err)
	}

	results := map[string]error{"Format": nil, "Tracer": nil} // they send no request
	results["BeginCreatePrivateEndpoint"] = pollToEnd(c.BeginCreatePrivateEndpoint(ctx, id, p, nil))
	results["BeginRepairPrivateEndpoint"] = pollToEnd(c.BeginRepairPrivateEndpoint(ctx, id, p, nil))
	results["BeginUpdatePrivateEndpointTags"] = pollToEnd(c.BeginUpdatePrivateEndpointTags(ctx, id, map[string]string{"team": "sales"}, nil))
	_, results["NewListPrivateEndpointsPager"] = walk(t, c.NewListPrivateEndpointsPager(id.SubscriptionID, inGroup))
	_, results["GetPrivateEndpoint"] = c.GetPrivateEndpoint(ctx, id, nil)
	_, results["GetPrivateIPAddresses"] = c.GetPrivateIPAddresses(ctx, listed, nil)
	_, results["GetApplicationSecurityGroupLocation"] = c.GetApplicationSecurityGroupLocation(ctx, group, nil)
	_, results["GetSubnet"] = c.GetSubnet(ctx, p.SubnetID, nil)
	_, results["GetIPAddressAvailability"] = c.GetIPAddressAvailability(ctx, p.SubnetID, "10.0.0.9", nil)
	_, results["ListObstacles"] = c.ListObstacles(ctx, id, nil)
	results["MayReadNetworkInterfaces"] = c.MayReadNetworkInterfaces(ctx, id.SubscriptionID, id.ResourceGroupName)
	results["BeginDeletePrivateEndpoint"] = pollToEnd(c.BeginDeletePrivateEndpoint(ctx, id, nil))
	return results
}

func pollToEnd[T any](poller *runtime.Poller[T], err error) error {
	if err == nil {
		_, err = poller.PollUntilDone(context.Background(), nil)
	}
	return err
}

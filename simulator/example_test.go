package simulator_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/to"
	"github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"
	"github.com/jarcoal/httpmock"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// Create a private endpoint for a simulated cluster with an unmodified Azure SDK client.
func Example() {
	ctx := context.Background()
	sim := simulator.New(&simulator.Options{Clock: simulator.Speed(10_000)})
	cluster := sim.AddCluster(simulator.Cluster{})
	subnet := sim.AddVirtualNetwork(simulator.VirtualNetwork{})

	client, err := armnetwork.NewPrivateEndpointsClient(sim.Account().SubscriptionID, sim.Credential(),
		&arm.ClientOptions{ClientOptions: policy.ClientOptions{Transport: sim}})
	if err != nil {
		fmt.Println(err)
		return
	}
	poller, err := client.BeginCreateOrUpdate(ctx, "network", "pe", armnetwork.PrivateEndpoint{
		Location: to.Ptr("eastus2"),
		Properties: &armnetwork.PrivateEndpointProperties{
			Subnet: &armnetwork.Subnet{ID: &subnet},
			ManualPrivateLinkServiceConnections: []*armnetwork.PrivateLinkServiceConnection{{
				Name:       to.Ptr("tidb"),
				Properties: &armnetwork.PrivateLinkServiceConnectionProperties{PrivateLinkServiceID: &cluster.ServiceID},
			}},
		},
	}, nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	endpoint, err := poller.PollUntilDone(ctx, nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	connection := endpoint.Properties.ManualPrivateLinkServiceConnections[0]
	fmt.Println(*endpoint.Properties.ProvisioningState, *connection.Properties.PrivateLinkServiceConnectionState.Status)
	// Output: Succeeded Pending
}

// Read a cluster's private link service from the simulated TiDB Cloud API.
func ExampleSimulator_Do() {
	sim := simulator.New(nil)
	cluster := sim.AddCluster(simulator.Cluster{})

	key := sim.Account().APIKey
	credential, err := tidbcloud.NewCredential(key.Public, string(key.Private))
	if err != nil {
		fmt.Println(err)
		return
	}
	client, err := tidbcloud.NewClient(credential, &tidbcloud.ClientOptions{ClientOptions: azcore.ClientOptions{Transport: sim}})
	if err != nil {
		fmt.Println(err)
		return
	}
	service, err := client.GetPrivateLinkService(context.Background(), cluster.ClusterID, cluster.NodeGroupID, nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(service.State, service.RegionDisplayName, service.ServiceName == cluster.ServiceID)
	// Output: ACTIVE East US 2 (eastus2) true
}

// Use httpmock to override one response and pass all other requests to the simulator. Here
// Azure fails once, and the client's retry succeeds.
func ExampleSimulator_RoundTrip() {
	sim := simulator.New(nil)
	mock := httpmock.NewMockTransport()
	mock.RegisterNoResponder(sim.RoundTrip)
	mock.RegisterResponder(http.MethodGet, `=~/resourceGroups/network/providers/Microsoft.Network/privateEndpoints$`,
		httpmock.NewStringResponder(http.StatusServiceUnavailable, `{"error":{"code":"ServiceUnavailable"}}`).Then(sim.RoundTrip))
	sim.AddVirtualNetwork(simulator.VirtualNetwork{})

	client, err := armnetwork.NewPrivateEndpointsClient(sim.Account().SubscriptionID, sim.Credential(), &arm.ClientOptions{
		ClientOptions: policy.ClientOptions{Transport: &http.Client{Transport: mock}, Retry: policy.RetryOptions{RetryDelay: time.Millisecond}},
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	page, err := client.NewListPager("network", nil).NextPage(context.Background())
	fmt.Println(len(page.Value), "endpoints,", err, "after", mock.GetTotalCallCount(), "calls")
	// Output: 0 endpoints, <nil> after 2 calls
}

// Serve the simulator over HTTP for clients in other processes or languages.
func ExampleSimulator_ServeHTTP() {
	server := httptest.NewServer(simulator.New(nil))
	defer server.Close()

	resp, err := http.Get(server.URL + "/v1beta1/clusters")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer resp.Body.Close()
	fmt.Println(resp.Status, resp.Header.Get("WWW-Authenticate")[:25])
	// Output: 401 Unauthorized Digest realm="tidb.cloud"
}

// On a manual clock nothing happens until the test calls Advance.
func ExampleSimulator_Advance() {
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual()})
	sim.AddCluster(simulator.Cluster{JustCreated: true})
	state := func() any { return sim.Snapshot().Clusters[0].NodeGroups[0].ServiceState }

	fmt.Println(state())
	sim.Advance(4 * time.Minute)
	fmt.Println(state())
	// Output:
	// CREATING
	// ACTIVE
}

// The journal shows the requests and what changed.
func ExampleSimulator_Journal() {
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual()})
	sim.AddCluster(simulator.Cluster{JustCreated: true})
	sim.Advance(4 * time.Minute)
	for _, entry := range sim.Journal() {
		fmt.Println(entry.Cloud, entry.From, "->", entry.To)
	}
	// Output:
	// tidbcloud  -> CREATING
	// tidbcloud CREATING -> ACTIVE
	// azure  -> Succeeded
}

// Write the journal as a sequence diagram for a README or an issue.
func ExampleJournal_WriteMermaid() {
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual()})
	resp, err := sim.RoundTrip(httptest.NewRequest(http.MethodGet, "https://login.microsoftonline.com/common/discovery/instance", nil))
	if err != nil {
		fmt.Println(err)
		return
	}
	resp.Body.Close()
	if err := sim.Journal().WriteMermaid(os.Stdout); err != nil {
		fmt.Println(err)
	}
	// Output:
	// sequenceDiagram
	//     participant client
	//     participant entra
	//     client->>entra: GET /common/discovery/instance
	//     entra-->>client: 200
}

// An API key without the required role gets status 403.
func ExampleSimulator_AddAPIKey() {
	sim := simulator.New(nil)
	cluster := sim.AddCluster(simulator.Cluster{})
	key := sim.AddAPIKey(simulator.RoleProjectViewer)
	credential, err := tidbcloud.NewCredential(key.Public, string(key.Private))
	if err != nil {
		fmt.Println(err)
		return
	}
	client, err := tidbcloud.NewClient(credential, &tidbcloud.ClientOptions{ClientOptions: azcore.ClientOptions{Transport: sim}})
	if err != nil {
		fmt.Println(err)
		return
	}
	_, err = client.CreatePrivateEndpointConnection(context.Background(), cluster.ClusterID, cluster.NodeGroupID, tidbcloud.CreatePrivateEndpointConnectionParameters{
		EndpointID:       "/subscriptions/" + sim.Account().SubscriptionID + "/resourceGroups/rg/providers/Microsoft.Network/privateEndpoints/pe",
		PrivateIPAddress: "10.0.0.4",
	}, nil)
	fmt.Println(errors.Is(err, tidbcloud.ErrPermission))
	// Output: true
}

// Block the deletion of endpoints, first with a lock on their resource group and then with a
// role that lacks the permission.
func ExampleSimulator_AddLock() {
	sim := simulator.New(nil)
	group := sim.AddResourceGroup("network", "eastus2")
	options := &arm.ClientOptions{ClientOptions: policy.ClientOptions{Transport: sim}}
	client, err := armnetwork.NewPrivateEndpointsClient(sim.Account().SubscriptionID, sim.Credential(), options)
	if err != nil {
		fmt.Println(err)
		return
	}
	remove := func() string {
		_, err := client.BeginDelete(context.Background(), "network", "pe", nil)
		var failure *azcore.ResponseError
		if errors.As(err, &failure) {
			return fmt.Sprint(failure.StatusCode, " ", failure.ErrorCode)
		}
		return fmt.Sprint(err)
	}
	lock, err := sim.AddLock(group, simulator.LockLevelCanNotDelete)
	fmt.Println(remove(), err)
	fmt.Println(sim.RemoveLock(lock), remove())
	fmt.Println(sim.AssignRole(sim.Account().SubscriptionID, simulator.AzureRolePrivateEndpointDeployer), remove())
	// Output:
	// 409 ScopeLocked <nil>
	// <nil> <nil>
	// <nil> 403 AuthorizationFailed
}

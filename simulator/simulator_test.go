package simulator_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"
	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// flow creates an endpoint in a new simulator and returns a snapshot and the journal.
func flow(t *testing.T, seed uint64) (simulator.Snapshot, string) {
	sim := simulator.New(&simulator.Options{Seed: seed})
	cluster := sim.AddCluster(simulator.Cluster{})
	client := endpointsClient(t, sim)
	poller, err := client.BeginCreateOrUpdate(context.Background(), "network", "pe", manualEndpoint(sim.AddVirtualNetwork(simulator.VirtualNetwork{}), cluster.ServiceID), nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := poller.PollUntilDone(context.Background(), nil); err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Minute)
	return sim.Snapshot(), sim.Journal().String()
}

func TestSameSeedSameRun(t *testing.T) {
	t.Parallel()
	run := func(seed uint64) (snap simulator.Snapshot, journal string) {
		synctest.Test(t, func(t *testing.T) { snap, journal = flow(t, seed) })
		return snap, journal
	}
	snap1, journal1 := run(7)
	snap2, journal2 := run(7)
	if diff := cmp.Diff(snap1, snap2); diff != "" {
		t.Errorf("two runs with one seed differ:\n%s", diff)
	}
	if diff := cmp.Diff(journal1, journal2); diff != "" {
		t.Errorf("the journals of two runs with one seed differ:\n%s", diff)
	}
	if other, _ := run(8); cmp.Equal(snap1, other) {
		t.Error("another seed gives the same run")
	}
	if got := snap1.Connections[0].State; got != "DISCOVERED" {
		t.Errorf("TiDB Cloud shows the endpoint as %s, want DISCOVERED", got)
	}
}

func TestPollingDoesNotMoveTheWorld(t *testing.T) {
	t.Parallel()
	for _, polls := range []int{0, 1, 1000} {
		t.Run(fmt.Sprint(polls), func(t *testing.T) {
			t.Parallel()
			sim := simulator.ForTest(t, &simulator.Options{Clock: simulator.Manual()})
			cluster := sim.AddCluster(simulator.Cluster{})
			client := endpointsClient(t, sim)
			poller, err := client.BeginCreateOrUpdate(t.Context(), "network", "pe", manualEndpoint(sim.AddVirtualNetwork(simulator.VirtualNetwork{}), cluster.ServiceID), nil)
			if err != nil {
				t.Fatal(err)
			}
			for range polls {
				if _, err := poller.Poll(t.Context()); err != nil || poller.Done() {
					t.Fatalf("the operation ended by being asked: done %v, %v", poller.Done(), err)
				}
			}
			sim.Advance(simulator.DefaultDurations().PrivateEndpoint)
			if _, err := poller.Poll(t.Context()); err != nil || !poller.Done() {
				t.Fatalf("the operation did not end with its time: done %v, %v", poller.Done(), err)
			}
		})
	}
}

func TestClusterFromRequestToService(t *testing.T) {
	t.Parallel()
	d := simulator.DefaultDurations()
	sim := simulator.ForTest(t, &simulator.Options{Clock: simulator.Manual()})
	cluster := sim.AddCluster(simulator.Cluster{JustCreated: true})
	service := func() simulator.NodeGroupSnapshot { return sim.Snapshot().Clusters[0].NodeGroups[0] }
	if got := service().ServiceState; got != "CREATING" {
		t.Fatalf("the service of a new cluster is %s", got)
	}
	next, ok := sim.NextChange()
	if want := sim.Now().Add(d.ServiceCreation); !ok || !next.Equal(want) {
		t.Errorf("next change at %v, %v, want %v", next, ok, want)
	}
	sim.Advance(d.ServiceCreation - time.Second)
	if got := service().ServiceState; got != "CREATING" {
		t.Errorf("a second early the service is %s", got)
	}
	sim.Advance(time.Second)
	if got := service(); got.ServiceState != "ACTIVE" || !strings.Contains(got.ServiceID, cluster.NodeGroupID) {
		t.Errorf("in time the service is %+v", got)
	}
}

func TestMistakesInSeedingPanic(t *testing.T) {
	t.Parallel()
	for name, mistake := range map[string]func(*simulator.Simulator){
		"region":       func(s *simulator.Simulator) { s.AddCluster(simulator.Cluster{RegionID: "mars"}) },
		"prefix":       func(s *simulator.Simulator) { s.AddVirtualNetwork(simulator.VirtualNetwork{AddressPrefix: "10.0.0.0"}) },
		"name":         func(s *simulator.Simulator) { s.AddVirtualNetwork(simulator.VirtualNetwork{Name: "-"}) },
		"subscription": func(s *simulator.Simulator) { s.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: "x"}) },
		"twice": func(s *simulator.Simulator) {
			s.AddVirtualNetwork(simulator.VirtualNetwork{})
			s.AddVirtualNetwork(simulator.VirtualNetwork{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			defer func() {
				if recover() == nil {
					t.Error("no panic")
				}
			}()
			mistake(simulator.New(nil))
		})
	}
}

func TestSteeringWhatIsNotThere(t *testing.T) {
	t.Parallel()
	sim := simulator.New(nil)
	for name, err := range map[string]error{
		"reject":     sim.RejectConnection("pe", ""),
		"disconnect": sim.DisconnectConnection("pe"),
		"hold":       sim.HoldService("1"),
		"fail":       sim.FailNextAcceptance("1", ""),
	} {
		if err == nil || !strings.Contains(err.Error(), "does not exist") {
			t.Errorf("%s: %v, want an error that says what does not exist", name, err)
		}
	}
}

// armOptions returns options that connect an unmodified Azure client to the simulator.
func armOptions(sim *simulator.Simulator) *arm.ClientOptions {
	return &arm.ClientOptions{Transport: sim}
}

func endpointsClient(t testing.TB, sim *simulator.Simulator) *armnetwork.PrivateEndpointsClient {
	t.Helper()
	return endpointsClientWith(t, sim, armOptions(sim))
}

func endpointsClientWith(t testing.TB, sim *simulator.Simulator, options *arm.ClientOptions) *armnetwork.PrivateEndpointsClient {
	t.Helper()
	client, err := armnetwork.NewPrivateEndpointsClient(sim.Account().SubscriptionID, sim.Credential(), options)
	if err != nil {
		t.Fatal(err)
	}
	return client
}

// manualEndpoint returns the body that a user sends to create an endpoint to TiDB
// Cloud.
func manualEndpoint(subnetID, serviceID string) armnetwork.PrivateEndpoint {
	return armnetwork.PrivateEndpoint{
		Location: new("eastus2"),
		Properties: &armnetwork.PrivateEndpointProperties{
			Subnet: &armnetwork.Subnet{ID: &subnetID},
			ManualPrivateLinkServiceConnections: []*armnetwork.PrivateLinkServiceConnection{{
				Name: new("tidb"),
				Properties: &armnetwork.PrivateLinkServiceConnectionProperties{
					PrivateLinkServiceID: &serviceID,
					RequestMessage:       new("please"),
				},
			}},
		},
	}
}

func TestPrivateEndpointLifecycle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := context.Background()
		sim := simulator.ForTest(t, nil)
		cluster := sim.AddCluster(simulator.Cluster{})
		subnet := sim.AddVirtualNetwork(simulator.VirtualNetwork{})
		client := endpointsClient(t, sim)
		began := time.Now()

		poller, err := client.BeginCreateOrUpdate(ctx, "network", "pe", manualEndpoint(subnet, cluster.ServiceID), nil)
		if err != nil {
			t.Fatal(err)
		}
		created, err := poller.PollUntilDone(ctx, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got, want := time.Since(began), simulator.DefaultDurations().PrivateEndpoint; got != want {
			t.Errorf("creation took %v of simulated time, want %v", got, want)
		}
		p := created.Properties
		if got := *p.ProvisioningState; got != armnetwork.ProvisioningStateSucceeded {
			t.Errorf("provisioning state %s", got)
		}
		if got := *p.ManualPrivateLinkServiceConnections[0].Properties.PrivateLinkServiceConnectionState.Status; got != "Pending" {
			t.Errorf("connection %s, want Pending", got)
		}

		nics, err := armnetwork.NewInterfacesClient(sim.Account().SubscriptionID, sim.Credential(), armOptions(sim))
		if err != nil {
			t.Fatal(err)
		}
		id, err := arm.ParseResourceID(*p.NetworkInterfaces[0].ID)
		if err != nil {
			t.Fatal(err)
		}
		nic, err := nics.Get(ctx, id.ResourceGroupName, id.Name, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := *nic.Properties.IPConfigurations[0].Properties.PrivateIPAddress; got != "10.0.0.4" {
			t.Errorf("address %s, want the lowest that is free, 10.0.0.4", got)
		}

		deletion, err := client.BeginDelete(ctx, "network", "pe", nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := deletion.PollUntilDone(ctx, nil); err != nil {
			t.Fatal(err)
		}
		_, err = client.Get(ctx, "network", "pe", nil)
		var failure *azcore.ResponseError
		if !errors.As(err, &failure) || failure.StatusCode != 404 || failure.ErrorCode != "ResourceNotFound" {
			t.Errorf("Get after delete: %v, want 404 ResourceNotFound", err)
		}
		if _, err := nics.Get(ctx, id.ResourceGroupName, id.Name, nil); !errors.As(err, &failure) || failure.StatusCode != 404 {
			t.Errorf("the endpoint's NIC outlives it: %v", err)
		}
	})
}

// armOptionsWithoutRetries returns armOptions for tests that need the first reply.
func armOptionsWithoutRetries(sim *simulator.Simulator) *arm.ClientOptions {
	options := armOptions(sim)
	options.Retry.MaxRetries = -1
	return options
}

// accept registers an endpoint with TiDB Cloud and does not wait.
func accept(t testing.TB, sim *simulator.Simulator, cluster simulator.ClusterIDs, endpointID string) {
	t.Helper()
	register(t, sim, cluster, endpointID, "")
}

// register registers an endpoint with its address, as the console's Accept does. A
// public name then exists for the endpoint.
func register(t testing.TB, sim *simulator.Simulator, cluster simulator.ClusterIDs, endpointID, address string) {
	t.Helper()
	client := tidbClient(t, sim)
	_, err := client.CreatePrivateEndpointConnection(t.Context(), cluster.ClusterID, cluster.NodeGroupID,
		tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: endpointID, PrivateIPAddress: address}, nil)
	if err != nil {
		t.Fatal(err)
	}
}

func tidbClient(t testing.TB, sim *simulator.Simulator) *tidbcloud.Client {
	t.Helper()
	key := sim.Account().APIKey
	credential, err := tidbcloud.NewCredential(key.Public, string(key.Private))
	if err != nil {
		t.Fatal(err)
	}
	client, err := tidbcloud.NewClient(credential, &tidbcloud.ClientOptions{Transport: sim})
	if err != nil {
		t.Fatal(err)
	}
	return client
}

// The pages of the list of all resources are complete, whatever their size. A filter
// may leave a page empty that has a next one.
func TestResourcePages(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	const many = 1001 // one more than a page looks at
	for i := range many {
		w.Must("PUT", fmt.Sprintf("%s/applicationSecurityGroups/a%04d", w.Net, i), `{"location":"eastus2"}`)
	}
	list := "/subscriptions/" + w.Sim.Account().SubscriptionID + "/resources?api-version=2022-09-01"
	pages := func(path string) (pages [][]string) {
		for path != "" {
			status, body, _ := w.ARM("GET", path, "")
			if status != 200 || len(pages) > many+2 {
				t.Fatalf("GET %s after %d pages: %d %v", path, len(pages), status, body)
			}
			page := []string{}
			for _, value := range body["value"].([]any) {
				page = append(page, value.(map[string]any)["name"].(string))
			}
			pages = append(pages, page)
			next, _ := body["nextLink"].(string)
			path = strings.TrimPrefix(next, "https://management.azure.com")
		}
		return pages
	}
	for _, top := range []int{1000, 400, 7} {
		seen := map[string]bool{}
		all := pages(fmt.Sprintf("%s&$top=%d", list, top))
		for i, page := range all {
			if len(page) > top || len(page) < top && i < len(all)-1 {
				t.Errorf("$top=%d: page %d of %d has %d", top, i, len(all), len(page))
			}
			for _, name := range page {
				if seen[name] {
					t.Errorf("$top=%d: %s is shown twice", top, name)
				}
				seen[name] = true
			}
		}
		if len(seen) != many+1 { // and the network
			t.Errorf("$top=%d: %d resources, want %d", top, len(seen), many+1)
		}
	}
	filtered := pages(list + "&$filter=" + url.QueryEscape("resourceType eq 'Microsoft.Network/virtualNetworks'"))
	if len(filtered) != 2 || len(filtered[0]) != 0 || len(filtered[1]) != 1 {
		t.Errorf("filtered pages %v, want an empty one and one with the network", filtered)
	}
}

// TestRefusedLeavesNothing sends a request that is refused after part of it was carried
// out. The saved world must be the same as before, and the next resource must get the
// IDs that it would have had.
func TestRefusedLeavesNothing(t *testing.T) {
	t.Parallel()
	const (
		good = `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16"]},"subnets":[{"name":"a","properties":{"addressPrefix":"10.0.0.0/24"}}]}}`
		bad  = `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16"]},"subnets":[{"name":"a","properties":{"addressPrefix":"10.0.0.0/24"}},{"name":"b","properties":{}}]}}`
	)
	run := func(refused bool) (created, saved string) {
		sim := simulator.New(&simulator.Options{Clock: simulator.Manual(), Seed: 5, Record: true})
		sim.AddResourceGroup("network", "eastus2")
		call := func(body string) (int, string) {
			r, err := http.NewRequest("PUT", fmt.Sprintf("https://management.azure.com/subscriptions/%s/resourceGroups/network/providers/Microsoft.Network/virtualNetworks/v?api-version=2025-09-01", sim.Account().SubscriptionID), strings.NewReader(body))
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set("Authorization", "Bearer "+simtest.Bearer(t, sim))
			return send(t, sim, r)
		}
		if refused {
			if status, body := call(bad); status != 400 {
				t.Fatalf("the bad request is answered with %d %s", status, body)
			}
		}
		status, body := call(good)
		if status != 201 {
			t.Fatalf("the good request is answered with %d %s", status, body)
		}
		var text bytes.Buffer
		if err := sim.Save(&text); err != nil {
			t.Fatal(err)
		}
		return body, text.String()
	}
	var created, saved, createdAfter, savedAfter string
	// A bubble's clock always starts at the same time.
	synctest.Test(t, func(*testing.T) { created, saved = run(false) })
	synctest.Test(t, func(*testing.T) { createdAfter, savedAfter = run(true) })
	if created != createdAfter {
		t.Errorf("after a refused request the network is another one:\n%s\n%s", created, createdAfter)
	}
	if saved != savedAfter {
		t.Errorf("a refused request is saved:\n%s\n%s", saved, savedAfter)
	}
}

func TestViewerCannotChangeNodeGroups(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	viewer := w.Sim.AddAPIKey(simulator.RoleProjectViewer)
	groups := "clusters/" + w.Cluster.ClusterID + "/tidbNodeGroups"
	for method, path := range map[string]string{"POST": groups, "PATCH": groups + "/" + w.Cluster.NodeGroupID} {
		if status, body := w.TiDBAs(viewer, method, path, `{"nodeCount":3}`); status != 403 {
			t.Errorf("%s: got %d %v, want 403", method, status, body)
		}
	}
}

func TestClusterCreatedThroughTheAPIGetsItsService(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	status, body := w.TiDBAs(w.Sim.Account().APIKey, "POST", "clusters", `{"displayName":"orders","regionId":"azure-eastus2",
		"tidbNodeSetting":{"tidbNodeGroups":[{"nodeCount":1}]},"tikvNodeSetting":{"nodeCount":3,"nodeSpecKey":"8C32G","storageSizeGi":200}}`)
	if status != 200 {
		t.Fatalf("got %d %v, want 200", status, body)
	}
	w.Sim.Advance(time.Hour)
	if got := w.Sim.Snapshot().Clusters[1].NodeGroups[0].ServiceState; got != "ACTIVE" {
		t.Errorf("the service is %s, want ACTIVE", got)
	}
}

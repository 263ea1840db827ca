package privatelink_test

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/crowd"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func ExampleListPrivateEndpointsOptions() {
	sim := simulator.New(nil)
	sim.AddCluster(simulator.Cluster{})
	if _, err := sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: sim.AddVirtualNetwork(simulator.VirtualNetwork{})}); err != nil {
		log.Fatal(err)
	}
	var options privatelink.ClientOptions
	options.Transport = sim
	client, err := privatelink.NewClient(sim.Credential(), &options)
	if err != nil {
		log.Fatal(err)
	}

	pager := client.NewListPrivateEndpointsPager(sim.Account().SubscriptionID, &privatelink.ListPrivateEndpointsOptions{IncludePrivateIPAddresses: true})
	for pager.More() {
		page, err := pager.NextPage(context.Background())
		if err != nil {
			log.Fatal(err)
		}
		for _, e := range page.PrivateEndpoints {
			fmt.Println(e.ID.Name, e.PrivateIPAddress)
		}
	}
	// Output: orders 10.0.0.4
}

// pagesByName serves each body once, by the last segment of the request's path.
type pagesByName map[string]string

func (p pagesByName) Do(req *http.Request) (*http.Response, error) {
	name := path.Base(req.URL.Path)
	defer delete(p, name)
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(p[name]))}, nil
}

func TestAddressesAreMatchedAcrossPages(t *testing.T) {
	t.Parallel()
	endpoint := func(nic string) string { return `{"properties":{"networkInterfaces":[{"id":"` + nic + `"}]}}` }
	nic := func(id, address string) string {
		return `{"id":"` + id + `","properties":{"ipConfigurations":[{"properties":{"privateIPAddress":"` + address + `"}}]}}`
	}
	var options privatelink.ClientOptions
	options.Transport = pagesByName{
		"privateEndpoints":  `{"value":[` + endpoint("/b") + `],"nextLink":"https://management.azure.com/moreEndpoints"}`,
		"moreEndpoints":     `{"value":[` + endpoint("/A") + "," + endpoint("/unlisted") + `]}`,
		"networkInterfaces": `{"value":[null,` + nic("/a", "10.0.0.4") + `],"nextLink":"https://management.azure.com/moreInterfaces"}`,
		"moreInterfaces":    `{"value":[` + nic("/B", "10.0.0.5") + `]}`,
	}
	sim := simulator.ForTest(t, nil)
	client, err := privatelink.NewClient(sim.Credential(), &options)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for pager := client.NewListPrivateEndpointsPager(sim.Account().SubscriptionID, &privatelink.ListPrivateEndpointsOptions{IncludePrivateIPAddresses: true}); pager.More(); {
		page, err := pager.NextPage(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range page.PrivateEndpoints {
			got = append(got, e.PrivateIPAddress)
		}
	}
	if want := []string{"10.0.0.5", "10.0.0.4", ""}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPagerReadsAddressesByIDInACrowdedSubscription(t *testing.T) {
	t.Parallel()
	sim := simulator.ForTest(t, nil)
	sim.AddCluster(simulator.Cluster{})
	if _, err := sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: sim.AddVirtualNetwork(simulator.VirtualNetwork{})}); err != nil {
		t.Fatal(err)
	}
	transport := &crowd.Transport{Inner: sim, Type: "networkInterfaces", Group: "machines", Size: 30000}
	var options privatelink.ClientOptions
	options.Transport = transport
	client, err := privatelink.NewClient(sim.Credential(), &options)
	if err != nil {
		t.Fatal(err)
	}
	found, err := walk(t, client.NewListPrivateEndpointsPager(sim.Account().SubscriptionID, &privatelink.ListPrivateEndpointsOptions{IncludePrivateIPAddresses: true}))
	if err != nil || len(found) != 1 || found[0].PrivateIPAddress != "10.0.0.4" || transport.Requests.Load() != 3 {
		t.Errorf("got %+v and %v in %d requests, want the address 10.0.0.4 in 3", found, err, transport.Requests.Load())
	}
}

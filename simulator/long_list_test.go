package simulator_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/alloctest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/race"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The test measures allocations, so it cannot run in parallel.
func TestEveryPageOfALongListCostsTheSame(t *testing.T) {
	endpoints := 20_000
	if testing.Short() || race.Enabled {
		endpoints = 3_000
	}
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual(), JournalLimit: -1})
	sim.AddCluster(simulator.Cluster{})
	subnet, azure := sim.AddVirtualNetwork(simulator.VirtualNetwork{}), newCaller(t, sim)
	added := 0

	// allocationsPerPage adds endpoints until there are n, and lists them. Counting allocations
	// ignores the buffers that a garbage collection takes from their pools.
	allocationsPerPage := func(n int) float64 {
		for ; added < n; added++ {
			_, err := sim.AddEndpoint(simulator.Endpoint{Name: fmt.Sprintf("e%05d", added), SubnetID: subnet})
			succeed(t, err)
		}
		path := "/subscriptions/" + sim.Account().SubscriptionID + "/providers/Microsoft.Network/privateEndpoints?api-version=2025-09-01"
		var listed, pages int
		var allocations uint64
		for ; path != ""; pages++ {
			var body string
			allocations += alloctest.Objects(func() { _, body = azure.call(http.MethodGet, path, "") })
			var page struct {
				Value    []struct{ Name string }
				NextLink string
			}
			succeed(t, json.Unmarshal([]byte(body), &page))
			for _, entry := range page.Value {
				if want := fmt.Sprintf("e%05d", listed); entry.Name != want {
					t.Fatalf("page %d has %s in place of %s", pages+1, entry.Name, want)
				}
				listed++
			}
			path = strings.TrimPrefix(page.NextLink, "https://management.azure.com")
		}
		if listed != n || pages != n/1000 {
			t.Fatalf("got %d endpoints on %d pages, want %d on %d", listed, pages, n, n/1000)
		}
		return float64(allocations) / float64(pages)
	}
	short, long := allocationsPerPage(1000), allocationsPerPage(endpoints)
	if long > 1.1*short {
		t.Errorf("a page of %d endpoints makes %.0f allocations, and the page of 1,000 makes %.0f", endpoints, long, short)
	}

	// Sorting takes few allocations, but large ones. A page with one entry shows them.
	path := "/subscriptions/" + sim.Account().SubscriptionID + "/resources?api-version=2021-04-01&$top=1"
	if bytes := alloctest.Bytes(func() { azure.call(http.MethodGet, path, "") }); bytes > 100_000 {
		t.Errorf("a page with one entry allocates %d bytes, as if it sorted the list again", bytes)
	}
}

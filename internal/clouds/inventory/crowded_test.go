package inventory_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/crowd"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// crowded returns endpoints whose first resource group also has 30,000 unrelated resources of a type.
func crowded(t *testing.T, typ string, groups, each int) (*privatelink.Client, *crowd.Transport, []privatelink.PrivateEndpointID) {
	t.Helper()
	sim := simulator.ForTest(t, nil)
	ids := addEndpoints(t, sim, groups, each)
	transport := &crowd.Transport{Inner: sim, Type: typ, Group: ids[0].ResourceGroupName, Size: 30000}
	var options privatelink.ClientOptions
	options.Transport = transport
	azure, err := privatelink.NewClient(sim.Credential(), &options)
	check(t, err)
	return azure, transport, ids
}

func TestReadInACrowdedSubscription(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		typ          string
		groups, each int
		requests     int64
	}{
		{"networkInterfaces", 20, 1, 2 + 20},
		{"networkInterfaces", 1, 20, 2 + 20},
		{"privateEndpoints", 20, 1, 1 + 20*2},
		{"privateEndpoints", 1, 20, 1 + 20*2},
	} {
		azure, transport, ids := crowded(t, test.typ, test.groups, test.each)
		for i, r := range inventory.Read(t.Context(), azure, ids, inventory.WithAddresses) {
			if want := fmt.Sprint("10.0.0.", 4+i%test.each); r.Err != nil || r.PrivateIPAddress != want {
				t.Errorf("%+v: endpoint %d has %q and %v, want %s", test, i, r.PrivateIPAddress, r.Err, want)
			}
		}
		if got := transport.Requests.Load(); got != test.requests {
			t.Errorf("%+v: sent %d requests", test, got)
		}
	}
}

func TestListForAbandonsACrowdedList(t *testing.T) {
	t.Parallel()
	azure, transport, ids := crowded(t, "privateEndpoints", 1, 20)
	_, err := inventory.ListFor(t.Context(), azure, inventory.ScopeOf(ids[0]), len(ids))
	if got := transport.Requests.Load(); !errors.Is(err, inventory.ErrCrowded) || got != 1 {
		t.Errorf("got %v after %d requests, want ErrCrowded after 1", err, got)
	}
}

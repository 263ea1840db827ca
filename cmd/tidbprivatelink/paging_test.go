package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// fillFirstPage adds other teams' endpoints until the next registration starts the second page of a list.
func (f *fixture) fillFirstPage() {
	f.t.Helper()
	time.Sleep(time.Hour)
	for i := len(f.sim.Snapshot().Connections); i < pageSize; i++ {
		_, err := f.sim.AddEndpoint(simulator.Endpoint{Name: fmt.Sprint("other-", i), SubnetID: f.s.defaults.subnet})
		f.check(err)
	}
}

// shiftPages deletes another team's registration, which disappears while TiDB Cloud is slow to return
// the first page of the next list. The first entry of the second page then moves to the first page.
func (f *fixture) shiftPages() {
	f.t.Helper()
	time.Sleep(time.Hour)
	spec, err := names{}.newSpec(f.s.defaults, wish{}, connectedName)
	f.check(err)
	plan, err := f.s.client.Plan(f.t.Context(), spec, nil)
	f.check(err)
	c := plan.Endpoint.Connection
	_, err = f.s.tidb.BeginDeletePrivateEndpointConnection(f.t.Context(), c.NodeGroup.Cluster, c.NodeGroup.ID, c.ID, nil)
	f.check(err)
	gone, _ := f.sim.NextChange()
	time.Sleep(gone.Sub(f.sim.Now()) - 2*time.Second)
	f.check(f.sim.InjectFault(simulator.Fault{Method: http.MethodGet, Path: "privateEndpointConnections", Kind: simulator.FaultKindDelayReply, Delay: 5 * time.Second}))
}

// subnetInNewSubscription returns a subnet outside the default subscription.
func (f *fixture) subnetInNewSubscription() string {
	return f.sim.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: f.sim.AddSubscription(simulator.AzureRoleOwner)})
}

// The file no longer lists the fleet's only endpoint in a second subscription. Another team's registration
// disappears between two pages of TiDB Cloud's list. --delete must delete the endpoint, fail or warn.
func TestFleetDeleteFindsAnEndpointAlthoughThePagesShift(t *testing.T) {
	for _, shift := range []bool{false, true} {
		t.Run(fmt.Sprint("shift=", shift), func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.applyFleet(shop("a"))
				f.fillFirstPage()
				f.applyFleet(shop("a", "b\n  subnet: "+f.subnetInNewSubscription()))
				if shift {
					f.shiftPages()
				}
				file, err := parseFleet(strings.NewReader(shop("a")))
				f.check(err)
				r, err := (&app{}).newFleetRun(t.Context(), f.s, file, fleetOptions{delete: true, yes: true})
				f.check(err)
				d, err := r.apply(t.Context())
				if f.check(err); len(d.warnings) == 0 && len(f.inAzure("b")) > 0 {
					t.Errorf("--delete succeeded without a warning, but b remains: %q", d.rows)
				}
			})
		})
	}
}

// Two subscriptions have an endpoint with the same name, and an unrelated registration disappears between
// two pages of TiDB Cloud's list. The name is still ambiguous, so disconnect must delete neither endpoint.
func TestDisconnectByNameStaysAmbiguousAlthoughThePagesShift(t *testing.T) {
	for _, shift := range []bool{false, true} {
		t.Run(fmt.Sprint("shift=", shift), func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.connect(names{}, "orders")
				f.fillFirstPage()
				_, err := f.sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: f.subnetInNewSubscription()})
				f.check(err)
				if shift {
					f.shiftPages()
				}
				f.s.defaults.resourceGroup, f.s.defaults.subnet = "", ""
				warnings, err := f.disconnect(names{}, "orders")
				if f.refusal(err); len(f.inAzure("orders")) != 2 {
					t.Errorf("got error %v and warnings %q, and only %q remains", err, warnings, f.inAzure("orders"))
				}
			})
		})
	}
}

package main

import (
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A fleet owns an endpoint in the default subscription, and its registration was deleted in the console.
// The profile's subnet is in another subscription. The command must delete the endpoint.
func TestDeleteSearchesTheDefaultSubscriptionDespiteTheProfileSubnet(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyUnregistered("orders")
		f.s.defaults.subnet = f.subnetInNewSubscription()
		file, err := parseFleet(strings.NewReader("name: shop\nendpoints: []"))
		f.check(err)
		r, err := (&app{}).newFleetRun(t.Context(), f.s, file, fleetOptions{delete: true, yes: true, changed: func(string) bool { return false }})
		f.check(err)
		d, err := r.apply(t.Context())
		if f.check(err); len(f.inAzure("orders")) > 0 {
			t.Errorf("%s remains in the default subscription, and the command says: %s", f.inAzure("orders"), d.next)
		}
	})
}

// applyUnregistered gives the fleet an endpoint in a subscription in which TiDB Cloud lists nothing.
func (f *fixture) applyUnregistered(name string) {
	f.t.Helper()
	f.applyFleet(shop(name))
	spec, err := names{}.newSpec(f.s.defaults, wish{}, name)
	f.check(err)
	f.unregister(spec)
	for _, other := range []string{connectedName, forgottenName} {
		_, err := f.disconnect(names{}, other)
		f.check(err)
	}
}

func TestPruningSearchesTheDefaultsDespiteTheSubnetInTheFile(t *testing.T) {
	for name, only := range map[string]func(defaults) defaults{
		"default subscription": func(d defaults) defaults { return defaults{cluster: d.cluster, subscription: d.subscription} },
		"profile subnet":       func(d defaults) defaults { return defaults{cluster: d.cluster, subnet: d.subnet} },
	} {
		t.Run(name, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.applyUnregistered("orders")
				f.s.defaults = only(f.s.defaults)
				f.applyFleet("defaults: {subnet: " + f.subnetInNewSubscription() + "}\n" + shop("billing"))
				if left := f.inAzure("orders"); len(left) > 0 {
					t.Errorf("%s was not pruned", left)
				}
			})
		})
	}
}

func TestUnreadableDefaultSubscriptionDoesNotStopPruning(t *testing.T) {
	for _, status := range []int{http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound, http.StatusServiceUnavailable} {
		t.Run(strconv.Itoa(status), func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.applyFleet(shop("orders", "billing"))
				subscription := f.otherDefaultSubscription()
				f.check(f.sim.InjectFault(simulator.Fault{Path: subscription + "/providers/Microsoft.Network/privateEndpoints", Kind: simulator.FaultKindRefuse, Status: status, Times: -1}))
				d, err := f.planFleet(shop("billing")).apply(t.Context())
				if f.check(err); len(f.inAzure("orders")) > 0 || !strings.Contains(strings.Join(d.warnings, "\n"), "1 subscription ("+subscription) {
					t.Errorf("got endpoints %q and warnings %q, want a deletion and a warning", f.inAzure("orders"), d.warnings)
				}
			})
		})
	}
}

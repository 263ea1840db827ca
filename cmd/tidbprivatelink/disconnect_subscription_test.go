package main

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// otherDefaultSubscription makes a new subscription the default, as AZURE_SUBSCRIPTION_ID does, and
// leaves the profile's subnet in the old subscription.
func (f *fixture) otherDefaultSubscription() string {
	f.s.defaults.subscription = f.sim.AddSubscription(simulator.AzureRoleOwner)
	f.sim.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: f.s.defaults.subscription})
	return f.s.defaults.subscription
}

// connectInDefaultSubscription connects an endpoint outside the profile's subnet.
func (f *fixture) connectInDefaultSubscription(cluster, name string) {
	f.t.Helper()
	spec, err := names{cluster: cluster, resourceGroup: worldGroup}.newSpec(f.s.defaults, wish{subnet: "vnet/default"}, name)
	f.check(err)
	_, err = f.s.client.Connect(f.t.Context(), spec, nil)
	f.check(err)
}

func TestProfileSubnetDoesNotMoveADeletionToAnotherSubscription(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		production := f.connect(names{}, "orders")
		f.otherDefaultSubscription()
		f.connectInDefaultSubscription("", "orders")
		for _, n := range []names{{}, {resourceGroup: worldGroup}} {
			_, err := f.disconnect(n, "orders")
			if exitOf(err) != exitUsage || !strings.Contains(err.Error(), production) || len(f.inAzure("orders")) != 2 {
				t.Fatalf("%+v: got %v and endpoints %q, want an error about the ambiguous name", n, err, f.inAzure("orders"))
			}
		}
		_, err := f.disconnect(names{}, production)
		if f.check(err); slices.Contains(f.inAzure("orders"), production) {
			t.Error("the resource ID did not select the endpoint")
		}
	})
}

func TestDisconnectFollowsTheProfileSubnetIfTheNameIsUnambiguous(t *testing.T) {
	for name, c := range map[string]struct{ status, warnings int }{
		"listed": {}, "denied": {http.StatusForbidden, 1}, "other tenant": {http.StatusUnauthorized, 1}, "unavailable": {http.StatusServiceUnavailable, 0},
	} {
		t.Run(name, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				subscription := f.otherDefaultSubscription()
				id := f.connect(names{}, "orders")
				f.connectInDefaultSubscription(f.sim.AddCluster(simulator.Cluster{}).ClusterID, "orders")
				if c.status != 0 {
					f.check(f.sim.InjectFault(simulator.Fault{Path: subscription + "/providers/Microsoft.Network/privateEndpoints", Kind: simulator.FaultKindRefuse, Status: c.status, Times: -1}))
				}
				var warnings []string
				f.s.warn = func(text string) { warnings = append(warnings, text) }
				_, err := f.disconnect(names{}, "orders")
				transient := c.status == http.StatusServiceUnavailable
				if !transient || !errors.Is(err, endpoint.ErrTemporary) {
					f.check(err)
				}
				if slices.Contains(f.inAzure("orders"), id) != transient || len(warnings) != c.warnings {
					t.Errorf("got %v, warnings %q and endpoints %q", err, warnings, f.inAzure("orders"))
				}
			})
		})
	}
}

func TestProfileSubnetDoesNotPruneTheEndpointOfTheDefaultSubscription(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.otherDefaultSubscription()
		f.applyFleet(shop("orders\n  subnet: vnet/default\n  resourceGroup: " + worldGroup))
		file, err := parseFleet(strings.NewReader(shop("orders")))
		f.check(err)
		if _, err := (&app{}).newFleetRun(t.Context(), f.s, file, fleetOptions{prune: true, yes: true}); exitOf(err) != exitUsage {
			t.Errorf("got %v, want a usage error", err)
		}
	})
}

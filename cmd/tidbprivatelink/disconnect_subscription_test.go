package main

import (
	"context"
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

// The profile's subnet is outside the default subscription. The only endpoint with the name is in the
// default subscription, and it has lost its registration. The manual says that disconnect searches that
// subscription too, so the command must fail or warn.
func TestDisconnectReportsAnUnregisteredEndpointInTheDefaultSubscription(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.otherDefaultSubscription()
		f.connectInDefaultSubscription("", "orders")
		spec, err := names{resourceGroup: worldGroup}.newSpec(f.s.defaults, wish{subnet: "vnet/default"}, "orders")
		f.check(err)
		f.unregister(spec)

		var printed []string
		f.s.warn = func(text string) { printed = append(printed, text) }
		warnings, err := f.disconnect(names{}, "orders")
		if f.refusal(err); err == nil && len(warnings)+len(printed) == 0 && len(f.inAzure("orders")) > 0 {
			t.Errorf("disconnect succeeded without a warning, but %q remains", f.inAzure("orders"))
		}
	})
}

// Without a default subscription, a name refers to the subnet's resource group, not the profile's.
func TestIgnoredProfileResourceGroupIsReported(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.sim.AddResourceGroup("mine", "eastus2")
		theirs, only := f.connect(names{}, "orders"), f.connect(names{}, "billing")
		mine := f.connect(names{resourceGroup: "mine"}, "orders")
		f.s.defaults.subscription, f.s.defaults.resourceGroup = "", "mine"
		var printed []string
		f.s.warn = func(text string) { printed = append(printed, text) }
		wantWarnings := func(command string, want int) {
			t.Helper()
			if len(printed) != want || want > 0 && !strings.Contains(printed[0], "--resource-group") {
				t.Errorf("%s: got warnings %q, want %d", command, printed, want)
			}
			printed, f.s.warnedOfGroup = nil, false
		}

		for command, find := range map[string]func(names, context.Context, *session, wish, string) (endpoint.Spec, error){"connect": names.findOrNew, "status": names.find} {
			for range 2 {
				spec, err := find(names{}, t.Context(), f.s, wish{}, "orders")
				if f.check(err); spec.EndpointID.String() != theirs {
					t.Errorf("%s: got %s, want %s", command, spec.EndpointID, theirs)
				}
			}
			wantWarnings(command, 1)
		}
		printed = f.planFleet(shop("orders")).warnings
		wantWarnings("fleet", 1)

		_, err := f.disconnect(names{}, "orders")
		if exitOf(err) != exitUsage || !strings.Contains(err.Error(), mine) || len(f.inAzure("orders")) != 2 {
			t.Errorf("got %v and endpoints %q, want an error about the ambiguous name", err, f.inAzure("orders"))
		}
		wantWarnings("ambiguous disconnect", 1)
		_, err = f.disconnect(names{}, "billing")
		if f.check(err); len(f.inAzure("billing")) > 0 {
			t.Errorf("%s was not deleted", only)
		}
		wantWarnings("disconnect", 1)
		_, err = f.disconnect(names{resourceGroup: worldGroup}, "orders")
		if f.check(err); !slices.Equal(f.inAzure("orders"), []string{mine}) {
			t.Errorf("got endpoints %q, want %s", f.inAzure("orders"), mine)
		}
		wantWarnings("disconnect --resource-group", 0)
	})
}

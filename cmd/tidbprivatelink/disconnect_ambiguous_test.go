package main

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Another team has a working endpoint named orders at the default node group. The user's endpoint with
// that name is at a second node group, but TiDB Cloud does not list it. The name is ambiguous, so
// disconnect must keep the other team's endpoint.
func TestDisconnectByNameKeepsTheNamesakeOfAnUnregisteredEndpointAtAnotherNodeGroup(t *testing.T) {
	for _, at := range []string{"default node group", "second node group"} {
		t.Run(at, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				theirs := f.connect(names{}, "orders")
				f.sim.AddResourceGroup("mine", "eastus2")
				mine := names{resourceGroup: "mine"}
				if at == "second node group" {
					mine.nodeGroup = f.secondNodeGroup()
				}
				f.connect(mine, "orders")
				spec, err := mine.newSpec(f.s.defaults, wish{}, "orders")
				f.check(err)
				f.unregister(spec)

				user := f.another()
				user.s.defaults = defaults{cluster: f.s.defaults.cluster, subscription: f.s.defaults.subscription}
				var printed []string
				user.s.warn = func(text string) { printed = append(printed, text) }
				warnings, err := user.disconnect(names{}, "orders")
				f.refusal(err)
				if left := f.inAzure("orders"); !slices.Contains(left, theirs) {
					t.Errorf("the command deleted the working endpoint and left %q; error: %v, warnings: %q", left, err, append(printed, warnings...))
				}
			})
		})
	}
}

// The profile sets a resource group, but no subscription or subnet. The only endpoint named orders that
// TiDB Cloud lists is another team's rejected endpoint in another group. connect must not replace it.
func TestConnectByNameStaysInTheProfilesResourceGroup(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.sim.AddResourceGroup("mine", "eastus2")
		theirs := f.connect(names{}, "orders")
		f.check(f.sim.RejectConnection(theirs, "on hold"))
		time.Sleep(time.Hour)
		before, err := f.s.azure.GetPrivateEndpoint(t.Context(), f.onlyID("orders"), nil)
		f.check(err)

		user := f.another()
		user.s.defaults = defaults{cluster: f.s.defaults.cluster, resourceGroup: "mine"}
		var warnings []string
		user.s.warn = func(text string) { warnings = append(warnings, text) }
		spec, err := names{}.findOrNew(t.Context(), user.s, wish{maxReplacements: 1}, "orders")
		if err == nil {
			_, err = user.s.connectInFleet(t.Context(), spec)
		}
		f.refusal(err)
		after, err := f.s.azure.GetPrivateEndpoint(t.Context(), before.ID, nil)
		if f.check(err); after.NetworkInterfaceID != before.NetworkInterfaceID {
			t.Errorf("the command replaced %s, which is outside the profile's resource group; warnings: %q", theirs, warnings)
		}
	})
}

// The user's endpoint has lost its registration, and another team has a rejected endpoint with the same
// name at the same node group. Both are in the default subscription. The name is ambiguous, as it is for
// disconnect, so connect must not replace the other team's endpoint.
func TestConnectByNameKeepsTheNamesakeOfAnUnregisteredEndpoint(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		theirs := f.connect(names{}, "orders")
		f.check(f.sim.RejectConnection(theirs, "on hold"))
		before, err := f.s.azure.GetPrivateEndpoint(t.Context(), f.onlyID("orders"), nil)
		f.check(err)
		f.sim.AddResourceGroup("mine", "eastus2")
		mine := names{resourceGroup: "mine"}
		f.connect(mine, "orders")
		spec, err := mine.newSpec(f.s.defaults, wish{}, "orders")
		f.check(err)
		f.unregister(spec)

		user := f.another()
		user.s.defaults = defaults{cluster: f.s.defaults.cluster, subscription: f.s.defaults.subscription}
		var warnings []string
		user.s.warn = func(text string) { warnings = append(warnings, text) }
		if spec, err = (names{}).findOrNew(t.Context(), user.s, wish{maxReplacements: 1}, "orders"); err == nil {
			_, err = user.s.connectInFleet(t.Context(), spec)
		}
		f.refusal(err)
		after, err := f.s.azure.GetPrivateEndpoint(t.Context(), before.ID, nil)
		if f.check(err); after.NetworkInterfaceID != before.NetworkInterfaceID {
			t.Errorf("the ambiguous name replaced %s; warnings: %q", theirs, warnings)
		}
	})
}

// A cluster has endpoints named "orders" in two subscriptions, so the name is ambiguous. TiDB Cloud briefly
// reports the cluster as not found while disconnect searches for the name. Both endpoints must be kept.
func TestDisconnectByNameKeepsAnAmbiguousEndpointIfTheClusterIsBrieflyNotFound(t *testing.T) {
	for _, outage := range []time.Duration{0, time.Second, 10 * time.Second, time.Minute} {
		t.Run(outage.String(), func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.connect(names{}, "orders")
				mine := f.another()
				mine.s.defaults.subnet = f.subnetInNewSubscription()
				mine.connect(names{}, "orders")
				time.Sleep(time.Hour)

				cli := f.another()
				cli.s.defaults = defaults{cluster: f.s.defaults.cluster, subscription: f.s.defaults.subscription}
				var printed []string
				cli.s.warn = func(text string) { printed = append(printed, text) }
				if outage > 0 {
					f.check(f.sim.InjectFault(simulator.Fault{
						Cloud: "tidbcloud", Method: http.MethodGet, Path: "clusters/" + f.s.defaults.cluster + "/**",
						Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "49900004", For: outage,
					}))
				}
				warnings, err := cli.disconnect(names{}, "orders")
				f.refusal(err)
				if left := f.inAzure("orders"); len(left) != 2 {
					t.Errorf("disconnect returned %v with the warnings %q, and left only %q", err, append(printed, warnings...), left)
				}
			})
		})
	}
}

// The user's node group was deleted, which disconnected their endpoint. Another team has a working endpoint
// with the same name in the same subscription. disconnect must keep it, even without a default subscription.
func TestDisconnectByNameWithoutASubscriptionKeepsAWorkingNamesake(t *testing.T) {
	for _, subscription := range []string{"set", "not set"} {
		t.Run(subscription, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				theirs, group := f.connect(names{}, "orders"), f.secondNodeGroup()
				f.sim.AddResourceGroup("mine", "eastus2")
				f.connect(names{resourceGroup: "mine", nodeGroup: group}, "orders")
				f.deleteNodeGroup(group)
				time.Sleep(time.Hour)

				user := f.another()
				if user.s.defaults = (defaults{cluster: f.s.defaults.cluster}); subscription == "set" {
					user.s.defaults.subscription = f.s.defaults.subscription
				}
				var printed []string
				user.s.warn = func(text string) { printed = append(printed, text) }
				warnings, err := user.disconnect(names{}, "orders")
				if f.refusal(err); !slices.Contains(f.inAzure("orders"), theirs) {
					t.Errorf("the command deleted the other team's working endpoint; warnings: %q", append(printed, warnings...))
				}
			})
		})
	}
}

// A profile's subnet limits a name to the subnet's resource group. The user has saved the ID of the virtual
// network by mistake, which "config set" accepts. That must not extend a deletion to every resource group.
func TestInvalidProfileSubnetDoesNotWidenADeletion(t *testing.T) {
	for _, subnet := range []string{"valid", "invalid"} {
		t.Run(subnet, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.sim.AddResourceGroup("billing", "eastus2")
				theirs := f.connect(names{resourceGroup: "billing"}, "orders")
				time.Sleep(time.Hour)

				user := f.another()
				user.s.defaults.resourceGroup = ""
				if subnet == "invalid" {
					user.s.defaults.subnet, _, _ = strings.Cut(user.s.defaults.subnet, "/subnets/")
				}
				var early []string
				user.s.warn = func(text string) { early = append(early, text) }
				warnings, err := user.disconnect(names{}, "orders")
				f.refusal(err)
				if len(f.inAzure("orders")) == 0 {
					t.Errorf("the command deleted %s; error: %v, warnings: %q", theirs, err, append(early, warnings...))
				}
			})
		})
	}
}

// The profile's subnet is outside the default subscription, and both subscriptions have an endpoint with
// the name. Disconnect rejects that name as ambiguous. A typo in the subnet must not turn off the check.
func TestInvalidProfileSubnetDoesNotMoveADeletionToTheDefaultSubscription(t *testing.T) {
	for name, segment := range map[string]string{"valid": "/subnets/", "mistyped": "/subnet/"} {
		t.Run(name, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				theirs, subnet := f.connect(names{}, "orders"), f.subnetInNewSubscription()
				user := f.another()
				user.s.defaults.subnet = subnet
				user.connect(names{}, "orders")
				time.Sleep(time.Hour)

				var printed []string
				user.s.warn = func(text string) { printed = append(printed, text) }
				user.s.defaults.subnet = strings.Replace(subnet, "/subnets/", segment, 1)
				warnings, err := user.disconnect(names{}, "orders")
				if f.refusal(err); !slices.Contains(f.inAzure("orders"), theirs) {
					t.Errorf("the command deleted the endpoint of the default subscription; warnings: %q", append(printed, warnings...))
				}
			})
		})
	}
}

package main

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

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

// The default subscription and the subscription of the profile's subnet both have a working endpoint named
// orders. TiDB Cloud answers one request of the comparison with 404. The command must delete neither endpoint.
func TestDisconnectKeepsAnAmbiguousEndpointAfterOneNotFoundFromTiDBCloud(t *testing.T) {
	for _, path := range []string{"privateLinkService", "privateEndpointConnections"} {
		t.Run(path, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.connect(names{}, "orders")
				f.s.defaults.subnet = f.subnetInNewSubscription()
				selected := f.connect(names{}, "orders")
				time.Sleep(time.Hour)
				defaults := f.s.defaults
				f = f.another()
				f.s.defaults = defaults
				var printed []string
				f.s.warn = func(text string) { printed = append(printed, text) }
				f.check(f.sim.InjectFault(simulator.Fault{Method: http.MethodGet, Path: path, Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "49900004"}))

				warnings, err := f.disconnect(names{}, "orders")
				if f.refusal(err); len(f.inAzure("orders")) != 2 {
					t.Errorf("%s was deleted; got error %v and warnings %q", selected, err, append(printed, warnings...))
				}
			})
		})
	}
}

// The profile's resource group and the subnet's group both have a working endpoint named orders. The role
// cannot read the profile's group, so Azure's list omits that endpoint and only TiDB Cloud can show it.
// TiDB Cloud fails one request and its retries. The command must delete nothing.
func TestDisconnectKeepsAnAmbiguousEndpointIfNeitherCloudCanShowTheOther(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.sim.AddResourceGroup("mine", "eastus2")
		theirs := f.connect(names{}, "orders")
		f.connect(names{resourceGroup: "mine"}, "orders")
		time.Sleep(time.Hour)
		const endpoints = "/providers/Microsoft.Network/privateEndpoints"
		subscription := f.s.defaults.subscription
		f.check(f.sim.InjectFault(simulator.Fault{
			Path: "resourceGroups/mine" + endpoints + "/*", Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Code: "AuthorizationFailed", Times: -1,
		}))
		f = f.through(func(req *http.Request) { // the simulator does not filter lists by role
			if prefix, ok := strings.CutSuffix(req.URL.Path, subscription+endpoints); ok {
				req.URL.Path = prefix + subscription + "/resourceGroups/" + worldGroup + endpoints
			}
		})
		f.s.defaults.subscription, f.s.defaults.resourceGroup = "", "mine"
		f.s.warn = func(string) {}
		if _, err := f.disconnect(names{}, "orders"); exitOf(err) != exitUsage {
			t.Fatalf("got %v, want an error about the ambiguous name", err)
		}
		var printed []string
		f.s.warn = func(text string) { printed = append(printed, text) }
		f.check(f.sim.InjectFault(simulator.Fault{Path: "privateLinkService", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: 4}))

		warnings, err := f.disconnect(names{}, "orders")
		if !errors.Is(err, endpoint.ErrTemporary) {
			f.refusal(err)
		}
		if !slices.Contains(f.inAzure("orders"), theirs) {
			t.Errorf("%s was deleted; got error %v and warnings %q", theirs, err, append(printed, warnings...))
		}
	})
}

// The default subscription has an unregistered endpoint named orders, and another team has a working one.
// Azure answers one list of the default subscription with 404. The command must fail or warn.
func TestDisconnectByNameDoesNotResolveAnAmbiguityAfterOneNotFoundFromAzure(t *testing.T) {
	for _, code := range []string{"NotFound", "ResourceNotFound"} {
		t.Run(code, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				theirs, err := f.sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: f.subnetInNewSubscription()})
				f.check(err)
				f.connect(names{}, "orders")
				mine, err := names{}.newSpec(f.s.defaults, wish{}, "orders")
				f.check(err)
				f.unregister(mine)
				f.s.defaults = defaults{cluster: f.s.defaults.cluster, subscription: f.s.defaults.subscription}
				if _, err := f.disconnect(names{}, "orders"); exitOf(err) != exitUsage {
					t.Fatalf("got %v, want an error about the ambiguous name", err)
				}
				var printed []string
				f.s.warn = func(text string) { printed = append(printed, text) }
				f.check(f.sim.InjectFault(simulator.Fault{
					Method: http.MethodGet, Path: f.s.defaults.subscription + "/providers/Microsoft.Network/privateEndpoints",
					Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: code,
				}))

				warnings, err := f.disconnect(names{}, "orders")
				if f.refusal(err); !slices.Contains(f.inAzure("orders"), theirs) && len(printed)+len(warnings) == 0 {
					t.Errorf("the other team's endpoint was deleted without a warning, and Azure now has %q", f.inAzure("orders"))
				}
			})
		})
	}
}

// "disconnect NAME" finds a Rejected endpoint outside the default subscription through its registration. It
// deletes the registration and times out. The command that the CLI prints for resuming must delete the
// private endpoint, fail or warn.
func TestResumedDisconnectByNameFindsTheEndpointThatItUnregistered(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		id, err := f.sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: f.subnetInNewSubscription()})
		f.check(err)
		f.check(f.sim.RejectConnection(id, "by mistake"))
		time.Sleep(time.Hour)
		environment := defaults{cluster: f.s.defaults.cluster, subscription: f.s.defaults.subscription}

		f.s.defaults = environment
		ctx, cancel := context.WithTimeout(t.Context(), 140*time.Second)
		defer cancel()
		found, err := names{}.findDeletionTwice(ctx, f.s, wish{}, "orders")
		f.check(err)
		a := &app{}
		if _, err := a.carryOutDeletion(ctx, f.s, found, "orders", false, true); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("got %v, want a timeout", err)
		}
		time.Sleep(10 * time.Minute)

		var resumed names
		flags := pflag.NewFlagSet("disconnect", pflag.ContinueOnError)
		resumed.flags(flags)
		f.check(flags.Parse(a.resumeFlags))
		f = f.another()
		f.s.defaults = environment
		warnings, err := f.disconnect(resumed, "orders")
		if f.refusal(err); err == nil && len(warnings) == 0 && len(f.inAzure("orders")) > 0 {
			t.Errorf("the resumed command succeeded without a warning, but %s remains", id)
		}
	})
}

// A failed deletion prints no resume command, so a warning must identify the endpoint that a search found.
func TestFailedDisconnectWarnsOnlyIfASearchFoundTheEndpoint(t *testing.T) {
	for way, searched := range map[string]bool{"search": true, "defaults": false} {
		t.Run(way, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.connect(names{}, "orders")
				id := f.onlyID("orders")
				if searched {
					f.s.defaults = defaults{cluster: f.s.defaults.cluster}
				}
				var warnings string
				f.s.warn = func(text string) { warnings += text }
				found, err := names{}.findDeletionTwice(t.Context(), f.s, wish{}, "orders")
				f.check(err)
				f.check(f.sim.InjectFault(simulator.Fault{Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Times: -1}))
				_, err = (&app{}).carryOutDeletion(t.Context(), f.s, found, "orders", false, true)
				flags := "add --subscription " + id.SubscriptionID + " --resource-group " + id.ResourceGroupName
				if err == nil || strings.Contains(warnings, flags) != searched {
					t.Errorf("got %v and warnings %q, want an error, and %q in a warning: %t", err, warnings, flags, searched)
				}
			})
		})
	}
}

// The default subscription has the endpoint of a deleted cluster, and the profile's subnet is in another
// subscription. The user passes only the name. The command sees the endpoint, so it must fail or warn,
// as it does without the profile's subnet.
func TestDisconnectReportsADisconnectedEndpointInTheDefaultSubscription(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.otherDefaultSubscription()
		cluster := f.sim.AddCluster(simulator.Cluster{}).ClusterID
		f.connectInDefaultSubscription(cluster, "orders")
		f.deleteCluster(cluster)
		time.Sleep(time.Hour)
		f.s.defaults.resourceGroup = ""
		warned := false
		f.s.warn = func(string) { warned = true }

		warnings, err := f.disconnect(names{}, "orders")
		if f.refusal(err); err == nil && len(warnings) == 0 && !warned && len(f.inAzure("orders")) > 0 {
			t.Errorf("disconnect succeeded without a warning, but %q remains", f.inAzure("orders"))
		}
	})
}

// A deleted cluster has left its endpoint in the default subscription, and the cluster's name now selects
// another project's cluster. That cluster has an endpoint with the same name in the resource group of the profile's
// subnet, in another subscription. The command finds both endpoints, and must keep the one that works.
func TestDisconnectWithAProfileSubnetKeepsTheEndpointOfAClustersNamesake(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		theirCluster := f.sim.AddCluster(simulator.Cluster{DisplayName: "prod", ProjectID: f.sim.AddProject("theirs")}).ClusterID
		theirs := f.connect(names{cluster: theirCluster}, "orders")
		f.otherDefaultSubscription()
		ourCluster := f.sim.AddCluster(simulator.Cluster{DisplayName: "prod"}).ClusterID
		f.connectInDefaultSubscription(ourCluster, "orders")
		f.deleteCluster(ourCluster)
		time.Sleep(time.Hour)
		f.s.defaults.resourceGroup = ""

		n := names{cluster: "prod"}
		f.check(f.s.identify(t.Context(), &n))
		_, err := f.disconnect(n, "orders")
		if f.refusal(err); !slices.Contains(f.inAzure("orders"), theirs) {
			t.Errorf("the working endpoint %s was deleted, and %q remains", theirs, f.inAzure("orders"))
		}
	})
}

// Two teams have an endpoint named orders at different node groups of one cluster. The owner of the one at
// the second node group passes only the name and the cluster. TiDB Cloud lists two endpoints with that
// name, so the command must not delete the other team's endpoint.
func TestDisconnectByNameKeepsANamesakeAtAnotherNodeGroup(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.connect(names{nodeGroup: f.secondNodeGroup()}, "orders")
		subnet := f.subnetInNewSubscription()
		theirs, err := names{}.newSpec(f.s.defaults, wish{subnet: subnet}, "orders")
		f.check(err)
		_, err = f.s.client.Connect(t.Context(), theirs, nil)
		f.check(err)
		time.Sleep(time.Hour)

		user := f.another()
		user.s.defaults = defaults{cluster: f.s.defaults.cluster, subscription: f.s.defaults.subscription}
		var printed []string
		user.s.warn = func(text string) { printed = append(printed, text) }
		warnings, err := user.disconnect(names{}, "orders")
		if f.refusal(err); !slices.Contains(f.inAzure("orders"), theirs.EndpointID.String()) {
			t.Errorf("the ambiguous name deleted %s, with the warnings %q", theirs.EndpointID, append(printed, warnings...))
		}
	})
}

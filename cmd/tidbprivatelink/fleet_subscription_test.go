package main

import (
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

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

// The creation of a fleet's only endpoint in a second subscription fails. TiDB Cloud never lists the
// endpoint, so the run must print the command that deletes it, unless Azure has created nothing.
func TestFleetWarnsOfAnEndpointThatItDidNotRegister(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]simulator.Fault{
		"failed creation":       {Method: http.MethodPut, Path: "privateEndpoints/b", Later: true},
		"denied creation":       {Method: http.MethodPut, Path: "privateEndpoints/b", Status: http.StatusForbidden, Code: "AuthorizationFailed"},
		"rejected registration": {Method: http.MethodPost, Path: "privateEndpointConnections", Status: http.StatusForbidden},
	} {
		t.Run(name, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.applyFleet(shop("a"))
				fault.Kind, fault.Times = simulator.FaultKindRefuse, -1
				f.check(f.sim.InjectFault(fault))
				d, err := f.planFleet(shop("a", "b\n  subnet: "+f.subnetInNewSubscription())).apply(t.Context())
				if err == nil {
					t.Fatal("the entry did not fail")
				}
				left := f.inAzure("b")
				if len(d.warnings) != len(left) || len(left) > 0 && !strings.Contains(d.warnings[0], "disconnect "+left[0]+" --cluster "+f.s.defaults.cluster) {
					t.Errorf("got warnings %q, want a disconnect command for each of %q", d.warnings, left)
				}
			})
		})
	}
}

// A fleet replaces its only endpoint in a second subscription because it was rejected. The run deletes
// the registration, and Azure then fails to delete the private endpoint. The user removes the entry and prunes.
// Pruning must delete the endpoint, or one of the two runs must warn about it.
func TestFleetWarnsOfAnEndpointThatAFailedReplacementUnregistered(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		file := shop("a", "b\n  maxReplacements: 1\n  subnet: "+f.subnetInNewSubscription())
		f.applyFleet(file)
		f.check(f.sim.RejectConnection(f.onlyID("b").String(), "by mistake"))
		time.Sleep(time.Hour)
		f.check(f.sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Method: http.MethodDelete, Path: "privateEndpoints/b", Status: http.StatusForbidden, Code: "RequestDisallowedByPolicy", Times: -1}))
		failed, cause := f.another().planFleet(file).apply(t.Context())
		if cause == nil {
			t.Fatal("the replacement did not fail")
		}
		f.sim.ClearFaults()
		time.Sleep(time.Hour)

		pruned, err := f.another().planFleet(shop("a")).apply(t.Context())
		if f.check(err); len(f.inAzure("b")) > 0 && len(failed.warnings)+len(pruned.warnings) == 0 {
			t.Errorf("pruning succeeded and neither run warned, but %q remains; the first run failed with: %v", f.inAzure("b"), cause)
		}
	})
}

// Another tenant has an endpoint at the fleet's cluster, and Azure hides its subscription. Whichever
// response Azure uses for that, pruning must delete the fleet's endpoint and warn about the subscription.
func TestAnotherTenantsEndpointDoesNotStopPruning(t *testing.T) {
	for code, status := range map[string]int{"InvalidAuthenticationTokenTenant": http.StatusUnauthorized, "SubscriptionNotFound": http.StatusNotFound} {
		t.Run(code, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.applyFleet(shop("a", "b"))
				subscription := f.sim.AddSubscription(simulator.AzureRoleOwner)
				theirs, err := f.sim.AddEndpoint(simulator.Endpoint{Name: "partner", SubnetID: f.sim.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: subscription})})
				f.check(err)
				time.Sleep(time.Hour)
				f.check(f.sim.InjectFault(simulator.Fault{Path: "/subscriptions/" + subscription + "/**", Kind: simulator.FaultKindRefuse, Status: status, Code: code, Times: -1}))

				d, err := f.planFleet(shop("a")).apply(t.Context())
				f.check(err)
				if text := strings.Join(d.warnings, "\n"); len(f.inAzure("b")) > 0 || !strings.Contains(text, subscription) || strings.Contains(text, theirs) {
					t.Errorf("got endpoints %q and warnings %q, want a deletion and only a warning about the subscription", f.inAzure("b"), d.warnings)
				}
			})
		})
	}
}

// The profile has a default cluster, saved by name, and a node group. An entry uses the same name. Its
// node group must not depend on whether --cluster selects another cluster for the other entries.
func TestClusterFlagDoesNotChangeTheNodeGroupOfAnEntryWithItsOwnCluster(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		group, other := f.secondNodeGroup(), f.sim.AddCluster(simulator.Cluster{}).ClusterID
		cluster := f.s.clusterName(t.Context(), f.s.defaults.cluster)
		for _, flag := range []string{"", other} {
			f.s.defaults.cluster, f.s.defaults.nodeGroup = cluster, group
			o := fleetOptions{names: names{cluster: flag}}
			f.check(f.s.identify(t.Context(), &o.names))
			file, err := parseFleet(strings.NewReader(shop("orders\n  cluster: " + cluster)))
			f.check(err)
			r, err := (&app{}).newFleetRun(t.Context(), f.s, file, o)
			f.check(err)
			if got := r.members[0].Spec.NodeGroup.ID; got != group {
				t.Errorf("--cluster %q: got node group %q, want %s", flag, got, group)
			}
		}
	})
}

// The fleet's cluster is outside the default project, and the file no longer lists the only endpoint in a
// second subscription. TiDB Cloud reports the cluster as not found for a few seconds while the plan is made.
// The run then sees that the cluster exists, so it must delete the endpoint, fail or warn.
func TestPruningReportsAClusterThatWasBrieflyNotFound(t *testing.T) {
	for _, outage := range []time.Duration{0, 5 * time.Second} {
		t.Run(outage.String(), func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.check(f.sim.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{DefaultProjectOnly: true}))
				cluster := f.sim.AddCluster(simulator.Cluster{ProjectID: f.sim.AddProject("billing")}).ClusterID
				defaults := "defaults: {cluster: '" + cluster + "'}\n"
				f.applyFleet(defaults + shop("a", "b\n  subnet: "+f.subnetInNewSubscription()))
				time.Sleep(time.Hour)
				if outage > 0 {
					f.check(f.sim.InjectFault(simulator.Fault{Method: http.MethodGet, Path: "clusters/" + cluster, Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "49900004", For: outage}))
				}
				d, err := f.another().planFleet(defaults + shop("a")).apply(t.Context())
				if f.refusal(err); err == nil && len(d.warnings) == 0 && len(f.inAzure("b")) > 0 {
					t.Errorf("pruning succeeded without a warning, but %q remains", f.inAzure("b"))
				}
			})
		})
	}
}

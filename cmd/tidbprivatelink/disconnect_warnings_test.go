package main

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Only the registration of an endpoint remains, at the cluster's second node group. The user passes
// the endpoint and its cluster to disconnect. The command must point to the registration.
func TestDisconnectReportsARegistrationAtAnotherNodeGroup(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		other := f.secondNodeGroup()
		id := f.connect(names{nodeGroup: other}, "orders")
		f.deleteInAzure(f.onlyID("orders"))
		time.Sleep(time.Hour)
		for _, f.s.defaults = range []defaults{f.s.defaults, {cluster: f.s.defaults.cluster}} {
			for _, argument := range []string{id, "orders"} {
				warnings, err := f.disconnect(names{}, argument)
				if f.check(err); !strings.Contains(strings.Join(warnings, "\n"), "with --node-group "+other) || !f.hasRegistration("orders") {
					t.Errorf("disconnect %s: got warnings %q, want the registration kept and its node group named", argument, warnings)
				}
			}
		}
	})
}

func TestDisconnectByIDWarnsOfAContradictingFlag(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.sim.AddResourceGroup("apps", "eastus2")
		id := f.connect(names{resourceGroup: "apps"}, "orders")
		for flags, warns := range map[string]bool{
			"--resource-group network": true, "--subscription " + guidA: true,
			"--resource-group APPS": false, "--resource-group network --subnet vnet/default": false,
		} {
			r := f.run("disconnect " + id + " --yes " + flags)
			if r.code != exitDone || !strings.Contains(r.out, id) || strings.Contains(r.log, "is ignored") != warns {
				t.Errorf("%s: got %+v, want a warning: %t", flags, r, warns)
			}
		}
	})
}

// Only a registration remains, at the second node group, and TiDB Cloud briefly fails to return the
// cluster. The command must point to the registration, or say that it could not search for it.
func TestDisconnectWarnsIfOtherNodeGroupsCannotBeListed(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		id := f.connect(names{nodeGroup: f.secondNodeGroup()}, "orders")
		f.deleteInAzure(f.onlyID("orders"))
		time.Sleep(time.Hour)
		f.check(f.sim.InjectFault(simulator.Fault{ // the third read of the cluster is the one for its other node groups
			Method: http.MethodGet, Path: "clusters/" + f.s.defaults.cluster, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Skip: 2, Times: 4,
		}))
		warnings, err := f.disconnect(names{}, id)
		if f.refusal(err); err == nil && len(warnings) == 0 && f.hasRegistration("orders") {
			t.Error("the command succeeded without a warning, but the registration remains")
		}
	})
}

// A deletion stopped after the Azure side, and the user finishes it with a mistyped cluster ID. The
// registration remains, so the command must fail or warn.
func TestDisconnectWithAnUnknownClusterReportsTheRemainingRegistration(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		id := f.connect(names{}, "orders")
		f.deleteInAzure(f.onlyID("orders"))
		time.Sleep(time.Hour)
		if !f.hasRegistration("orders") {
			t.Fatal("the registration disappeared with the private endpoint")
		}
		r := f.run("disconnect " + id + " --cluster 123 --yes -q -o json")
		if r.code == exitFailed && strings.Contains(r.log, f.s.defaults.cluster) {
			return // the error names the cluster that has the registration
		}
		if r.code != exitDone {
			t.Fatalf("%+v", r)
		}
		var view disconnectView
		f.check(json.Unmarshal([]byte(r.out), &view))
		if view.Disconnected && !strings.Contains(r.log, `"warning"`) {
			t.Errorf("got %+v without a warning, but the registration remains", view)
		}
	})
}

// An endpoint of a second cluster was deleted in Azure. The user has a default cluster and subscription,
// but no resource group, and disconnects the endpoint by name. The command deletes nothing, so it must
// search the other clusters and warn about the registration.
func TestDisconnectByNameAloneReportsARegistrationAtAnotherCluster(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		second := f.sim.AddCluster(simulator.Cluster{}).ClusterID
		f.connect(names{cluster: second}, "orders")
		f.deleteInAzure(f.onlyID("orders"))
		time.Sleep(time.Hour)
		f.s.defaults = defaults{cluster: f.s.defaults.cluster, subscription: f.s.defaults.subscription}
		warnings, err := f.disconnect(names{}, "orders")
		f.check(err)
		if f.hasRegistration("orders") && !strings.Contains(strings.Join(warnings, "\n"), second) {
			t.Errorf("the registration remains at cluster %s, but the warnings are %q", second, warnings)
		}
	})
}

// The endpoint belongs to a second cluster and is in another resource group than the default one. The user
// disconnects it by name and forgets --cluster. The command deletes nothing, so it must point to the endpoint.
func TestDisconnectByNameReportsAnEndpointInAnotherGroupAndCluster(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		second := f.sim.AddCluster(simulator.Cluster{}).ClusterID
		f.sim.AddResourceGroup("apps", "eastus2")
		f.connect(names{cluster: second, resourceGroup: "apps"}, "orders")
		r := f.run("disconnect orders --yes -q -o json")
		if r.code != exitDone && r.code != exitFailed {
			t.Fatalf("%+v", r)
		}
		if !strings.Contains(r.log, "/resourceGroups/apps/") {
			t.Errorf("the endpoint remains in resource group apps, but the command does not mention it: %+v", r)
		}
	})
}

// A disconnect by resource ID has deleted the registration of a rejected endpoint, and a lock has kept its
// private endpoint. The user tries again by name, with another default resource group, but Azure does not
// list the subscription. The manual promises a warning if the search of other groups fails.
func TestDisconnectWarnsIfOtherResourceGroupsCannotBeListed(t *testing.T) {
	t.Parallel()
	for way, status := range map[string]int{"denied": http.StatusForbidden, "outage": http.StatusServiceUnavailable} {
		t.Run(way, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.sim.AddResourceGroup("apps", "eastus2")
				id := f.connect(names{resourceGroup: "apps"}, "orders")
				f.check(f.sim.RejectConnection(id, "retired"))
				lock, err := f.sim.AddLock(id, simulator.LockLevelCanNotDelete)
				f.check(err)
				time.Sleep(time.Hour)
				if _, err := f.disconnect(names{}, id); err == nil || f.hasRegistration("orders") {
					t.Fatalf("got %v, want a failure after the registration was deleted", err)
				}
				f.check(f.sim.RemoveLock(lock))
				f.s.progress.deleted, f.s.progress.unregistered = false, false // a new command starts
				f.check(f.sim.InjectFault(simulator.Fault{
					Method: http.MethodGet, Path: f.s.defaults.subscription + "/providers/Microsoft.Network/privateEndpoints", Kind: simulator.FaultKindRefuse, Status: status, Times: -1,
				}))
				warnings, err := f.disconnect(names{}, "orders")
				if f.refusal(err); err == nil && len(warnings) == 0 && len(f.inAzure("orders")) > 0 {
					t.Errorf("the command succeeded without a warning, but %s remains", id)
				}
			})
		})
	}
}

// An endpoint was moved to another resource group, and its old registration is left. Disconnecting its
// name in the profile's group must report the working endpoint, as it does without the old registration.
func TestDisconnectReportsAnEndpointInAnotherGroupDespiteALeftoverRegistration(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.connect(names{}, "orders")
		f.deleteInAzure(f.onlyID("orders"))
		f.sim.AddResourceGroup("apps", "eastus2")
		working := f.connect(names{resourceGroup: "apps"}, "orders")
		r := f.run("disconnect orders --yes --subnet " + f.s.defaults.subnet)
		if !strings.Contains(r.log, working) {
			t.Errorf("%s remains, but got exit code %d and %q without a warning", working, r.code, r.out)
		}
	})
}

// The user passes the wrong one of two subnets, which are in different resource groups. The command must
// warn about the cluster's endpoint with that name.
func TestDisconnectWithASubnetOfAnotherGroupReportsTheEndpoint(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		working := f.connect(names{}, "orders")
		w := wish{subnet: f.sim.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: "spoke", Name: "spoke", AddressPrefix: "10.9.0.0/16"})}
		f.s.defaults.resourceGroup, f.s.defaults.subnet = "", ""
		found, err := names{}.findDeletionTwice(t.Context(), f.s, w, "orders")
		f.check(err)
		d, err := (&app{}).carryOutDeletion(t.Context(), f.s, found, "orders", false, true)
		f.check(err)
		if !strings.Contains(strings.Join(d.warnings, "\n"), working) {
			t.Errorf("%s remains, but got %+v and the warnings %q", working, d.data, d.warnings)
		}
	})
}

func TestDisconnectPrintsEachWarningOnceAndInTime(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"confirmed", "declined", "failed"} {
		t.Run(way, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.connect(names{}, "orders")
				f.deleteInAzure(f.onlyID("orders"))
				f.sim.AddResourceGroup("apps", "eastus2")
				working := f.connect(names{resourceGroup: "apps"}, "orders")
				found, err := names{}.findDeletion(t.Context(), f.s, wish{}, "orders")
				f.check(err)
				if way == "failed" {
					f.check(f.sim.InjectFault(simulator.Fault{Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Times: -1}))
				}
				m, _, log := machineFor(nil, map[string]string{"confirmed": "y\n", "declined": "n\n"}[way])
				a := &app{machine: m}
				f.s.warn = a.warn
				d, err := a.carryOutDeletion(t.Context(), f.s, found, "orders", false, way == "failed")
				if (err == nil) != (way == "confirmed") || d != nil && len(d.warnings) > 0 {
					t.Errorf("got %+v, %v", d, err)
				}
				before, after, _ := strings.Cut(log.String(), "Delete it?")
				if strings.Count(before, working) != 1 || strings.Contains(after, working) {
					t.Errorf("want one warning about %s before any prompt:\n%s", working, log)
				}
			})
		})
	}
}

// An endpoint of a second node group is deleted in Azure only. The user runs disconnect without
// --node-group while Azure still returns the endpoint. The command must fail or warn about the
// registration, as it does once Azure no longer returns the endpoint.
func TestDisconnectReportsARegistrationAtAnotherNodeGroupWhileTheEndpointDisappears(t *testing.T) {
	for when, lag := range map[string]time.Duration{"during the deletion": 0, "after the deletion, with stale reads": time.Minute} {
		t.Run(when, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.connect(names{nodeGroup: f.secondNodeGroup()}, "orders")
				f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: lag, Steady: true}))
				time.Sleep(5 * time.Minute)
				_, err := f.s.azure.BeginDeletePrivateEndpoint(t.Context(), f.onlyID("orders"), nil)
				f.check(err)
				time.Sleep(lag / 2)
				second := f.another()
				warnings, err := second.disconnect(names{}, "orders")
				if f.refusal(err); second.s.progress.deleted {
					t.Error("the command reports someone else's deletion as its own")
				}
				if time.Sleep(time.Hour); err == nil && len(warnings) == 0 && f.hasRegistration("orders") {
					t.Error("disconnect succeeded without a warning, but the registration remains")
				}
			})
		})
	}
}

// An unregistered endpoint has a leftover registration at another node group. Disconnect deletes no
// registration, so it must search for the name and warn, even if its request to delete the
// discovered connection, which has disappeared with the endpoint, gets a server error.
func TestDisconnectReportsALeftoverRegistrationAfterAServerError(t *testing.T) {
	for way, fail := range map[string]func(*fixture){
		"none": func(*fixture) {},
		"one 503": func(f *fixture) {
			f.check(f.sim.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable}))
		},
		"500 for not found": func(f *fixture) {
			f.check(f.sim.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{NotFoundStatus: http.StatusInternalServerError}))
		},
	} {
		t.Run(way, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.connect(names{nodeGroup: f.secondNodeGroup()}, "orders")
				f.deleteInAzure(f.onlyID("orders"))
				time.Sleep(time.Hour)
				created(t.Context(), t, f.s, worldGroup, "orders")
				time.Sleep(time.Hour)
				fail(f)
				warnings, err := f.another().disconnect(names{}, "orders")
				if f.check(err); len(warnings) == 0 && f.hasRegistration("orders") {
					t.Error("disconnect succeeded without a warning, but a registration remains")
				}
			})
		})
	}
}

package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// withEndpointInOtherSubnet returns a function that runs command lines against a simulator whose
// endpoint "orders" is in the subnet other/default, while the default subnet is vnet/default.
func withEndpointInOtherSubnet(t *testing.T) func(line string) result {
	t.Helper()
	m, _, _ := machineFor(nil, "")
	a := &app{machine: m}
	sim := simulator.New(a.worldOptions(true))
	if err := a.populate(t.Context(), sim); err != nil {
		t.Fatal(err)
	}
	sim.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: worldGroup, Name: "other", Subnet: worldSubnet})
	var state strings.Builder
	if err := sim.Save(&state); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "state.json")
	if err := os.WriteFile(file, []byte(state.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	do := func(line string) result {
		return call(t.Context(), nil, "", append(strings.Fields(line), "--simulator="+file)...)
	}
	if r := do("connect orders --subnet other/default"); r.code != exitDone {
		t.Fatalf("%+v", r)
	}
	return do
}

func TestDisconnectChecksOnlyTheSubnetFlag(t *testing.T) {
	t.Parallel()
	for name, flags := range map[string]string{"default subnet differs": "", "flag matches": " --subnet other/default"} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				do := withEndpointInOtherSubnet(t)
				if r := do("disconnect orders --dry-run" + flags); r.code != exitPending {
					t.Errorf("dry run: %+v", r)
				}
				if r := do("disconnect orders --yes" + flags); r.code != exitDone {
					t.Errorf("disconnect: %+v", r)
				}
				if r := do("status -o name"); r.code != exitDone || strings.Contains(r.out, "/orders") {
					t.Errorf("the endpoint is still listed: %+v", r)
				}
			})
		})
	}
}

func TestProfileSubnetOnlyLocatesTheEndpoint(t *testing.T) {
	t.Parallel()
	m, _, log := machineFor(map[string]string{envCluster: "1"}, "")
	m.profiles = filepath.Join(t.TempDir(), "profiles.yaml")
	subnet := privatelink.SubnetID{SubscriptionID: guidA, ResourceGroupName: "g", VirtualNetworkName: "v", Name: "s"}
	if code := run(t.Context(), []string{"config", "set", "subnet", subnet.String()}, m); code != exitDone {
		t.Fatalf("exit code %d\n%s", code, log)
	}
	d, err := (&app{machine: m}).environment()
	if err != nil {
		t.Fatal(err)
	}
	id := privatelink.PrivateEndpointID{SubscriptionID: guidA, ResourceGroupName: "g", Name: "orders"}
	for flag, want := range map[string]privatelink.SubnetID{"": {}, subnet.String(): subnet} {
		spec, err := names{}.find(t.Context(), &session{defaults: d}, wish{subnet: flag}, "orders")
		if err != nil || spec.EndpointID != id || spec.SubnetID != want {
			t.Errorf("--subnet %q: got %+v, %v, want endpoint %v and subnet %q", flag, spec, err, id, want)
		}
	}
}

// TestEndpointInOtherSubnetIsKept covers every command that can delete. connect and fleet delete
// only to replace an endpoint, and never replace one that is outside the subnet they would use.
func TestEndpointInOtherSubnetIsKept(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("fleet.yaml", []byte("endpoints: [{endpoint: orders, subnet: vnet/default, maxReplacements: 1}]"), 0o600); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		do := withEndpointInOtherSubnet(t)
		for _, line := range []string{
			"disconnect orders --subnet vnet/default --dry-run",
			"disconnect orders --subnet vnet/default --yes",
			"connect orders --max-replacements 1",
			"fleet -f fleet.yaml",
		} {
			if r := do(line); r.code != exitFailed {
				t.Errorf("%s: got %+v, want exit code %d", line, r, exitFailed)
			}
			if r := do("status orders -o json"); !strings.Contains(r.out, `"state": "Active"`) || !strings.Contains(r.out, "/other/subnets/default") {
				t.Fatalf("%s changed the endpoint: %+v", line, r)
			}
		}
	})
}

func TestDisconnectInTheWrongResourceGroup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.sim.AddResourceGroup("apps", "eastus2")
		id := f.connect(names{resourceGroup: "apps"}, "orders")
		for _, mode := range []string{"disconnect --dry-run", "disconnect --yes", "status"} {
			if r := f.run(mode + " orders"); r.code != exitFailed || r.out != "" || !strings.Contains(r.log, id) {
				t.Errorf("%s in the default group: %+v", mode, r)
			}
		}
		r := f.run("disconnect orders --resource-group network --yes -q -o json")
		if view := decoded[disconnectView](t, r); r.code != exitDone || view.Disconnected || view.Deleted || !strings.Contains(r.log, id) {
			t.Errorf("in an explicit group: %+v", r)
		}
		for _, deleted := range []bool{true, false} {
			r := f.run("disconnect orders --resource-group apps --yes -o json")
			if view := decoded[disconnectView](t, r); r.code != exitDone || view != (disconnectView{id, true, deleted}) {
				t.Errorf("in its own group: got %+v, want deleted: %t", r, deleted)
			}
		}
	})
}

func TestDisconnectByNameCanBeRepeated(t *testing.T) {
	t.Parallel()
	for _, knowsSubscription := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			f := newFixture(t)
			if f.s.defaults.resourceGroup, f.s.defaults.subnet = "", ""; !knowsSubscription {
				f.s.defaults.subscription = ""
			}
			for _, deleted := range []bool{true, false} {
				found, err := names{}.findDeletion(t.Context(), f.s, wish{}, connectedName)
				f.check(err)
				d, err := (&app{}).carryOutDeletion(t.Context(), f.s, found, connectedName, false, true)
				f.check(err)
				if view := d.data.(disconnectView); view.Deleted != deleted || !view.Disconnected || (len(found.warnings) > 0) != (!deleted && !knowsSubscription) {
					t.Errorf("got %+v and warnings %q, want deleted: %t", view, found.warnings, deleted)
				}
			}
		})
	}
}

func TestDisconnectByNameAfterTheClusterWasDeleted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		deleted := names{cluster: f.sim.AddCluster(simulator.Cluster{DisplayName: "old"}).ClusterID}
		id := f.connect(deleted, "orders")
		f.s.defaults.resourceGroup, f.s.defaults.subnet = "", ""
		disconnect := func(n names, name string) (view disconnectView, messages string, err error) {
			found, err := n.findDeletion(t.Context(), f.s, wish{}, name)
			if err != nil {
				return view, err.Error(), err
			}
			d, err := (&app{}).carryOutDeletion(t.Context(), f.s, found, name, false, true)
			if err != nil {
				return view, err.Error(), err
			}
			return d.data.(disconnectView), fmt.Sprint(found.warnings), nil
		}
		if view, messages, err := disconnect(names{}, "orders"); err != nil || view.Deleted || !strings.Contains(messages, id) {
			t.Errorf("a working endpoint of another cluster: %+v, %s", view, messages)
		}

		f.deleteCluster(deleted.cluster)
		f.sim.Advance(time.Hour)

		if _, messages, err := disconnect(names{}, "orders"); !errors.Is(err, endpoint.ErrNotFound) || !strings.Contains(messages, id) || !strings.Contains(messages, "--cluster") {
			t.Errorf("with the default cluster: %s", messages)
		}
		if view, messages, err := disconnect(names{cluster: f.s.defaults.cluster}, "orders"); err != nil || view.Deleted || !strings.Contains(messages, id) {
			t.Errorf("with another cluster: %+v, %s", view, messages)
		}
		if _, messages, err := disconnect(deleted, connectedName); err == nil {
			t.Errorf("a working endpoint was not refused: %s", messages)
		}
		_, err := f.s.azure.GetPrivateEndpoint(t.Context(), privatelink.PrivateEndpointID{SubscriptionID: f.s.defaults.subscription, ResourceGroupName: worldGroup, Name: connectedName}, nil)
		f.check(err)

		subscription := f.s.defaults.subscription
		f.s.defaults.subscription = ""
		if _, messages, err := disconnect(deleted, "orders"); err == nil || !strings.Contains(messages, "Azure was not searched") || !strings.Contains(messages, "--resource-group") {
			t.Errorf("without a subscription: %s", messages)
		}
		deleted.subscription = subscription
		for _, want := range []bool{true, false} {
			if view, messages, err := disconnect(deleted, "orders"); err != nil || view.Deleted != want {
				t.Errorf("with the deleted cluster: %+v, %s, want deleted: %t", view, messages, want)
			}
		}
	})
}

// disconnect does what "disconnect NAME --yes" does, and returns its warnings.
func (f *fixture) disconnect(n names, name string) (warnings []string, err error) {
	found, err := n.findDeletionTwice(f.t.Context(), f.s, wish{}, name)
	if err != nil {
		return nil, err
	}
	d, err := (&app{}).carryOutDeletion(f.t.Context(), f.s, found, name, false, true)
	if err != nil {
		return nil, err
	}
	return d.warnings, nil
}

// refusal fails the test unless err is nil or a refusal of the arguments.
func (f *fixture) refusal(err error) {
	f.t.Helper()
	if !errors.Is(err, endpoint.ErrNotFound) && !errors.Is(err, endpoint.ErrMismatch) && exitOf(err) != exitUsage {
		f.check(err)
	}
}

// The user selects a resource group or a subscription, but not both. The only endpoint with the name
// is somewhere else, so it must not be deleted.
func TestDisconnectByNameStaysInTheSelectedScope(t *testing.T) {
	t.Parallel()
	for _, flag := range []string{"resource-group", "subscription"} {
		t.Run(flag, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				theirs := f.connect(names{}, "orders")
				f.sim.AddResourceGroup("mine", "eastus2")
				f.s.defaults = defaults{cluster: f.s.defaults.cluster}
				n := names{resourceGroup: "mine"}
				if flag == "subscription" {
					n = names{subscription: f.sim.AddSubscription("Owner")}
				}
				if _, err := n.find(t.Context(), f.s, wish{}, "orders"); !errors.Is(err, endpoint.ErrNotFound) {
					t.Errorf("other commands got %v, want ErrNotFound", err)
				}
				warnings, err := f.disconnect(n, "orders")
				if f.check(err); len(f.inAzure("orders")) == 0 || !strings.Contains(fmt.Sprint(warnings), theirs) {
					t.Errorf("got warnings %q, want %s to be kept and reported", warnings, theirs)
				}
			})
		})
	}
}

// A connect is interrupted just after it has created the endpoint, and the user disconnects it by name
// while reads lag by a minute. The endpoint must be deleted.
func TestDisconnectByNameRulesOutStaleReads(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: time.Minute, TiDBCloud: time.Minute, Steady: true}))
		time.Sleep(5 * time.Minute)
		spec, err := names{}.newSpec(f.s.defaults, wish{}, "orders")
		f.check(err)
		_, err = f.s.client.Reconcile(t.Context(), spec, nil)
		f.check(err)
		time.Sleep(20 * time.Second)
		f.s.defaults.resourceGroup, f.s.defaults.subnet = "", ""
		_, err = f.disconnect(names{}, "orders")
		f.check(err)
		if time.Sleep(time.Hour); len(f.inAzure("orders")) > 0 {
			t.Error("the command succeeded, but the private endpoint remains")
		}
	})
}

// The endpoint of a deleted cluster is not in the default resource group. As with a cluster that
// exists, the command must point to the endpoint instead of reporting that nothing is left.
func TestDisconnectInTheWrongResourceGroupAfterTheClusterWasDeleted(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.sim.AddResourceGroup("apps", "eastus2")
		cluster := f.sim.AddCluster(simulator.Cluster{}).ClusterID
		f.connect(names{cluster: cluster, resourceGroup: "apps"}, "orders")
		f.deleteCluster(cluster)
		time.Sleep(time.Hour)
		warnings, err := f.disconnect(names{cluster: cluster}, "orders")
		if f.refusal(err); err == nil && len(warnings) == 0 && len(f.inAzure("orders")) > 0 {
			t.Error("the command succeeded without a warning, and the private endpoint remains")
		}
	})
}

// slowAnswer lets something happen before a prompt is answered.
type slowAnswer struct {
	io.Reader
	meanwhile func()
}

func (s *slowAnswer) Read(p []byte) (int, error) {
	if s.meanwhile != nil {
		s.meanwhile()
		s.meanwhile = nil
	}
	return s.Reader.Read(p)
}

// While the prompt is open, the endpoint is deleted, and minutes later its name is used in another
// subnet. The answer applies only to the endpoint that the prompt showed.
func TestDisconnectDeletesOnlyTheEndpointThatWasConfirmed(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.connect(names{}, "orders")
		other := f.sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "other", AddressPrefix: "10.9.0.0/16"})
		found, err := names{}.findDeletion(t.Context(), f.s, wish{}, "orders")
		f.check(err)
		var meanwhile error
		m, _, _ := machineFor(nil, "")
		m.in = &slowAnswer{strings.NewReader("y\n"), func() {
			meanwhile = f.s.client.Disconnect(t.Context(), found.spec, nil)
			time.Sleep(5 * time.Minute)
			_, err := f.sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: other})
			meanwhile = errors.Join(meanwhile, err)
			time.Sleep(5 * time.Minute)
		}}
		_, err = (&app{machine: m}).carryOutDeletion(t.Context(), f.s, found, "orders", false, false)
		f.check(meanwhile)
		if f.refusal(err); len(f.inAzure("orders")) == 0 {
			t.Error("the command deleted an endpoint in a subnet that the prompt did not show")
		}
	})
}

func TestDisconnectKeepsAnEndpointCreatedDuringThePrompt(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		found, err := names{}.findDeletion(t.Context(), f.s, wish{}, "orders")
		f.check(err)
		var meanwhile error
		m, _, _ := machineFor(nil, "")
		m.in = &slowAnswer{strings.NewReader("y\n"), func() {
			_, meanwhile = f.sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: f.s.defaults.subnet})
			time.Sleep(5 * time.Minute)
		}}
		_, err = (&app{machine: m}).carryOutDeletion(t.Context(), f.s, found, "orders", false, false)
		if f.check(meanwhile); !errors.Is(err, endpoint.ErrMismatch) || len(f.inAzure("orders")) == 0 {
			t.Errorf("got %v, want the endpoint to be kept", err)
		}
	})
}

// Azure derives the name of the network interface from the endpoint's, so it can exceed the limit for a custom name.
func TestDisconnectConfirmsAnEndpointWithALongName(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		long := strings.Repeat("a", 50)
		f.connect(names{}, long)
		found, err := names{}.findDeletion(t.Context(), f.s, wish{}, long)
		f.check(err)
		m, _, _ := machineFor(nil, "y\n")
		_, err = (&app{machine: m}).carryOutDeletion(t.Context(), f.s, found, long, false, false)
		if f.check(err); len(f.inAzure(long)) > 0 {
			t.Error("the private endpoint remains")
		}
	})
}

// The prompt shows that Azure does not have the endpoint, and the user confirms. While the command rules
// out stale reads, another team creates an endpoint with that name in its own subnet. The answer applies
// only to what the prompt showed, so that endpoint must be kept.
func TestDisconnectKeepsAnEndpointCreatedAfterThePrompt(t *testing.T) {
	for _, state := range []string{stateAbsent, stateGone} {
		t.Run(state, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				subnet := f.sim.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: worldGroup, Name: "theirs", AddressPrefix: "10.9.0.0/16"})
				if state == stateGone {
					f.connect(names{}, "orders")
					f.deleteInAzure(f.onlyID("orders"))
					time.Sleep(time.Hour)
				}
				theirs, err := names{}.newSpec(f.s.defaults, wish{subnet: subnet}, "orders")
				f.check(err)
				service, err := f.s.client.Service(t.Context(), theirs.NodeGroup, nil)
				f.check(err)
				target, err := privatelink.ParsePrivateLinkServiceID(service.Snapshot().ResourceID)
				f.check(err)
				parameters := privatelink.PrivateEndpointParameters{
					Location: service.Snapshot().Region, SubnetID: theirs.SubnetID, Service: target,
				}
				found, err := names{}.findDeletionTwice(t.Context(), f.s, wish{}, "orders")
				f.check(err)
				created := make(chan error, 1)
				time.AfterFunc(20*time.Second, func() {
					_, err := f.s.azure.BeginCreatePrivateEndpoint(t.Context(), theirs.EndpointID, parameters, nil)
					created <- err
				})
				m, _, prompt := machineFor(nil, "y\n")
				m.asks = true
				_, err = (&app{machine: m}).carryOutDeletion(t.Context(), f.s, found, "orders", false, false)
				if !errors.Is(err, endpoint.ErrMismatch) || !strings.Contains(err.Error(), "after the prompt was shown") {
					t.Errorf("got %v, want a mismatch that mentions the prompt", err)
				}
				f.check(<-created)
				if time.Sleep(time.Hour); len(f.inAzure("orders")) == 0 {
					t.Errorf("the command deleted an endpoint that this prompt did not show:\n%s", prompt)
				}
			})
		})
	}
}

// The endpoint is in another resource group than the default one, and Azure is unavailable when the
// command starts. The command must still point to the endpoint, or fail.
func TestDisconnectInTheWrongResourceGroupAfterABriefOutage(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.sim.AddResourceGroup("apps", "eastus2")
		f.connect(names{resourceGroup: "apps"}, "orders")
		f.check(f.sim.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: "privateEndpoints/orders", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: 4,
		}))
		warnings, err := f.disconnect(names{}, "orders")
		if f.refusal(err); err == nil && len(warnings) == 0 && len(f.inAzure("orders")) > 0 {
			t.Error("the command succeeded without a warning, but the endpoint remains")
		}
	})
}

// A connect into another resource group is interrupted, and the user undoes it at once with the same name,
// cluster and subnet. Reads lag by a minute. The command must point to the endpoint, as it does without lag.
func TestDisconnectInTheWrongResourceGroupRulesOutStaleReads(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.sim.AddResourceGroup("apps", "eastus2")
		f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: time.Minute, Steady: true}))
		time.Sleep(5 * time.Minute)
		spec, err := names{resourceGroup: "apps"}.newSpec(f.s.defaults, wish{}, "orders")
		f.check(err)
		_, err = f.s.client.Reconcile(t.Context(), spec, nil)
		f.check(err)
		warnings, err := f.disconnect(names{}, "orders")
		if f.refusal(err); err == nil && len(warnings) == 0 && len(f.inAzure("orders")) > 0 {
			t.Error("the command succeeded without a warning, but the endpoint remains")
		}
	})
}

// While the prompt is open, the endpoint is deleted. Minutes later it is connected again with the same
// custom network interface name. The answer applies only to the endpoint that the prompt showed.
func TestDisconnectKeepsARecreatedEndpointWithACustomInterfaceName(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		spec, err := names{}.newSpec(f.s.defaults, wish{nic: "orders-nic"}, "orders")
		f.check(err)
		_, err = f.s.client.Connect(t.Context(), spec, nil)
		f.check(err)
		found, err := names{}.findDeletion(t.Context(), f.s, wish{}, "orders")
		f.check(err)
		var meanwhile error
		m, _, _ := machineFor(nil, "")
		m.in = &slowAnswer{strings.NewReader("y\n"), func() {
			meanwhile = f.s.client.Disconnect(t.Context(), spec, nil)
			time.Sleep(5 * time.Minute)
			_, err := f.s.client.Connect(t.Context(), spec, nil)
			meanwhile = errors.Join(meanwhile, err)
		}}
		_, err = (&app{machine: m}).carryOutDeletion(t.Context(), f.s, found, "orders", false, false)
		f.check(meanwhile)
		if f.refusal(err); len(f.inAzure("orders")) == 0 {
			t.Error("the command deleted an endpoint that the prompt did not show")
		}
	})
}

// The user's endpoint has lost its registration, and another team has a working endpoint with the same
// name in another subscription. Disconnect rejects the name as ambiguous. It must not select the other
// team's endpoint when an outage keeps it from listing the user's subscription.
func TestDisconnectByNameDoesNotResolveAnAmbiguityDuringAnOutage(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		subnet := f.sim.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: f.sim.AddSubscription(simulator.AzureRoleOwner), AddressPrefix: "10.9.0.0/16"})
		theirs, err := f.sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: subnet})
		f.check(err)
		spec, err := names{}.newSpec(f.s.defaults, wish{}, "orders")
		f.check(err)
		mine, err := f.s.client.Connect(t.Context(), spec, nil)
		f.check(err)
		f.check(mine.Unregister(t.Context(), nil))
		time.Sleep(time.Hour)
		f.s.defaults = defaults{cluster: f.s.defaults.cluster, subscription: f.s.defaults.subscription}
		if _, err := f.disconnect(names{}, "orders"); exitOf(err) != exitUsage {
			t.Fatalf("got %v, want an error about the ambiguous name", err)
		}
		f.check(f.sim.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: "/subscriptions/" + f.s.defaults.subscription + "/providers/Microsoft.Network/privateEndpoints",
			Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: 5 * time.Minute,
		}))
		warnings, err := f.disconnect(names{}, "orders")
		if !errors.Is(err, endpoint.ErrTemporary) {
			f.refusal(err)
		}
		if !slices.Contains(f.inAzure("orders"), theirs) {
			t.Errorf("the other team's endpoint was deleted, and Azure now has %q; the error is %v and the warnings are %q", f.inAzure("orders"), err, warnings)
		}
	})
}

func TestDisconnectByNameWarnsIfItMayNotRuleOutAnAmbiguity(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.connect(names{}, "orders")
		f.s.defaults = defaults{cluster: f.s.defaults.cluster, subscription: f.s.defaults.subscription}
		f.check(f.sim.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: f.s.defaults.subscription + "/providers/Microsoft.Network/privateEndpoints", Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Times: -1,
		}))
		var warnings []string
		f.s.warn = func(text string) { warnings = append(warnings, text) }
		_, err := f.disconnect(names{}, "orders")
		if f.check(err); len(warnings) != 1 || len(f.inAzure("orders")) > 0 {
			t.Errorf("got warnings %q and endpoints %q, want a deletion with one warning", warnings, f.inAzure("orders"))
		}
	})
}

// Somebody replaces an endpoint that has a custom network interface name. The old endpoint disappears
// while disconnect waits for a slow read of the cluster, after it has made its plan. The new endpoint is
// connected while the prompt is open. The answer applies only to the old endpoint, so the new one must stay.
func TestDisconnectKeepsTheSuccessorOfAnEndpointThatDisappearedBeforeThePrompt(t *testing.T) {
	for skip := range 4 { // which request for the cluster is slow
		t.Run(strconv.Itoa(skip), func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				spec, err := names{}.newSpec(f.s.defaults, wish{nic: "orders-nic"}, "orders")
				f.check(err)
				_, err = f.s.client.Connect(t.Context(), spec, nil)
				f.check(err)
				colleague, user := f.another(), f.another()
				removed := make(chan error, 1)
				go func() { removed <- colleague.s.client.Disconnect(t.Context(), spec, nil) }()
				f.awaitDeleting(spec.EndpointID.String())
				found, err := names{}.findDeletion(t.Context(), user.s, wish{}, "orders")
				f.check(err)
				f.check(f.sim.InjectFault(simulator.Fault{
					Method: http.MethodGet, Path: "clusters/" + spec.NodeGroup.Cluster, Kind: simulator.FaultKindDelayReply, Delay: 20 * time.Second, Skip: skip,
				}))
				m, _, log := machineFor(nil, "")
				replace := sync.OnceFunc(func() {
					if err := <-removed; err != nil {
						t.Error(err)
					}
					time.Sleep(5 * time.Minute)
					if _, err := colleague.s.client.Connect(t.Context(), spec, nil); err != nil {
						t.Error(err)
					}
				})
				m.in = &slowAnswer{strings.NewReader("y\n"), replace}
				_, err = (&app{machine: m}).carryOutDeletion(t.Context(), user.s, found, "orders", false, false)
				replace() // the command may have failed before its prompt
				if f.refusal(err); len(f.inAzure("orders")) == 0 {
					t.Errorf("the command deleted a working endpoint that this prompt did not show:\n%s", log)
				}
			})
		})
	}
}

// The user disconnects a broken endpoint that has a custom interface name. While TiDB Cloud throttles a
// read for the prompt, a colleague replaces the endpoint. If the prompt describes the broken endpoint,
// the answer must not delete its successor.
func TestDisconnectKeepsASuccessorThatWasCreatedBeforeThePrompt(t *testing.T) {
	for skip := range 4 { // which request for the cluster is throttled
		t.Run(strconv.Itoa(skip), func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				spec, err := names{}.newSpec(f.s.defaults, wish{nic: "orders-nic", maxReplacements: 1}, "orders")
				f.check(err)
				_, err = f.s.client.Connect(t.Context(), spec, nil)
				f.check(err)
				f.check(f.sim.RejectConnection(spec.EndpointID.String(), "by mistake"))
				time.Sleep(time.Hour)
				colleague, user, replaced := f.another(), f.another(), make(chan error, 1)
				go func() {
					_, err := colleague.s.client.Connect(t.Context(), spec, nil)
					replaced <- err
				}()
				f.awaitDeleting(spec.EndpointID.String())
				found, err := names{}.findDeletion(t.Context(), user.s, wish{}, "orders")
				f.check(err)
				f.check(f.sim.InjectFault(simulator.Fault{
					Method: http.MethodGet, Path: "clusters/" + spec.NodeGroup.Cluster, Skip: skip,
					Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, RetryAfter: 50 * time.Second,
				}))
				m, _, log := machineFor(nil, "")
				m.in = &slowAnswer{strings.NewReader("y\n"), func() { time.Sleep(10 * time.Minute) }}
				_, err = (&app{machine: m}).carryOutDeletion(t.Context(), user.s, found, "orders", false, false)
				f.check(<-replaced)
				showedSuccessor := strings.Contains(log.String(), "state is "+stateUnregistered)
				if f.refusal(err); !showedSuccessor && len(f.inAzure("orders")) == 0 {
					t.Errorf("the command deleted a working endpoint that this prompt did not show:\n%s", log)
				}
			})
		})
	}
}

// The selected cluster exists, but the node group ID is mistyped. The only endpoint with the name is
// another team's rejected endpoint, which targets another cluster and is not registered. The command
// must keep it, as it does with the correct node group.
func TestDisconnectWithAnUnknownNodeGroupKeepsAnotherClustersEndpoint(t *testing.T) {
	t.Parallel()
	for name, group := range map[string]string{"default node group": "", "unknown node group": "123"} {
		t.Run(name, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				other := f.sim.AddCluster(simulator.Cluster{})
				subnet := f.sim.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: "theirs", AddressPrefix: "10.9.0.0/16"})
				id, err := f.sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: subnet, ClusterID: other.ClusterID, State: simulator.EndpointStateRejected})
				f.check(err)
				time.Sleep(time.Hour)
				f.s.defaults.resourceGroup, f.s.defaults.subnet = "", ""
				warnings, err := f.disconnect(names{nodeGroup: group}, "orders")
				if f.refusal(err); len(f.inAzure("orders")) == 0 {
					t.Errorf("%s was deleted; registered: %t; warnings: %q", id, f.hasRegistration("orders"), warnings)
				}
			})
		})
	}
}

// A script passes two names as one argument, and nothing selects a resource group. No endpoint can have
// such a name, so the command must reject it, as it does if the resource group is known.
func TestDisconnectByNameAloneRejectsAnInvalidName(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.s.defaults.resourceGroup, f.s.defaults.subnet = "", ""
		if warnings, err := f.disconnect(names{}, connectedName+" "+forgottenName); exitOf(err) != exitUsage {
			t.Errorf("got error %v and warnings %q, want a usage error", err, warnings)
		}
	})
}

// The name is ambiguous between the default subscription and the subscription of the profile's subnet.
// TiDB Cloud denies one read of the check, although Azure lists both endpoints. The command must not
// take the failed check for proof that the name is unambiguous.
func TestDisconnectKeepsAnAmbiguousEndpointIfTiDBCloudDeniesTheCheck(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.connect(names{}, "orders")
		f.s.defaults.subnet = f.subnetInNewSubscription()
		selected := f.connect(names{}, "orders")
		time.Sleep(time.Hour)
		f.check(f.sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Path: "privateEndpointConnections", Status: http.StatusForbidden}))
		var printed []string
		f.s.warn = func(text string) { printed = append(printed, text) }

		warnings, err := f.disconnect(names{}, "orders")
		if !errors.Is(err, endpoint.ErrPermission) {
			f.refusal(err)
		}
		if len(f.inAzure("orders")) != 2 {
			t.Errorf("%s was deleted; got error %v and warnings %q", selected, err, append(printed, warnings...))
		}
	})
}

// The profile has a resource group and a subnet, but there is no default subscription. The user's
// unregistered endpoint is in the profile's group, and another team's working endpoint with the same name
// is in the subnet's group. The role covers both groups, but cannot list the subscription. The manual says
// that disconnect deletes nothing if the profile's group has a matching endpoint or cannot be compared.
func TestDisconnectSearchesTheProfileGroupIfTheSubscriptionCannotBeListed(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.sim.AddResourceGroup("mine", "eastus2")
		theirs := f.connect(names{}, "orders")
		f.connect(names{resourceGroup: "mine"}, "orders")
		mine, err := names{resourceGroup: "mine"}.newSpec(f.s.defaults, wish{}, "orders")
		f.check(err)
		f.unregister(mine)
		subscription := f.s.defaults.subscription
		f.s.defaults.subscription, f.s.defaults.resourceGroup = "", "mine"
		if _, err := f.disconnect(names{}, "orders"); exitOf(err) != exitUsage {
			t.Fatalf("got %v, want an error about the ambiguous name", err)
		}
		f.check(f.sim.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: subscription + "/providers/Microsoft.Network/privateEndpoints",
			Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Code: "AuthorizationFailed", Times: -1,
		}))

		_, err = f.disconnect(names{}, "orders")
		if !errors.Is(err, endpoint.ErrPermission) {
			f.refusal(err)
		}
		if !slices.Contains(f.inAzure("orders"), theirs) {
			t.Errorf("the endpoint in the subnet's group was deleted, and %q remains", f.inAzure("orders"))
		}
	})
}

func (f *fixture) deleteCluster(id string) {
	f.t.Helper()
	req, err := http.NewRequestWithContext(f.t.Context(), http.MethodDelete, "https://dedicated.tidbapi.com/v1beta1/clusters/"+id, nil)
	f.check(err)
	key := f.sim.Account().APIKey
	resp, err := (&digest.Transport{Username: key.Public, Password: string(key.Private), Transport: f.sim}).RoundTrip(req)
	f.check(err)
	if f.check(resp.Body.Close()); resp.StatusCode != http.StatusOK {
		f.t.Fatalf("deleting the cluster returned %s", resp.Status)
	}
}

// The profile saves the default project's cluster by name, and another project has a cluster with the
// same name. Each has an endpoint named orders. The user deletes their cluster and then disconnects its
// endpoint. The command may fail, but it must keep the working endpoint of the other project.
func TestDisconnectAfterAClusterWasDeletedKeepsTheEndpointOfItsNamesake(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		cluster := f.s.clusterName(t.Context(), f.s.defaults.cluster)
		other := f.sim.AddCluster(simulator.Cluster{DisplayName: cluster, ProjectID: f.sim.AddProject("billing")}).ClusterID
		f.sim.AddResourceGroup("billing", "eastus2")
		subnet := f.sim.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: "billing", AddressPrefix: "10.9.0.0/16"})
		spec, err := names{cluster: other, resourceGroup: "billing"}.newSpec(f.s.defaults, wish{subnet: subnet}, "orders")
		f.check(err)
		_, err = f.s.client.Connect(t.Context(), spec, nil)
		f.check(err)
		f.connect(names{}, "orders")

		f.deleteCluster(f.s.defaults.cluster)
		time.Sleep(2 * time.Hour)

		user := f.another()
		user.s.defaults = defaults{cluster: cluster, subscription: f.s.defaults.subscription}
		var n names
		var warnings []string
		if err = user.s.identify(t.Context(), &n); err == nil {
			warnings, err = user.disconnect(n, "orders")
		}
		f.refusal(err)
		if left := f.inAzure("orders"); !slices.Contains(left, spec.EndpointID.String()) {
			t.Errorf("the command deleted the other project's endpoint and left %q; error: %v, warnings: %q", left, err, warnings)
		}
	})
}

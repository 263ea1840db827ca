package main

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// created creates a private endpoint in the given resource group, without accepting it.
func created(ctx context.Context, t *testing.T, s *session, group, name string) string {
	t.Helper()
	spec, err := names{resourceGroup: group}.newSpec(s.defaults, wish{subnet: s.defaults.subnet}, name)
	if err != nil {
		t.Fatal(err)
	}
	service, err := s.client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := service.CreateEndpoint(ctx, spec, nil); err != nil {
		t.Fatal(err)
	}
	return spec.EndpointID.String()
}

// TestEveryWayToName checks that an endpoint is found by its ID, by its name with a resource group
// from a flag, the profile or the subnet, and by its name alone.
func TestEveryWayToName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		_, s := newSession(t)
		all := s.defaults
		spec, err := names{}.newSpec(all, wish{}, connectedName)
		if err != nil {
			t.Fatal(err)
		}
		id := spec.EndpointID
		for way, test := range map[string]struct {
			names    names
			wish     wish
			defaults defaults
			text     string
		}{
			"ID":                  {text: id.String(), defaults: defaults{cluster: all.cluster}},
			"pasted ID":           {text: " \"" + id.String() + "\"\r\n", defaults: defaults{cluster: all.cluster}},
			"flags":               {names: names{cluster: all.cluster, subscription: id.SubscriptionID, resourceGroup: id.ResourceGroupName}, text: id.Name},
			"profile":             {defaults: all, text: id.Name},
			"subnet of a profile": {defaults: defaults{cluster: all.cluster, subnet: all.subnet}, text: id.Name},
			"subnet of a flag":    {defaults: defaults{cluster: all.cluster}, wish: wish{subnet: all.subnet}, text: id.Name},
			"name alone":          {defaults: defaults{cluster: all.cluster}, text: strings.ToUpper(id.Name)},
			"a cluster's name":    {names: names{cluster: "CLUSTER-1"}, text: id.Name},
		} {
			s.defaults = test.defaults
			if err := s.identify(t.Context(), &test.names); err != nil {
				t.Errorf("%s: %v", way, err)
			}
			found, err := test.names.find(t.Context(), s, test.wish, test.text)
			if err != nil || !found.EndpointID.Equal(id) || found.NodeGroup.Cluster != all.cluster {
				t.Errorf("%s: existing: %+v, %v", way, found, err)
			}
			wanted, err := test.names.findOrNew(t.Context(), s, test.wish, test.text)
			if err != nil || !wanted.EndpointID.Equal(id) || !strings.EqualFold(wanted.SubnetID.String(), all.subnet) {
				t.Errorf("%s: connect: %+v, %v", way, wanted, err)
			}
		}
		s.defaults = defaults{cluster: all.cluster}
		if _, err := (names{}).findOrNew(t.Context(), s, wish{}, "new"); exitOf(err) != exitUsage || !strings.Contains(err.Error(), "--subnet") || !strings.Contains(err.Error(), "--resource-group") {
			t.Errorf("a new endpoint without a subnet: %v", err)
		}
	})
}

// TestOffered checks that each completion resolves to the right endpoint and shows its state, even
// if several endpoints share a name.
func TestOffered(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim, s := newSession(t)
		all := s.defaults
		network := simulator.VirtualNetwork{ResourceGroup: "other", Name: "other"}
		sim.AddVirtualNetwork(network)
		want := map[string]bool{
			strings.ToLower(created(t.Context(), t, s, worldGroup, "twice")): true, strings.ToLower(created(t.Context(), t, s, "other", "twice")): true,
			strings.ToLower(created(t.Context(), t, s, "other", "elsewhere")): true,
		}
		for _, e := range sim.Snapshot().PrivateEndpoints {
			if strings.HasSuffix(e.ID, "/"+connectedName) {
				if err := sim.RejectConnection(e.ID, "no"); err != nil {
					t.Fatal(err)
				}
			}
			want[strings.ToLower(e.ID)] = true
		}
		sim.Advance(creationTime) // until TiDB Cloud has discovered all
		for _, d := range []defaults{all, {cluster: all.cluster}} {
			s.defaults = d
			var n names
			found := map[string]bool{}
			for _, line := range n.endpointNames(&wish{})(t.Context(), s) {
				text, state, _ := strings.Cut(line, "\t")
				spec, err := n.find(t.Context(), s, wish{}, text)
				if err != nil {
					t.Errorf("%q is offered: %v", text, err)
				}
				found[strings.ToLower(spec.EndpointID.String())] = true
				if spec.EndpointID.Name == connectedName && state != string(privatelink.ConnectionStatusRejected) {
					t.Errorf("%s is offered as %s", text, state)
				}
			}
			for id := range want {
				if !found[id] {
					t.Errorf("%s is not offered", id)
				}
			}
		}
	})
}

// The profile has a resource group, and the user connects one endpoint twice. The second subnet ID has
// its subscription in upper case. Azure ignores case, so there must be only one endpoint.
func TestCaseOfTheSubscriptionDoesNotDuplicateAnEndpoint(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.sim.AddResourceGroup("apps", "eastus2")
		f.s.defaults.resourceGroup = "apps"
		d := f.s.defaults
		for _, subnet := range []string{d.subnet, strings.Replace(d.subnet, d.subscription, strings.ToUpper(d.subscription), 1)} {
			spec, err := names{}.findOrNew(t.Context(), f.s, wish{subnet: subnet}, "orders")
			f.check(err)
			_, err = f.s.connectInFleet(t.Context(), spec)
			f.check(err)
		}
		if ids := f.inAzure("orders"); len(ids) != 1 {
			t.Errorf("got %q, want one endpoint", ids)
		}
	})
}

// connect takes the subnet from a broken endpoint, and is interrupted after it has deleted that endpoint.
// The same command must resume, or the first run must print the subnet to pass.
func TestInterruptedReplacementWithoutASubnetCanBeResumed(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		id := f.connect(names{}, "orders")
		f.check(f.sim.RejectConnection(id, "by mistake"))
		time.Sleep(time.Hour)
		var warnings []string
		f.s.warn = func(text string) { warnings = append(warnings, text) }
		subnet, w := f.s.defaults.subnet, wish{maxReplacements: 1}
		f.s.defaults.subnet = ""
		spec, err := names{}.findOrNew(t.Context(), f.s, w, id)
		f.check(err)
		f.failCreation("orders")
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Minute)
		defer cancel()
		_, stopped := f.s.connectInFleet(ctx, spec)
		if stopped == nil || len(f.inAzure("orders")) > 0 {
			t.Fatalf("got %v and endpoints %q, want a replacement that stopped halfway", stopped, f.inAzure("orders"))
		}
		f.sim.ClearFaults()
		time.Sleep(time.Hour)
		told := stopped.Error() + "\n" + strings.Join(warnings, "\n")
		if _, err := (names{}).findOrNew(t.Context(), f.s, w, id); err != nil && !strings.Contains(told, subnet) {
			t.Errorf("the same command now fails with %q, and the first run said only: %s", err, told)
		}
	})
}

func TestFailedConnectPrintsTheSubnetOnlyIfItMayBeLost(t *testing.T) {
	for name, c := range map[string]struct {
		replacements            int
		profile, deleting, want bool
	}{
		"replaced": {replacements: 1, want: true}, "deleted by somebody else": {deleting: true, want: true},
		"kept": {}, "subnet in the profile": {replacements: 1, profile: true},
	} {
		t.Run(name, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				id, subnet := f.connect(names{}, "orders"), f.s.defaults.subnet
				f.check(f.sim.RejectConnection(id, "by mistake"))
				time.Sleep(time.Hour)
				if c.deleting {
					_, err := f.another().s.azure.BeginDeletePrivateEndpoint(t.Context(), f.onlyID("orders"), nil)
					f.check(err)
				}
				if !c.profile {
					f.s.defaults.subnet = ""
				}
				var warnings string
				f.s.warn = func(text string) { warnings += text }
				spec, err := names{}.findOrNew(t.Context(), f.s, wish{maxReplacements: c.replacements}, id)
				f.check(err)
				f.failCreation("orders")
				_, err = f.s.connectInFleet(t.Context(), spec)
				if err == nil || strings.Contains(warnings, "add --subnet "+subnet+" --resource-group "+worldGroup) != c.want {
					t.Errorf("got error %v and warnings %q", err, warnings)
				}
			})
		})
	}
}

func TestResumeCommandIncludesTheLostSubnet(t *testing.T) {
	for args, want := range map[string]string{"connect orders": "connect orders --subnet a/b", "connect -- orders": "connect --subnet a/b -- orders"} {
		a := &app{args: strings.Fields(args), resumeFlags: []string{"--subnet", "a/b"}}
		if _, remedy := a.howToResume(exitInterrupted); !strings.HasSuffix(remedy, want) {
			t.Errorf("got %q, want the command %q", remedy, want)
		}
	}
}

package main

import (
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Every command looks for VNET/SUBNET where the flags, then the defaults, then the endpoint's resource
// ID point, and warns if a default leads away from the endpoint.
func TestShortSubnetWithAResourceID(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		ctx, cluster, home := t.Context(), f.s.defaults.cluster, f.s.defaults.subscription
		id := f.connect(names{}, "orders")
		var warnings []string
		f.s.warn = func(text string) { warnings = append(warnings, text) }
		short := wish{subnet: "vnet/default"}
		fleet := func(n names, w wish, entry string) (endpoint.Spec, error) {
			file, err := parseFleet(strings.NewReader("endpoints:\n- endpoint: " + id + entry))
			f.check(err)
			r, err := (&app{}).newFleetRun(ctx, f.s, file, fleetOptions{names: n, wish: w})
			if err != nil {
				return endpoint.Spec{}, err
			}
			warnings = append(warnings, r.warnings...)
			return r.members[0].Spec, nil
		}
		commands := map[string]func(n names) (endpoint.Spec, error){
			"connect and plan": func(n names) (endpoint.Spec, error) {
				if err := n.newNamed(&short)(f.s.defaults, []string{id}); err != nil {
					return endpoint.Spec{}, err
				}
				return n.findOrNew(ctx, f.s, short, id)
			},
			"connect with the profile's subnet": func(n names) (endpoint.Spec, error) {
				f.s.defaults.subnet = short.subnet
				return n.findOrNew(ctx, f.s, wish{}, id)
			},
			"inspect": func(n names) (endpoint.Spec, error) { return n.find(ctx, f.s, short, id) },
			"disconnect": func(n names) (endpoint.Spec, error) {
				d, err := n.findDeletionTwice(ctx, f.s, short, id)
				return d.spec, err
			},
			"fleet entry": func(n names) (endpoint.Spec, error) { return fleet(n, wish{}, "\n  subnet: "+short.subnet) },
			"fleet flag":  func(n names) (endpoint.Spec, error) { return fleet(n, short, "") },
			"fleet with the profile's subnet": func(n names) (endpoint.Spec, error) {
				f.s.defaults.subnet = short.subnet
				return fleet(n, wish{}, "")
			},
		}
		for name, test := range map[string]struct {
			flags               names
			defaults            defaults
			subscription, group string
			warnings            int
		}{
			"nothing set":                {subscription: home, group: worldGroup},
			"no group":                   {defaults: defaults{subscription: guidA}, subscription: home, group: worldGroup},
			"no subscription":            {flags: names{resourceGroup: "hub"}, subscription: home, group: "hub"},
			"defaults that agree":        {defaults: defaults{subscription: home, resourceGroup: strings.ToUpper(worldGroup)}, subscription: home, group: worldGroup},
			"other default group":        {defaults: defaults{subscription: home, resourceGroup: "hub"}, subscription: home, group: "hub", warnings: 1},
			"other default subscription": {flags: names{resourceGroup: worldGroup}, defaults: defaults{subscription: guidA}, subscription: guidA, group: worldGroup, warnings: 1},
			"flags":                      {flags: names{subscription: guidB, resourceGroup: "spoke"}, defaults: defaults{subscription: guidA, resourceGroup: "hub"}, subscription: guidB, group: "spoke"},
		} {
			want := privatelink.SubnetID{SubscriptionID: test.subscription, ResourceGroupName: test.group, VirtualNetworkName: "vnet", Name: "default"}
			for command, resolve := range commands {
				f.s.defaults, warnings = test.defaults, nil
				f.s.defaults.cluster = cluster
				if spec, err := resolve(test.flags); err != nil || !spec.SubnetID.Equal(want) {
					t.Errorf("%s, %s: got subnet %s and error %v, want %s", name, command, spec.SubnetID, err, want)
				} else if len(warnings) != test.warnings || test.warnings > 0 && !strings.Contains(warnings[0], want.String()) {
					t.Errorf("%s, %s: got warnings %q, want %d with the subnet's ID", name, command, warnings, test.warnings)
				}
			}
		}
	})
}

// A malformed resource ID cannot locate VNET/SUBNET, so the error must point to the ID.
func TestShortSubnetWithAMalformedResourceID(t *testing.T) {
	t.Parallel()
	s, w := &session{defaults: defaults{cluster: "1"}}, wish{subnet: "vnet/default"}
	_, existing := names{}.find(t.Context(), s, w, "/subscriptions/"+guidA)
	_, created := names{}.findOrNew(t.Context(), s, w, "/subscriptions/"+guidA)
	for _, err := range []error{existing, created} {
		if exitOf(err) != exitUsage || !strings.Contains(err.Error(), "ENDPOINT") {
			t.Errorf("got %v, want a usage error about ENDPOINT", err)
		}
	}
}

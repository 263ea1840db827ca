package pruning_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// addOrdersInApps adds the endpoint orders to the resource group apps, which is not its subnet's group.
func (p *portal) addOrdersInApps() endpoint.Spec {
	p.Simulator.AddResourceGroup("apps", "eastus2")
	tags := map[string]string{"tidbprivatelink-fleet": owner, "tidbprivatelink-cluster": p.Spec.NodeGroup.Cluster}
	_, err := p.Simulator.AddEndpoint(simulator.Endpoint{Name: "orders", ResourceGroup: "apps", SubnetID: p.Spec.SubnetID.String(), Tags: tags})
	fixture.Check(p.t, err)
	spec := p.spec("orders")
	spec.EndpointID.ResourceGroupName = "apps"
	return spec
}

// short returns a spec with only a name and a subnet.
func (p *portal) short(name string) endpoint.Spec {
	return endpoint.Spec{EndpointID: privatelink.PrivateEndpointID{Name: name}, SubnetID: p.Spec.SubnetID}
}

// pruneWith prunes with more specs in the records, from the read with the number from on.
func (p *portal) pruneWith(from int, more ...endpoint.Spec) ([]endpoint.PruneResult, error) {
	return p.Client.Prune(p.t.Context(), owner, p.Spec.ID().SubscriptionID, func(ctx context.Context) ([]endpoint.Spec, error) {
		specs, err := p.wanted(ctx)
		if p.reads >= from {
			specs = slices.Concat(specs, more)
		}
		return specs, err
	}, nil)
}

func TestSpecThatMayLackItsResourceGroupDeletesNothing(t *testing.T) {
	t.Parallel()
	forms := map[string]func(*portal) endpoint.Spec{
		"name and subnet": func(p *portal) endpoint.Spec { return p.short("orders") },
		"ParseSpec": func(p *portal) endpoint.Spec {
			spec, err := endpoint.ParseSpec(p.Spec.NodeGroup.Cluster, p.Spec.SubnetID.String(), "orders")
			fixture.Check(p.t, err)
			return spec
		},
		"other letter case": func(p *portal) endpoint.Spec {
			spec := p.short("Orders")
			spec.EndpointID.ResourceGroupName = strings.ToUpper(spec.SubnetID.ResourceGroupName)
			spec.SubnetID.Name = strings.ToUpper(spec.SubnetID.Name)
			return spec
		},
	}
	for form, spec := range forms {
		for when, read := range map[string]int{"stored at first": 1, "stored during the wait": 2} {
			run(t, form+"/"+when, 3, 1, func(t *testing.T, p *portal) {
				orders := p.addOrdersInApps()
				_, err := p.pruneWith(read, spec(p))
				wantError(t, err, endpoint.ErrInvalidArgument, orders.ID().String(), "full EndpointID", "Client.Disconnect")
				p.wantLeft(numbered("kept", 0, 3), []string{"old-000", "orders"})
			})
		}
	}
}

func TestRemediesForASpecThatMayLackItsResourceGroup(t *testing.T) {
	t.Parallel()
	run(t, "full EndpointID", 2, 1, func(t *testing.T, p *portal) {
		_, err := p.pruneWith(1, endpoint.Spec{EndpointID: p.addOrdersInApps().ID()})
		fixture.Check(t, err)
		p.wantLeft(numbered("kept", 0, 2), []string{"orders"})
	})
	run(t, "Disconnect", 2, 1, func(t *testing.T, p *portal) {
		fixture.Check(t, p.Client.Disconnect(t.Context(), p.addOrdersInApps(), nil))
		_, err := p.pruneWith(1, p.short("orders"))
		fixture.Check(t, err)
		p.wantLeft(numbered("kept", 0, 2))
	})
}

func TestSpecThatMeansAnotherEndpointProtectsNothing(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		specs    func(p *portal, inApps endpoint.Spec) []endpoint.Spec
		unwanted bool
	}{
		"move into the subnet's group has begun": {func(p *portal, inApps endpoint.Spec) []endpoint.Spec {
			return []endpoint.Spec{p.short("orders"), inApps}
		}, false},
		"move into the subnet's group has ended": {func(p *portal, _ endpoint.Spec) []endpoint.Spec {
			return []endpoint.Spec{p.short(p.add("orders", owner, simulator.EndpointStateActive))}
		}, true},
		"third group": {func(_ *portal, spec endpoint.Spec) []endpoint.Spec {
			spec.EndpointID.ResourceGroupName = "third"
			return []endpoint.Spec{spec}
		}, true},
		"another subnet": {func(p *portal, _ endpoint.Spec) []endpoint.Spec {
			spec := p.short("orders")
			spec.SubnetID.Name = "other"
			return []endpoint.Spec{spec}
		}, true},
		"another name": {func(p *portal, _ endpoint.Spec) []endpoint.Spec { return []endpoint.Spec{p.short("billing")} }, true},
	} {
		run(t, name, 2, 0, func(t *testing.T, p *portal) {
			inApps := p.addOrdersInApps()
			results, err := p.pruneWith(1, test.specs(p, inApps)...)
			var deleted, want []privatelink.PrivateEndpointID
			for _, result := range results {
				deleted = append(deleted, result.Spec.ID())
			}
			if test.unwanted {
				want = append(want, inApps.ID())
			}
			if err != nil || !slices.Equal(deleted, want) {
				t.Errorf("got the deletions %v and %v, want %v", deleted, err, want)
			}
		})
	}
}

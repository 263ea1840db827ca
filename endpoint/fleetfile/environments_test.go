package fleetfile_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// environment adds a resource group with a network, and returns the file "shop" with those defaults.
func (f fixture) environment(group string) *fleetfile.File {
	file := f.shop("orders")
	file.Defaults.ResourceGroup, file.Defaults.Subnet = group, f.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: group})
	return file
}

// wantGroups checks the resource group of each Active endpoint.
func (f fixture) wantGroups(want ...string) {
	f.Helper()
	var got []string
	now := f.Simulator.Snapshot()
	for _, c := range now.Connections {
		id, err := privatelink.ParsePrivateEndpointID(c.EndpointID)
		f.check(err)
		f.equal("ACTIVE", c.State)
		got = append(got, id.ResourceGroupName)
	}
	slices.Sort(got)
	f.equal(want, got)
	f.equal(len(want), len(now.PrivateEndpoints))
}

// wantRemedy checks that a plan is rejected with a remedy.
func (f fixture) wantRemedy(file *fleetfile.File, options fleetfile.PlanOptions, want string) {
	f.Helper()
	plan, err := fleetfile.NewPlan(f.Context(), f.Client, file, &options)
	if plan != nil || !errors.Is(err, endpoint.ErrInvalidArgument) || !strings.Contains(err.Error(), want) {
		f.Fatalf("got %v and %v, want only ErrInvalidArgument with %q", plan, err, want)
	}
}

// Staging's run would delete production's endpoint. The resource group "other" has another team's fleet.
func TestRemediesForANamesake(t *testing.T) {
	t.Parallel()
	for name, remedy := range map[string]struct {
		text            string
		follow          func(f fixture, staging, production *fleetfile.File)
		pruned, deleted []string // the resource groups that keep an endpoint
	}{
		"another environment": {
			text: "give this environment its own name (File.Name), list all of its endpoints, and apply the file with PlanOptions.AdoptFrom shop",
			follow: func(f fixture, staging, _ *fleetfile.File) {
				staging.Name = "shop-staging"
				f.apply(staging, fleetfile.PlanOptions{AdoptFrom: "shop"})
			},
			pruned: []string{"other", "production", "staging"}, deleted: []string{"other", "production"},
		},
		"wrong default": {
			text: `set "resourceGroup: production" and the endpoint's subnet in the entry`,
			follow: func(_ fixture, staging, production *fleetfile.File) {
				staging.Endpoints[0].ResourceGroup, staging.Endpoints[0].Subnet = "production", production.Defaults.Subnet
			},
			pruned: []string{"other", "production"}, deleted: []string{"other"},
		},
		"move": {
			text:   `If nobody needs that endpoint, set "resourceGroup: staging" in the entry to delete it`,
			follow: func(_ fixture, staging, _ *fleetfile.File) { staging.Endpoints[0].ResourceGroup = "staging" },
			pruned: []string{"other", "staging"}, deleted: []string{"other"},
		},
	} {
		for _, options := range []fleetfile.PlanOptions{{Prune: true}, {Delete: true}} {
			t.Run(fmt.Sprintf("%s/Delete=%t", name, options.Delete), func(t *testing.T) {
				test(t, simulator.Options{}, func(f fixture) {
					other, production, staging := f.environment("other"), f.environment("production"), f.environment("staging")
					other.Name = "other"
					for _, file := range []*fleetfile.File{other, production, staging} {
						f.apply(file, fleetfile.PlanOptions{})
					}
					f.wantRemedy(staging, options, remedy.text)
					f.wantGroups("other", "production", "staging")

					remedy.follow(f, staging, production)
					f.apply(staging, options)
					if options.Delete {
						f.wantGroups(remedy.deleted...)
					} else {
						f.wantGroups(remedy.pruned...)
					}
				})
			})
		}
	}
}

func TestRemedyForMissingFieldsSeparatesEnvironments(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		shared := &fleetfile.File{Name: "shop", Endpoints: []fleetfile.Entry{{Endpoint: "orders"}}}
		f.wantRemedy(shared, fleetfile.PlanOptions{}, "give each run its own File.Name, File.Defaults.Cluster, File.Defaults.Subnet.")
		for _, group := range []string{"production", "staging"} {
			defaults := f.environment(group).Defaults
			shared.Name, shared.Defaults.Cluster, shared.Defaults.Subnet = "shop-"+group, defaults.Cluster, defaults.Subnet
			f.apply(shared, fleetfile.PlanOptions{Prune: true})
		}
		f.wantGroups("production", "staging")
		f.apply(shared, fleetfile.PlanOptions{Delete: true})
		f.wantGroups("production")
	})
}

func TestTeardownDeletesListedNamesakes(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		file := f.environment("production")
		tenant := f.environment("tenant").Defaults
		tenant.Endpoint = "orders"
		file.Endpoints = append(file.Endpoints, tenant)
		f.apply(file, fleetfile.PlanOptions{})
		f.wantGroups("production", "tenant")
		f.apply(file, fleetfile.PlanOptions{Delete: true})
		f.wantGroups()
	})
}

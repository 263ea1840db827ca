package fleetfile_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Without its group, an entry refers to another endpoint. The plan shows that, and pruning does not complete the move.
func TestClearedGroupIsTheGroupOfTheSubnet(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		f.Simulator.AddResourceGroup("apps", "eastus2")
		file := f.shop("orders")
		file.Defaults.ResourceGroup = "apps"
		f.apply(file, fleetfile.PlanOptions{})

		file.Defaults.ResourceGroup = ""
		entry := f.plan(file, fleetfile.PlanOptions{}).Entries[0]
		f.equal(f.Spec.SubnetID.ResourceGroupName, entry.Spec.EndpointID.ResourceGroupName)
		f.equal(fleetfile.ChangeCreate, entry.Change)

		plan, err := fleetfile.NewPlan(f.Context(), f.Client, file, &fleetfile.PlanOptions{Prune: true, MaxDeletions: new(1)})
		if plan != nil || !errors.Is(err, endpoint.ErrInvalidArgument) || !strings.Contains(err.Error(), `set "resourceGroup: apps"`) {
			f.Errorf("got %v and %v, want only an error that specifies the endpoint's group", plan, err)
		}
		f.wantEndpoints("orders")
	})
}

// Without a subscription, the search would miss every endpoint that has no registration.
func TestTeardownWithoutEntriesNeedsAClusterAndASubscription(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		f.apply(f.shop("orders"), fleetfile.PlanOptions{})
		file, options := &fleetfile.File{Name: "shop"}, fleetfile.PlanOptions{Delete: true}
		_, err := fleetfile.NewPlan(f.Context(), f.Client, file, &options)
		if !errors.Is(err, endpoint.ErrInvalidArgument) || !strings.Contains(err.Error(), `lacks "cluster", "subscription"`) {
			f.Errorf("got %v, want ErrInvalidArgument with both fields", err)
		}
		f.wantEndpoints("orders")

		file.Defaults = fleetfile.Entry{Cluster: f.Spec.NodeGroup.Cluster, Subscription: f.Spec.SubnetID.SubscriptionID}
		f.apply(file, options)
		f.wantEndpoints()
	})
}

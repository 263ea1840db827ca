package recipes

import (
	"context"
	"reflect"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func connectToNewCluster(ctx context.Context, client *endpoint.Client, subscriptionID, oldClusterID, newClusterID string) error {
	// Omit ClusterIDs, which fails after the old cluster is deleted.
	listed, err := client.List(ctx, &endpoint.ListOptions{Owner: "portal/billing", SubscriptionID: subscriptionID})
	if err != nil {
		return err
	}
	for _, old := range listed {
		spec := old.Endpoint.FullSpec() // keeps the owner, subnet, tags and application security groups
		if spec.NodeGroup.Cluster != oldClusterID {
			continue
		}
		spec.EndpointID.Name += "-restored"
		spec.NodeGroup = endpoint.NodeGroupID{Cluster: newClusterID}    // the old node group is not in this cluster
		spec.PrivateIPAddress, spec.CustomNetworkInterfaceName = "", "" // the old endpoint still uses them
		if _, err := client.Connect(ctx, spec, nil); err != nil {
			return err
		}
	}
	return nil
}

func TestMoveToAnotherCluster(t *testing.T) {
	for name, deleted := range map[string]bool{"old cluster is running": false, "old cluster is deleted": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				check := func(_ any, err error) {
					t.Helper()
					if err != nil {
						t.Fatal(err)
					}
				}
				clouds, ctx := sharedClouds(t, nil), t.Context()
				from, to := clouds.Simulator.AddCluster(simulator.Cluster{}), clouds.Simulator.AddCluster(simulator.Cluster{})
				unrelated := clouds.Spec
				unrelated.Owner = "portal/billing"
				check(clouds.Client.Connect(ctx, unrelated, nil))
				old := unrelated
				old.EndpointID.Name, old.NodeGroup = "billing", endpoint.NodeGroupID{Cluster: from.ClusterID}
				old.PrivateIPAddress, old.CustomNetworkInterfaceName, old.Tags = "10.0.0.50", "billing-nic", map[string]string{"team": "billing"}
				check(clouds.Client.Connect(ctx, old, nil))
				if deleted {
					deletion, err := clouds.TiDB.BeginDeleteCluster(ctx, from.ClusterID, nil)
					check(nil, err)
					check(deletion.PollUntilDone(ctx, nil))
				}

				for range 2 { // the second call changes nothing
					check(nil, connectToNewCluster(ctx, clouds.Client, old.ID().SubscriptionID, from.ClusterID, to.ClusterID))
				}
				listed, err := clouds.Client.List(ctx, &endpoint.ListOptions{Owner: old.Owner, SubscriptionID: old.ID().SubscriptionID})
				check(nil, err)
				specs := map[string]endpoint.Spec{}
				for _, e := range listed {
					specs[e.Endpoint.FullSpec().ID().Name] = e.Endpoint.FullSpec()
					if e.Endpoint.FullSpec().NodeGroup.Cluster == from.ClusterID {
						check(nil, e.Endpoint.Delete(ctx, nil))
					}
				}
				want := old
				want.EndpointID.Name, want.NodeGroup = "billing-restored", endpoint.NodeGroupID{Cluster: to.ClusterID, ID: to.NodeGroupID}
				want.PrivateIPAddress, want.CustomNetworkInterfaceName = "", ""
				if len(specs) != 3 || !reflect.DeepEqual(specs["billing-restored"], want) {
					t.Errorf("got %+v, want billing, tidb and %+v", specs, want)
				}
				if left := inGroup(clouds, old.ID().ResourceGroupName).PrivateEndpoints; len(left) != 2 {
					t.Errorf("got the endpoints %+v after the deletion, want tidb and billing-restored", left)
				}
			})
		})
	}
}

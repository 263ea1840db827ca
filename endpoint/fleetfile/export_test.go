package fleetfile_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A partial file must come with an error, because pruning with it would delete the unread endpoints.
func TestExportOptionsAndPartialResults(t *testing.T) {
	t.Parallel()
	type filter = endpoint.ListOptions
	for name, tt := range map[string]struct {
		filter            filter
		denied            string // a path pattern
		exported, omitted string
		err               error
	}{
		"everything":          {exported: "a b c", omitted: "broken"},
		"cluster":             {filter: filter{ClusterIDs: []string{"2"}}, exported: "c"},
		"resource group":      {filter: filter{ResourceGroupName: "Apps"}, exported: "a"},
		"other subscription":  {filter: filter{SubscriptionID: "00000000-0000-0000-0000-000000000001"}},
		"missing node group":  {filter: filter{ClusterIDs: []string{"2"}, NodeGroupID: "7"}, err: endpoint.ErrNotFound},
		"missing cluster":     {filter: filter{ClusterIDs: []string{"2", "3"}}, exported: "c", err: endpoint.ErrNotFound},
		"unlisted projects":   {denied: "projects", exported: "a b c", omitted: "broken", err: endpoint.ErrPermission},
		"unreadable cluster":  {filter: filter{ClusterIDs: []string{"1", "2"}}, denied: "clusters/1", exported: "c", err: endpoint.ErrPermission},
		"unreadable endpoint": {denied: "privateEndpoints/a", exported: "b c", omitted: "broken", err: endpoint.ErrPermission},
	} {
		t.Run(name, func(t *testing.T) {
			test(t, simulator.Options{}, func(f fixture) {
				f.Simulator.AddCluster(simulator.Cluster{ID: "1"})
				f.Simulator.AddCluster(simulator.Cluster{ID: "2"})
				f.Simulator.AddResourceGroup("apps", "eastus2")
				for _, e := range []simulator.Endpoint{
					{Name: "a", ClusterID: "1", ResourceGroup: "apps"},
					{Name: "b", ClusterID: "1"},
					{Name: "broken", ClusterID: "1", State: simulator.EndpointStateDisconnected},
					{Name: "c", ClusterID: "2"},
				} {
					e.SubnetID = f.Spec.SubnetID.String()
					_, err := f.Simulator.AddEndpoint(e)
					f.check(err)
				}
				if tt.denied != "" {
					f.check(f.Simulator.InjectFault(simulator.Fault{Path: tt.denied, Status: 403, Code: "AuthorizationFailed", Times: -1}))
				}
				var exported, omitted []string
				file, err := fleetfile.Export(f.Context(), f.Client, &fleetfile.ExportOptions{
					ListOptions: tt.filter,
					Omitted:     func(id privatelink.PrivateEndpointID) { omitted = append(omitted, id.Name) },
				})
				if !errors.Is(err, tt.err) {
					f.Errorf("got %v, want %v", err, tt.err)
				}
				for _, entry := range file.Endpoints {
					exported = append(exported, entry.Endpoint)
				}
				f.equal(tt.exported, strings.Join(exported, " "))
				f.equal(tt.omitted, strings.Join(omitted, " "))
			})
		})
	}
}

func TestExportOmitsWithoutACallback(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		_, err := f.AddEndpoint("broken", simulator.EndpointStateDisconnected)
		f.check(err)
		file, err := fleetfile.Export(f.Context(), f.Client, nil)
		f.check(err)
		f.equal(0, len(file.Endpoints))
	})
}

// The endpoint works at one cluster, and its predecessor has left a FAILED registration at the other.
func TestExportOfAnEndpointWithTwoRegistrations(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		old, current string // clusters, which are listed in the order of their IDs
		denied       string // a path pattern
		exported     string // the cluster in the file
		err          error
	}{
		"old one first":             {old: "1", current: "2", exported: "2"},
		"old one last":              {old: "2", current: "1", exported: "1"},
		"unreadable, old one first": {old: "1", current: "2", denied: "/subscriptions/**", err: endpoint.ErrPermission},
		"unreadable, old one last":  {old: "2", current: "1", denied: "/subscriptions/**", err: endpoint.ErrPermission},
		"unreadable service":        {old: "1", current: "2", denied: "clusters/2/**/privateLinkService", err: endpoint.ErrPermission},
		"unreadable old service":    {old: "2", current: "1", denied: "clusters/2/**/privateLinkService", exported: "1", err: endpoint.ErrPermission},
	} {
		t.Run(name, func(t *testing.T) {
			test(t, simulator.Options{}, func(f fixture) {
				f.Simulator.AddCluster(simulator.Cluster{ID: "1"})
				f.Simulator.AddCluster(simulator.Cluster{ID: "2"})
				id := f.Spec.ID()
				_, err := f.Simulator.AddEndpoint(simulator.Endpoint{Name: id.Name, SubnetID: f.Spec.SubnetID.String(), ClusterID: tt.old, State: simulator.EndpointStateFailed})
				f.check(err)
				_, err = f.Azure.BeginDeletePrivateEndpoint(f.Context(), id, nil)
				f.check(err)
				time.Sleep(time.Hour)
				f.addOwned(id.Name, "", tt.current)
				if tt.denied != "" {
					f.check(f.Simulator.InjectFault(simulator.Fault{Path: tt.denied, Status: 403, Code: "AuthorizationFailed", Times: -1}))
				}
				file, err := fleetfile.Export(f.Context(), f.Client, &fleetfile.ExportOptions{
					ClusterIDs: []string{"1", "2"},
					Omitted:    func(privatelink.PrivateEndpointID) { f.Error("the endpoint was reported as not connected") },
				})
				if !errors.Is(err, tt.err) {
					f.Errorf("got %v, want %v", err, tt.err)
				}
				f.equal(tt.exported, file.Defaults.Cluster)
			})
		})
	}
}

func TestExportKeepsTheResourceGroupOfASubnet(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		f.Simulator.AddResourceGroup("apps", "eastus2")
		_, err := f.Simulator.AddEndpoint(simulator.Endpoint{Name: "a", ResourceGroup: "apps", SubnetID: f.Spec.SubnetID.String()})
		f.check(err)
		file, err := fleetfile.Export(f.Context(), f.Client, nil)
		f.check(err)
		f.equal(f.Spec.SubnetID.String(), file.Endpoints[0].Subnet)
	})
}

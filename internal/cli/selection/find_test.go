package selection_test

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/selection"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestExisting(t *testing.T) {
	for name, test := range map[string]struct {
		situation
		want outcome
	}{
		"name": {
			situation{endpoints: have(working("a"), atOtherCluster("b"))},
			selects("a"),
		},
		"resource ID": {
			situation{endpoints: have(working("a"), working("b")), argument: "ID_A"},
			selects("a"),
		},
		"no match": {
			situation{},
			fails("to search Azure"),
		},
		"no match in the default resource group": {
			situation{defaults: inGroupA},
			fails("resourceGroups/a/providers/Microsoft.Network/privateEndpoints/pe"),
		},
		"two matches": {
			situation{endpoints: have(working("a"), working("b"))},
			fails("more than one endpoint"),
		},
		"flag narrows the search": {
			situation{endpoints: have(working("a"), working("b")), flags: locate.Names{ResourceGroup: "b"}},
			selects("b"),
		},
		"flag excludes the match": {
			situation{endpoints: have(working("a")), flags: locate.Names{ResourceGroup: "b"}},
			fails("but the cluster has"),
		},
		"default resource group hides the match": {
			situation{endpoints: have(working("b")), defaults: inGroupA},
			fails("but the cluster has"),
		},
		"another node group": {
			situation{endpoints: have(atOtherNodeGroup("a"))},
			fails("add --node-group"),
		},
		"TiDB Cloud is unavailable": {
			situation{fault: unavailable("privateEndpointConnections")},
			fails("503"),
		},
	} {
		test.run(t, name, func(f *fixture) {
			e, err := selection.Existing(f.Context(), f.session, f.flags, f.argument)
			var group string
			if err == nil {
				group = e.Endpoint.Snapshot().ID.ResourceGroupName
			}
			f.want(test.want, group, err)
		})
	}
}

func TestFindOrNew(t *testing.T) {
	for name, test := range map[string]struct {
		situation
		want outcome
	}{
		"subnet flag": {
			situation{properties: locate.Properties{Subnet: "SUBNET"}},
			selects("network"),
		},
		"default subnet": {
			situation{defaults: subnetAndGroupA},
			selects("network", groupIgnored),
		},
		"subnet of the existing endpoint": {
			situation{endpoints: have(working("a"))},
			selects("a"),
		},
		"no subnet for a name": {
			situation{},
			fails("to create the endpoint, pass --subnet"),
		},
		"no subnet in the default resource group": {
			situation{defaults: inGroupA},
			fails("add --resource-group a"),
		},
		"no subnet for a resource ID": {
			situation{argument: "ID_A"},
			fails("no subnet specified; use --subnet"),
		},
		"unreadable endpoint": {
			situation{argument: "ID_A", fault: denied("privateEndpoints/pe")},
			fails("AuthorizationFailed"),
		},
		"duplicate": {
			situation{endpoints: have(working("a"), atOtherCluster("b")), properties: locate.Properties{Subnet: "SUBNET"}},
			selects("network", "is a duplicate"),
		},
		"existing duplicate": {
			situation{endpoints: have(working("a"), working("network")), properties: locate.Properties{Subnet: "SUBNET"}},
			selects("network"),
		},
		"namesake without a replacement": {
			situation{endpoints: have(working("a"), atOtherNodeGroup("b"))},
			selects("a"),
		},
		"namesake with a replacement": {
			situation{endpoints: have(working("a"), atOtherNodeGroup("b")), properties: locate.Properties{MaxReplacements: 1}},
			fails("pass --node-group"),
		},
		"replacement while the cluster disappears": {
			situation{
				endpoints: have(working("a")), defaults: inSubscription, properties: locate.Properties{MaxReplacements: 1},
				fault: afterReads(1, simulator.Fault{Path: "clusters/1", Status: 404, Code: "49900004", Times: -1}),
			},
			fails("which --max-replacements could delete"),
		},
		"replacement": {
			situation{endpoints: have(working("a")), properties: locate.Properties{MaxReplacements: 1}},
			selects("a"),
		},
	} {
		test.run(t, name, func(f *fixture) {
			spec, err := selection.FindOrNew(f.Context(), f.session, f.flags, f.properties, f.argument)
			f.want(test.want, spec.EndpointID.ResourceGroupName, err)
			if err == nil && !spec.SubnetID.Equal(f.clouds.Spec.SubnetID) {
				f.Errorf("got the subnet %q", spec.SubnetID)
			}
		})
	}
}

// The registration disappears while the response to the first search is delayed.
func TestReplacementRequiresBothSearchesToAgree(t *testing.T) {
	s := situation{endpoints: have(working("b")), properties: locate.Properties{MaxReplacements: 1}}
	s.run(t, "deleted registration", func(f *fixture) {
		c := f.clouds.Simulator.Snapshot().Connections[0]
		f.check(f.clouds.Simulator.InjectFault(simulator.Fault{Kind: simulator.FaultKindDelayReply, Path: "privateEndpointConnections", Delay: 30 * time.Second}))
		_, err := f.clouds.TiDB.BeginDeletePrivateEndpointConnection(f.Context(), c.ClusterID, c.NodeGroupID, c.ID, nil)
		f.check(err)
		time.Sleep(50 * time.Second)
		spec, err := selection.FindOrNew(f.Context(), f.session, f.flags, f.properties, f.argument)
		f.want(fails("which --max-replacements could delete"), spec.EndpointID.ResourceGroupName, err)
	})
}

package selection_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/selection"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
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
			fails("select it with --node-group"),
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
			fails("/resourceGroups/a/providers/Microsoft.Network/privateEndpoints/pe; to create it, use --subnet"),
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
			fails("has the same name, subnet and cluster"),
		},
		"no namesake needs no read of TiDB Cloud": {
			situation{properties: locate.Properties{Subnet: "SUBNET"}, flags: locate.Names{Cluster: "404"}},
			selects("network"),
		},
		"existing duplicate": {
			situation{endpoints: have(working("a"), working("network")), properties: locate.Properties{Subnet: "SUBNET"}},
			selects("network"),
		},
		"namesake at another node group": {
			situation{endpoints: have(working("a"), atOtherNodeGroup("b"))},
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

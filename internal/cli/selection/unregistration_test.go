package selection_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/selection"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Without these errors, disconnect --no-azure would delete the wrong registration, or report that none is left.
func TestUnregistrationInDoubt(t *testing.T) {
	for name, test := range map[string]struct {
		situation
		want outcome
	}{
		"name at another node group": {
			situation{endpoints: have(atOtherNodeGroup("a"))},
			fails("select it with --node-group"),
		},
		"resource ID at another node group": {
			situation{endpoints: have(atOtherNodeGroup("a")), argument: "ID_A"},
			fails("select it with --node-group"),
		},
		"match in the overridden resource group": {
			situation{endpoints: have(working("network"), working("a")), defaults: subnetAndGroupA},
			fails("more than one endpoint", groupIgnored),
		},
		"default resource group hides the match": {
			situation{endpoints: have(working("b")), defaults: inGroupA},
			fails("but the cluster has"),
		},
		"failed search for a hidden match": {
			situation{
				endpoints: have(atOtherNodeGroup("b")), defaults: inGroupA, flags: locate.Names{NodeGroup: "OLAP"},
				fault: simulator.Fault{Path: "OLAP/privateEndpointConnections", Skip: 1, Status: 503, Times: -1},
			},
			fails(searchFailed),
		},
	} {
		test.run(t, name, func(f *fixture) {
			client, err := endpoint.NewClientWithoutAzure(f.clouds.TiDB, nil)
			f.check(err)
			f.session.Client, f.session.Azure, f.session.NoAzure = client, client.Azure(), true
			_, err = selection.FindUnregistration(f.Context(), f.session, f.flags, f.argument)
			f.want(test.want, "", err)
		})
	}
}

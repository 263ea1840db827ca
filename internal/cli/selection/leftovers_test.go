package selection_test

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestLeftoversOfAMissingEndpoint(t *testing.T) {
	for name, test := range map[string]struct {
		situation
		want    outcome
		inDoubt bool
	}{
		"none": {
			situation{defaults: inGroupA},
			selects("a"), false,
		},
		"no subscription": {
			situation{},
			selects("", "Azure was not searched"), false,
		},
		"deleted cluster": {
			situation{defaults: inGroupA, flags: locate.Names{Cluster: "3"}},
			selects("a", "did not find cluster 3"), false,
		},
		"another cluster": {
			situation{endpoints: have(atOtherCluster("b")), defaults: inGroupA},
			selects("a", "--cluster 2"), true,
		},
		"another node group": {
			situation{endpoints: have(atOtherNodeGroup("b")), defaults: inGroupA},
			selects("a", "--cluster 1"), true,
		},
		"mistyped node group": {
			situation{endpoints: have(working("b")), defaults: inGroupA, flags: locate.Names{NodeGroup: "7"}},
			selects("a", "did not find cluster 1 or its node group", "--cluster 1"), true,
		},
		"registered elsewhere, with a namesake in Azure": {
			situation{endpoints: have(unregistered("b"), simulator.Endpoint{ResourceGroup: "a", ClusterID: "2", State: simulator.EndpointStateGone}), argument: "ID_A"},
			selects("a", "--cluster 2", "which is in another resource group"), true,
		},
		"another resource group": {
			situation{endpoints: have(working("b")), defaults: inGroupA, flags: locate.Names{ResourceGroup: "a"}},
			selects("a", "the cluster's endpoint in another resource group"), true,
		},
		"another resource group than the resource ID": {
			situation{endpoints: have(working("b")), argument: "ID_A"},
			selects("a", "the cluster's endpoint in another resource group"), false,
		},
		"only in Azure": {
			situation{endpoints: have(unregistered("b")), defaults: inGroupA, flags: locate.Names{ResourceGroup: "a"}},
			selects("a", "which is in another resource group"), true,
		},
		"another service": {
			situation{endpoints: have(simulator.Endpoint{ClusterID: "2", State: simulator.EndpointStateCreating}), defaults: inGroupA},
			selects("a", "may target another service"), false,
		},
		"unlisted subscription": {
			situation{defaults: inGroupA, fault: denied("privateEndpoints")},
			selects("a", "could not be searched"), false,
		},
		"unlisted node group": {
			situation{defaults: inGroupA, fault: denied("OLAP/privateEndpointConnections")},
			selects("a", "if the endpoint is registered there"), false,
		},
	} {
		test.run(t, name, func(f *fixture) {
			d, err := f.findDeletion()
			f.warnings = d.Warnings
			f.want(test.want, d.Spec.EndpointID.ResourceGroupName, err)
			if d.InDoubt != test.inDoubt {
				f.Errorf("got InDoubt = %t", d.InDoubt)
			}
		})
	}
}

// deleteInAzure deletes the private endpoint in resource group a, and leaves its registration.
func (f *fixture) deleteInAzure() {
	f.Helper()
	id, err := privatelink.ParsePrivateEndpointID(f.placeholders.Replace("ID_A"))
	f.check(err)
	_, err = f.clouds.Azure.BeginDeletePrivateEndpoint(f.Context(), id, nil)
	f.check(err)
	time.Sleep(time.Hour)
}

func TestRemaining(t *testing.T) {
	for name, test := range map[string]struct {
		endpoints    []simulator.Endpoint
		fault        simulator.Fault // starts after the deletion
		unregistered bool
		warnings     []string
		inDoubt      bool
	}{
		"both parts deleted":   {endpoints: have(working("a"), atOtherCluster("b")), unregistered: true},
		"old registration":     {endpoints: have(atOtherCluster("a")), unregistered: true, warnings: []string{"is still registered at another"}},
		"registration remains": {endpoints: have(working("a")), warnings: []string{"still lists a registration"}, inDoubt: true},
		"registered elsewhere": {endpoints: have(atOtherNodeGroup("a")), warnings: []string{"registered at another node group"}, inDoubt: true},
		"registration remains and Azure is unlisted": {
			endpoints: have(working("a")), fault: denied("privateEndpoints"), inDoubt: true,
			warnings: []string{"could not be searched", "still lists a registration"},
		},
		"second search fails": {
			endpoints: have(atOtherNodeGroup("b")), fault: unavailable("/v1beta1/**"), inDoubt: true,
			warnings: []string{"the selected node group could not", "other clusters could not", "node groups of cluster 1 could not", "may target another service", "registered at another node group"},
		},
	} {
		situation{endpoints: test.endpoints, defaults: inGroupA}.run(t, name, func(f *fixture) {
			d, err := f.findDeletion()
			f.deleteInAzure()
			if test.fault.Status != 0 {
				f.check(f.clouds.Simulator.InjectFault(test.fault))
			}
			left := d.Remaining(f.Context(), f.session, test.unregistered)
			f.warnings = left.Warnings
			f.want(selects("a", test.warnings...), d.Spec.EndpointID.ResourceGroupName, err)
			if left.InDoubt != test.inDoubt {
				f.Errorf("got InDoubt = %t", left.InDoubt)
			}
		})
	}
}

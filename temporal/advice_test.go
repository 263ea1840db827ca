package temporal

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Another team's endpoint has the name of a member, in another subnet. Remove keeps that endpoint, and the
// member's error offers no way around the ownership check.
func TestRemoveWarnsThatANamesakeMayBeInUse(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := drive(t)
		_, err := d.clouds.AddEndpoint(d.clouds.Spec.EndpointID.Name, simulator.EndpointStateActive)
		d.must(err)
		_, err = d.clouds.Simulator.AddSubnet(d.clouds.Spec.SubnetID.String(), "ours", "")
		d.must(err)
		ours := d.clouds.Spec
		ours.SubnetID.Name = "ours"
		d.setSpec(ours)
		d.settle()
		d.remove()
		d.settle()

		const want = "; check the cluster, the node group, the subnet and the endpoint name. " +
			"Make sure that the endpoint is yours, because it may be in use and a deletion drops its connections"
		member, _ := d.listed()
		if !errors.Is(member.Err(), endpoint.ErrMismatch) || !strings.HasSuffix(member.Error, want) || d.deletions() != 0 {
			t.Errorf("got %d deletions and the error %q, want no deletion and the remedy %q", d.deletions(), member.Error, want)
		}
	})
}

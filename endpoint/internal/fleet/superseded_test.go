package fleet_test

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

func TestSetSupersededSkipsOnlyTheCheckOfAddresses(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Spec.Owner = "portal/shop"
		specs := w.Specs(3)
		specs[0].PrivateIPAddress = "10.0.0.9"
		member, sameAddress, invalid, otherOwner := specs[0], specs[1], specs[2], specs[0]
		sameAddress.PrivateIPAddress = member.PrivateIPAddress
		invalid.NodeGroup = endpoint.NodeGroupID{}
		otherOwner.Owner = "portal/interns"

		var fleet endpoint.Fleet
		fixture.Check(t, fleet.Set(member))
		for _, spec := range []endpoint.Spec{sameAddress, invalid, otherOwner} {
			if err := fleet.Check(spec); !errors.Is(err, endpoint.ErrInvalidArgument) {
				t.Fatalf("Check of %s: got %v, want ErrInvalidArgument", spec.EndpointID.Name, err)
			}
		}
		fleet.SetSuperseded(invalid, otherOwner, sameAddress)

		var got []string
		for _, m := range fleet.Members() {
			got = append(got, m.Spec.EndpointID.Name+" of "+m.Spec.Owner)
		}
		if want := []string{"tidb0 of portal/shop", "tidb1 of portal/shop"}; !slices.Equal(got, want) {
			t.Errorf("the members are %q, want %q", got, want)
		}
	})
}

package temporal

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A lost step creates an endpoint from the fourth spec. If a seventh pushed that spec out of the queue, the Remove
// that follows could not delete the endpoint.
func TestSeventhPendingSpecIsRejected(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := drive(t)
		theirs := d.clouds.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: "theirs"})
		_, err := d.clouds.Simulator.AddEndpoint(simulator.Endpoint{Name: d.ids[0].Name, SubnetID: theirs})
		d.must(err)
		inNewSubnet := func(i int) endpoint.Spec {
			spec := d.clouds.Spec
			spec.SubnetID, err = privatelink.ParseSubnetID(d.clouds.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{Name: fmt.Sprint("vnet-", i)}))
			d.must(err)
			return spec
		}
		for i := range maxSpecs {
			if d.setSpec(inNewSubnet(i)); i == maxSpecs/2 {
				d.attempt()
				d.lose()
				d.remove()
			}
		}
		if d.privateEndpoints() != 2 {
			t.Fatal("the lost step has created no endpoint")
		}
		last := inNewSubnet(maxSpecs)
		if err := d.checkSpecs(nil, []endpoint.Spec{last}); !errors.Is(err, endpoint.ErrConflict) {
			t.Errorf("got the error %v, want ErrConflict", err)
		}

		d.settle()
		d.setSpec(last)
		d.remove()
		d.settle()
		if left := d.clouds.Simulator.Snapshot().PrivateEndpoints; len(left) != 1 || left[0].SubnetID != theirs {
			t.Errorf("got %+v, want only the other team's endpoint", left)
		}
	})
}

func TestEditOfThePendingSpecIsNotAnotherSpec(t *testing.T) {
	t.Parallel()
	var e entity
	var last endpoint.Spec
	for i := range maxSpecs {
		last = at("a", fmt.Sprint("10.7.0.", 10+i))
		e.set([]endpoint.Spec{last}, Config{})
	}
	last.Tags = map[string]string{"team": "orders"}
	if err := e.checkSpecs(nil, []endpoint.Spec{last, spec("b")}); err != nil {
		t.Error(err)
	}
}

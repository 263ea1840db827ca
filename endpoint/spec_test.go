package endpoint_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// A spec that gives its endpoint a name alone takes subscription and group from the subnet, for
// every verb.
func TestSpecTakesTheGroupOfItsSubnet(t *testing.T) {
	t.Parallel()
	all := fixture.Connectors()
	all["StepFleet"] = func(ctx context.Context, w *fixture.Clouds) error {
		return fixture.StepAll(ctx, w, false, endpoint.StepFleetOptions{})
	}
	all["CreateEndpoint"] = func(ctx context.Context, w *fixture.Clouds) error {
		service, err := w.Client.Service(ctx, w.Spec.NodeGroup, nil)
		if err == nil {
			_, err = service.CreateEndpoint(ctx, w.Spec, nil)
		}
		return err
	}
	for verb, connect := range all {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				whole := w.Spec.EndpointID
				w.Spec.EndpointID = privatelink.PrivateEndpointID{Name: whole.Name}
				fixture.Check(t, connect(t.Context(), w))
				if verb == "Plan" {
					return
				}
				if made := w.Sim.Snapshot().PrivateEndpoints; len(made) != 1 || made[0].ID != whole.String() {
					t.Errorf("%+v, want %s", made, whole)
				}
				fixture.Check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
				if left := w.Sim.Snapshot().PrivateEndpoints; len(left) != 0 {
					t.Errorf("%+v is left", left)
				}
			})
		})
	}
	if _, err := endpoint.NewClientWithCredentials(nil, nil, nil); !errors.Is(err, endpoint.ErrInvalidArgument) {
		t.Errorf("without credentials: %v", err)
	}
}

func TestParseSpec(t *testing.T) {
	t.Parallel()
	const (
		network = "/subscriptions/11111111-1111-1111-1111-111111111111/resourceGroups/g/providers/Microsoft.Network/"
		subnet  = network + "virtualNetworks/v/subnets/s"
		id      = network + "privateEndpoints/tidb"
	)
	for name, test := range map[string]struct{ cluster, subnet, endpoint, problems string }{
		"a name":             {"1", subnet, "tidb", ""},
		"a resource ID":      {"1", subnet, id, ""},
		"without a subnet":   {"1", "", id, ""},
		"pasted":             {`"1"` + "\r\n", " " + subnet + "\n", " tidb\r", ""},
		"a name alone":       {"1", "", "tidb", "subnet"},
		"no name":            {"1", subnet, "", "name"},
		"in the wrong order": {"", id, subnet, "cluster subnet endpoint"},
	} {
		spec, err := endpoint.ParseSpec(test.cluster, test.subnet, test.endpoint)
		if test.problems == "" && (err != nil || spec.NodeGroup.Cluster != "1" || spec.EndpointID.String() != id || test.subnet != "" && spec.SubnetID.String() != subnet) {
			t.Errorf("%s: %+v, %v", name, spec, err)
		}
		for problem := range strings.FieldsSeq(test.problems) {
			if !errors.Is(err, endpoint.ErrInvalidArgument) || !strings.Contains(err.Error(), problem) {
				t.Errorf("%s: %v, want a problem with the %s", name, err, problem)
			}
		}
	}
}

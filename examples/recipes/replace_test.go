package recipes

import (
	"context"
	"errors"
	"reflect"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func replace(ctx context.Context, client *endpoint.Client, broken *endpoint.Endpoint) (*endpoint.Endpoint, error) {
	spec := broken.FullSpec()
	spec.MaxReplacements = 1
	return client.Connect(ctx, spec, nil)
}

func TestReplaceKeepsSettings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := sharedClouds(t, nil)
		spec := clouds.Spec
		spec.PrivateIPAddress = "10.0.0.50"
		spec.CustomNetworkInterfaceName = "orders-nic"
		spec.Tags = map[string]string{"team": "billing"}
		spec.Owner = "portal/payments"
		old, err := clouds.Client.Connect(t.Context(), spec, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := clouds.Simulator.DisconnectConnection(spec.ID().String()); err != nil {
			t.Fatal(err)
		}

		broken, err := clouds.Client.Get(t.Context(), clouds.Spec, nil) // without the owner
		if err != nil {
			t.Fatal(err)
		}
		replacement, err := replace(t.Context(), clouds.Client, broken.Endpoint)
		if err != nil {
			t.Fatal(err)
		}
		spec.NodeGroup = old.FullSpec().NodeGroup
		if got := replacement.FullSpec(); !reflect.DeepEqual(got, spec) {
			t.Errorf("got %+v, want %+v", got, spec)
		}
	})
}

func TestReplaceInEveryBrokenState(t *testing.T) {
	for state, want := range map[simulator.EndpointState]error{
		simulator.EndpointStateFailed:       nil,
		simulator.EndpointStateRejected:     nil,
		simulator.EndpointStateDisconnected: nil,
		simulator.EndpointStateWrongAddress: nil,
		simulator.EndpointStateGone:         endpoint.ErrInvalidArgument,
	} {
		synctest.Test(t, func(t *testing.T) {
			clouds := sharedClouds(t, &endpointtest.Options{EndpointState: state})
			broken, err := clouds.Client.Get(t.Context(), clouds.Spec, nil)
			if err != nil {
				t.Fatal(err)
			}
			replacement, err := replace(t.Context(), clouds.Client, broken.Endpoint)
			if !errors.Is(err, want) {
				t.Fatalf("%s: got %v, want %v", state, err, want)
			}
			if state == simulator.EndpointStateGone {
				clouds.Spec.MaxReplacements = 1
				if replacement, err = clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
					t.Fatal(err)
				}
			}
			stored, err := clouds.Azure.GetPrivateEndpoint(t.Context(), clouds.Spec.ID(), nil)
			if err != nil || stored.StaticIPAddress || replacement.Status() != endpoint.StatusActive {
				t.Errorf("%s: got %v, %+v and %v, want an Active endpoint with a dynamic address", state, replacement, stored, err)
			}
		})
	}
}

package recipes

import (
	"context"
	"reflect"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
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
		old, err := clouds.Client.Connect(t.Context(), spec, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := clouds.Simulator.DisconnectConnection(spec.ID().String()); err != nil {
			t.Fatal(err)
		}

		replacement, err := replace(t.Context(), clouds.Client, old)
		if err != nil {
			t.Fatal(err)
		}
		spec.NodeGroup = old.Spec().NodeGroup
		if got := replacement.FullSpec(); !reflect.DeepEqual(got, spec) {
			t.Errorf("got %+v, want %+v", got, spec)
		}
	})
}

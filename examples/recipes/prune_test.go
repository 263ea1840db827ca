package recipes

import (
	"context"
	"errors"
	"path"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

func prune(ctx context.Context, client *endpoint.Client, keep map[string]bool) error {
	listed, err := client.List(ctx, nil)
	if err != nil {
		return err
	}
	var unwanted []endpoint.Spec
	for _, l := range listed {
		if spec := l.Endpoint.FullSpec(); spec.Owner == "portal/payments" && !keep[spec.EndpointID.Name] {
			unwanted = append(unwanted, spec)
		}
	}
	for result := range client.DisconnectAll(ctx, unwanted, nil) {
		err = errors.Join(err, result.Err)
	}
	return err
}

func TestPruneDeletesOnlyTheOwnersUnwantedEndpoints(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := sharedClouds(t, nil)
		for name, owner := range map[string]string{
			"kept": "portal/payments", "orders": "portal/payments", "reports": "portal/payments",
			"interns": "portal/interns", "shop": "fleetfile/shop", "unowned": "",
		} {
			spec := clouds.Spec
			spec.EndpointID.Name, spec.Owner = name, owner
			if _, err := clouds.Client.Connect(t.Context(), spec, nil); err != nil {
				t.Fatal(err)
			}
		}

		if err := prune(t.Context(), clouds.Client, map[string]bool{"kept": true}); err != nil {
			t.Fatal(err)
		}
		left := inGroup(clouds, clouds.Spec.ID().ResourceGroupName)
		var names []string
		for _, e := range left.PrivateEndpoints {
			names = append(names, path.Base(e.ID))
		}
		slices.Sort(names)
		if want := []string{"interns", "kept", "shop", "unowned"}; !slices.Equal(names, want) || len(left.Connections) != len(want) {
			t.Errorf("got the endpoints %v and %d registrations, want both for %v", names, len(left.Connections), want)
		}
	})
}

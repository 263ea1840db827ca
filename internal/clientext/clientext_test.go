package clientext_test

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/clientext"
	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
)

func TestFleetClientDeletesOnlyWhatItsFleetOwns(t *testing.T) {
	for fleet, want := range map[string]error{"shop": nil, "billing": endpoint.ErrMismatch, "": endpoint.ErrMismatch} {
		synctest.Test(t, func(t *testing.T) {
			clouds := endpointtest.ForTest(t, nil)
			clouds.Spec.Tags = map[string]string{ownertag.Fleet: "shop"}
			if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
				t.Fatal(err)
			}
			err := clientext.ForFleet(clouds.Client, ownertag.Policy{Fleet: fleet}).Disconnect(t.Context(), clouds.Spec, nil)
			kept := len(clouds.Simulator.Snapshot().PrivateEndpoints) == 1
			if !errors.Is(err, want) || kept != (want != nil) {
				t.Errorf("fleet %q: got %v, and kept is %t; want %v", fleet, err, kept, want)
			}
			if err := clouds.Client.Disconnect(t.Context(), clouds.Spec, nil); err != nil {
				t.Errorf("the policy of fleet %q affects the original client: %v", fleet, err)
			}
		})
	}
}

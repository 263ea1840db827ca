package runner_test

import (
	"context"
	"errors"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// Like an application that follows the manual, the test finishes the failed deletions of the previous call.
func TestPruneCrashMatrix(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	var kept endpoint.Spec
	var host string
	var unfinished []endpoint.Spec
	crashMatrix(t, func(t *testing.T, w *fixture.Clouds) {
		w.Spec.Owner = "portal/payments"
		unwanted := w.Spec
		w.Spec.EndpointID.Name = "kept"
		kept, host, unfinished = w.Spec, w.Connect(t).Snapshot().Connection.Host, nil
		w.Spec = unwanted
		w.Connect(t)
	}, func(ctx context.Context, w *fixture.Clouds) (err error) {
		for result := range w.Client.DisconnectAll(ctx, unfinished, nil) {
			err = errors.Join(err, result.Err)
		}
		wanted := func(context.Context) ([]endpoint.Spec, error) { return []endpoint.Spec{kept}, nil }
		results, failed := w.Client.Prune(ctx, kept.Owner, kept.ID().SubscriptionID, wanted, nil)
		for _, result := range results {
			if result.Err != nil && result.Deleted != (endpoint.Deleted{}) {
				unfinished = append(unfinished, result.Spec)
			}
		}
		return errors.Join(err, failed)
	}, func(t *testing.T, w *fixture.Clouds) {
		now := w.Sim.Snapshot()
		if len(now.PrivateEndpoints) != 1 || len(now.Connections) != 1 || now.Connections[0].Host != host || now.PrivateEndpoints[0].ID != kept.ID().String() {
			t.Fatalf("got %+v and %+v, want only the kept endpoint", now.PrivateEndpoints, now.Connections)
		}
	})
}

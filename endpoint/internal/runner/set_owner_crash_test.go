package runner_test

import (
	"context"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// The endpoint is a request, which must still await approval after any interruption.
func TestSetOwnerCrashMatrix(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	for name, owners := range map[string]struct{ from, to string }{
		"first owner": {"", "portal/payments"}, "another owner": {"fleetfile/shop", "portal/payments"}, "no owner": {"fleetfile/shop", ""},
	} {
		t.Run(name, func(t *testing.T) {
			var want endpoint.EndpointSnapshot
			crashMatrix(t, func(t *testing.T, w *fixture.Clouds) {
				time.Sleep(10 * time.Minute) // until the service is Active
				w.Spec.Owner = owners.from
				w.Create(t)
				time.Sleep(10 * time.Minute) // until TiDB Cloud has discovered the endpoint
				want = w.Existing(t).Snapshot()
				want.Owner, w.Spec.Owner = owners.to, ""
			}, func(ctx context.Context, w *fixture.Clouds) error {
				found, err := w.Client.Get(ctx, w.Spec, nil)
				if err != nil {
					return err
				}
				return found.Endpoint.SetOwner(ctx, owners.from, owners.to, nil)
			}, func(t *testing.T, w *fixture.Clouds) {
				w.Restart(t)
				if got := w.Existing(t).Snapshot(); got.Owner != want.Owner || got.Connection != want.Connection {
					t.Fatalf("got %+v, want %+v", got, want)
				}
			})
		})
	}
}

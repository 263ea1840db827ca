package clientext_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/clientext"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A Disconnect times out when it has almost confirmed that nothing exists. A fleet then creates the endpoint,
// which stale reads hide. The next Disconnect must not count the reads that preceded the creation.
func TestFleetClientInvalidatesAnUnfinishedDisconnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lag := simulator.ReadLag{Azure: time.Minute, TiDBCloud: time.Minute, Steady: true}
		clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{ReadLag: lag}})
		time.Sleep(time.Hour)
		within := func(d time.Duration) context.Context {
			ctx, cancel := context.WithTimeout(t.Context(), d)
			t.Cleanup(cancel)
			return ctx
		}
		if err := clouds.Client.Disconnect(within(110*time.Second), clouds.Spec, nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("Disconnect: got %v, want a timeout", err)
		}
		fleet := clientext.StoppedBy(clouds.Client, nil)
		_, err := fleet.Connect(within(20*time.Second), clouds.Spec, nil)
		if created := len(clouds.Simulator.Snapshot().PrivateEndpoints); !errors.Is(err, context.DeadlineExceeded) || created != 1 {
			t.Fatalf("Connect: got %v and %d endpoints, want a timeout and 1", err, created)
		}
		if err := clouds.Client.Disconnect(within(30*time.Second), clouds.Spec, nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("Disconnect during the lag: got %v, want a timeout", err)
		}
		err = clouds.Client.Disconnect(t.Context(), clouds.Spec, nil)
		if left := len(clouds.Simulator.Snapshot().PrivateEndpoints); err != nil || left != 0 {
			t.Errorf("got %v and %d endpoints, want no error and none", err, left)
		}
	})
}

package servertest

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"go.temporal.io/sdk/client"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// partition cuts off a worker's heartbeats at its first DELETE, which hangs until the worker gives up.
type partition struct {
	sim           *simulator.Simulator
	begun, healed atomic.Bool
	gaveUp        chan error
}

// Do implements policy.Transporter.
func (p *partition) Do(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodDelete || p.begun.Swap(true) {
		return p.sim.Do(r)
	}
	<-r.Context().Done()
	p.gaveUp <- r.Context().Err()
	return nil, r.Context().Err()
}

// CheckCallAllowed implements the TrafficController of client.Options.
func (p *partition) CheckCallAllowed(_ context.Context, method string, _, _ any) error {
	if p.begun.Load() && !p.healed.Load() && strings.HasSuffix(method, "/RecordActivityTaskHeartbeat") {
		return context.DeadlineExceeded
	}
	return nil
}

// A worker whose heartbeats are lost stops its step and begins no other, until its connection is restored.
func TestWorkerStopsWhileHeartbeatsAreLost(t *testing.T) {
	t.Parallel()
	config := quick()
	config.HeartbeatTimeout = 5 * time.Second // with a shorter timeout, two attempts can overlap
	w := newWorld(t, config)
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	network := &partition{sim: w.sim, gaveUp: make(chan error, 1)}
	clouds := endpointtest.ForTest(t, &endpointtest.Options{World: w.sim, EndpointState: simulator.EndpointStateActive, ClientOptions: azcore.ClientOptions{Transport: network}})
	connection, err := client.NewLazyClient(client.Options{HostPort: w.server.address, Logger: quiet{}, TrafficController: network})
	w.must(err)
	t.Cleanup(connection.Close)
	w.resolving(connection, func(context.Context, string) (*endpoint.Client, error) { return clouds.Client, nil })
	w.must(w.fleets.Set(ctx, key, clouds.Spec))
	w.until(ctx, ready(1))

	w.must(w.fleets.Remove(ctx, key, clouds.Spec.ID()))
	select {
	case err := <-network.gaveUp:
		if !errors.Is(err, context.Canceled) {
			t.Fatalf("the request ended with %v, want a cancellation", err)
		}
	case <-ctx.Done():
		t.Fatal("no DELETE was interrupted")
	}
	w.until(ctx, retrying)
	w.must(w.fleets.Pause(ctx, key))
	w.check(1)

	network.healed.Store(true)
	w.must(w.fleets.Resume(ctx, key))
	w.until(ctx, func(s temporal.Status) bool { return s.Ready == 0 && len(w.sim.Snapshot().PrivateEndpoints) == 0 })
}

package tolerance

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The client must not skip a check because TiDB Cloud does not offer it.
func TestMissingCheckIsNoApproval(t *testing.T) {
	unimplemented := validation.then(respond(501, `{"code":12,"message":"not implemented","details":[]}`))
	inWorld(t, "a deletion needs the role check", simulator.EndpointStateActive, func(t *testing.T, w *world) {
		w.cloud.change = all(unimplemented, deletion.then(denied))
		if err := w.Client.Disconnect(t.Context(), w.Spec, nil); err == nil || !w.truth(w.Spec).works() {
			t.Errorf("Disconnect returns %v, and leaves %+v", err, w.truth(w.Spec))
		}
	})
	inWorld(t, "a mistyped endpoint does not pass Verify", "", func(t *testing.T, w *world) {
		for _, w.cloud.change = range []change{unimplemented, wildcardList.then(invalid)} {
			e, err := w.find(w.ClientWithoutAzure)
			check(t, err)
			if w.verify(e, "10.0.0.9") == nil {
				t.Error("Verify passes")
			}
		}
	})
	inWorld(t, "an endpoint of another cluster does not pass Verify", simulator.EndpointStateActive, func(t *testing.T, w *world) {
		e, err := w.find(w.Client)
		check(t, err)
		address := e.Snapshot().PrivateIPAddress
		w.Spec.NodeGroup.Cluster = w.Simulator.AddCluster(simulator.Cluster{}).ClusterID
		w.cloud.change = wildcardList.then(invalid)
		e, err = w.find(w.ClientWithoutAzure)
		check(t, err)
		if w.verify(e, address) == nil {
			t.Error("Verify passes")
		}
	})
}

// Tolerating slower clouds must not delay these results.
func TestFailuresStayQuick(t *testing.T) {
	wait := func(ctx context.Context, e *endpoint.Endpoint) error { return e.WaitUntilActive(ctx, nil) }
	accept := func(ctx context.Context, e *endpoint.Endpoint) error {
		return e.Accept(ctx, &endpoint.AcceptOptions{PrivateIPAddress: "10.0.0.9"})
	}
	for _, c := range []struct {
		name   string
		state  simulator.EndpointState
		change change
		call   func(context.Context, *endpoint.Endpoint) error
		within time.Duration
		want   error
	}{
		{"waiting for a Failed endpoint", simulator.EndpointStateFailed, nil, wait, 5 * time.Second, endpoint.ErrUnusable},
		{"accepting a mistyped endpoint", "", nil, accept, 3 * time.Minute, endpoint.ErrInvalidArgument},
		{"waiting without a host name", simulator.EndpointStateActive, each("", set("host", "")), wait, 3 * time.Minute, nil},
	} {
		inWorld(t, c.name, c.state, func(t *testing.T, w *world) {
			w.cloud.change = c.change
			e, err := w.find(w.ClientWithoutAzure)
			check(t, err)
			start := time.Now()
			if err := c.call(t.Context(), e); !errors.Is(err, c.want) || time.Since(start) > c.within {
				t.Errorf("%s: got %v after %v, want %v within %v", c.name, err, time.Since(start), c.want, c.within)
			}
		})
	}
}

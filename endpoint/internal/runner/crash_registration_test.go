package runner_test

import (
	"context"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// withoutAzure returns a process that finds the cluster and the endpoint with only the API key, and then acts.
func withoutAzure(act func(context.Context, *endpoint.Endpoint) error) func(context.Context, *fixture.Clouds) error {
	return func(ctx context.Context, w *fixture.Clouds) error {
		client, err := endpoint.NewClientWithoutAzure(w.Client.TiDB(), nil)
		if err != nil {
			return err
		}
		if _, err := client.FindCluster(ctx, w.Spec.NodeGroup.Cluster, nil); err != nil {
			return err
		}
		listed, err := client.Get(ctx, w.Spec, nil)
		if err != nil {
			return err
		}
		return act(ctx, listed.Endpoint)
	}
}

func createForApproval(t *testing.T, w *fixture.Clouds) {
	t.Helper()
	time.Sleep(10 * time.Minute) // until the service is Active
	w.Create(t)
	time.Sleep(10 * time.Minute) // until TiDB Cloud has discovered the endpoint
}

func wantOnlyThePrivateEndpoint(t *testing.T, w *fixture.Clouds) {
	t.Helper()
	time.Sleep(time.Minute) // one wrong read can end the wait for a deletion that TiDB Cloud has accepted
	if now := w.Sim.Snapshot(); len(now.PrivateEndpoints) != 1 || len(now.Connections) != 0 {
		t.Fatalf("%d private endpoints and %d connections are left", len(now.PrivateEndpoints), len(now.Connections))
	}
}

func TestAcceptWithoutAzureCrashMatrix(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	crashMatrix(t, createForApproval, withoutAzure(func(ctx context.Context, ep *endpoint.Endpoint) error {
		if err := ep.Accept(ctx, &endpoint.AcceptOptions{PrivateIPAddress: "10.0.0.4"}); err != nil {
			return err
		}
		return ep.WaitUntilActive(ctx, nil)
	}), func(t *testing.T, w *fixture.Clouds) { t.Helper(); w.WantConnected(t) })
}

func TestRejectCrashMatrix(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	reject := func(ctx context.Context, ep *endpoint.Endpoint) error { return ep.Reject(ctx, nil) }
	crashMatrix(t, createForApproval, withoutAzure(reject), wantOnlyThePrivateEndpoint)
}

func TestUnregisterWithoutAzureCrashMatrix(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	unregister := func(ctx context.Context, ep *endpoint.Endpoint) error { return ep.Unregister(ctx, nil) }
	crashMatrix(t, func(t *testing.T, w *fixture.Clouds) { t.Helper(); w.Connect(t) }, withoutAzure(unregister), wantOnlyThePrivateEndpoint)
}

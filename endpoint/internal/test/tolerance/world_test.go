package tolerance

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// world has a cluster, and clients whose responses pass through a change.
type world struct {
	*endpointtest.Clouds
	difference
	t     *testing.T
	cloud *cloud
}

// newLoneWorld returns a world without other endpoints.
func newLoneWorld(t *testing.T, d difference, state simulator.EndpointState) *world {
	t.Helper()
	sim := simulator.New(&d.options)
	c := &cloud{sim: sim, change: d.change, turn: make(chan struct{}, 1)}
	clouds, err := endpointtest.New(&endpointtest.Options{World: sim, EndpointState: state, ClientOptions: fixture.RequirePauses(t.Errorf, azcore.ClientOptions{Transport: c})})
	check(t, err)
	clouds.Spec.NodeGroup.ID = "" // most users specify only the cluster
	key := sim.AddAPIKey(simulator.RoleOrganizationOwner)
	credential, err := tidbcloud.NewCredential(key.Public, string(key.Private))
	check(t, err)
	c.direct, err = tidbcloud.NewClient(credential, &tidbcloud.ClientOptions{Transport: sim})
	check(t, err)
	return &world{Clouds: clouds, difference: d, t: t, cloud: c}
}

// newWorld returns a world with two other endpoints, which must be unchanged when the test ends.
func newWorld(t *testing.T, d difference, state simulator.EndpointState) *world {
	t.Helper()
	w := newLoneWorld(t, d, state)
	for _, state := range []simulator.EndpointState{simulator.EndpointStateActive, simulator.EndpointStateDiscovered} {
		bystander, err := w.AddEndpoint("bystander-"+string(state), state)
		check(t, err)
		before := w.truth(bystander)
		t.Cleanup(func() {
			if after := w.truth(bystander); after != before {
				t.Errorf("another endpoint has changed from %v to %v", before, after)
			}
		})
	}
	return w
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// truth is the real status of an endpoint in each cloud, and its registration ID. A missing resource gives "".
type truth struct{ azure, tidbCloud, registration string }

func (w *world) truth(spec endpoint.Spec) (got truth) {
	now, id := w.Simulator.Snapshot(), spec.ID().String()
	for _, e := range now.PrivateEndpoints {
		if strings.EqualFold(e.ID, id) {
			got.azure = e.ConnectionStatus
		}
	}
	for _, c := range now.Connections {
		if strings.EqualFold(c.EndpointID, id) {
			got.tidbCloud, got.registration = c.State, c.ID
		}
	}
	return got
}

func (t truth) works() bool          { return t.azure == "Approved" }
func (t truth) awaitsApproval() bool { return t.azure == "Pending" }
func (t truth) withdrawn() bool      { return t.azure != "Approved" && t.tidbCloud == "" }
func (t truth) gone() bool           { return t == truth{} }

// require fails the test if a call has reported a success that is not true.
func (w *world) require(claim func(truth) bool, call string, specs ...endpoint.Spec) {
	for _, spec := range specs {
		if now := w.truth(spec); !claim(now) {
			w.t.Errorf("%s succeeded, but the clouds have %+v", call, now)
		}
	}
}

// call gives f 45 minutes, and names it in its error.
func (w *world) call(name string, f func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(w.t.Context(), 45*time.Minute)
	defer cancel()
	began := time.Now()
	if err := f(ctx); err != nil {
		return fmt.Errorf("%s failed after %v: %w", name, time.Since(began).Round(time.Second), err)
	}
	return nil
}

// inWorld runs f in virtual time, with an endpoint in a state and clouds that do not differ yet.
func inWorld(t *testing.T, name string, state simulator.EndpointState, f func(*testing.T, *world)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { f(t, newWorld(t, difference{}, state)) })
	})
}

// deleteWithPoller deletes the registration with package tidbcloud alone.
func (w *world) deleteWithPoller(c endpoint.Connection) error {
	return w.call("the poller", func(ctx context.Context) error {
		poller, err := w.TiDB.BeginDeletePrivateEndpointConnection(ctx, c.NodeGroup.Cluster, c.NodeGroup.ID, c.ID, nil)
		if err == nil {
			_, err = poller.PollUntilDone(ctx, nil)
		}
		return err
	})
}

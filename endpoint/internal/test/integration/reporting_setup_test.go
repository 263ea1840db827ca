package integration

import (
	"context"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// subject is an endpoint in a known state.
type subject struct {
	fixture simulator.EndpointState
	state   endpoint.State
	code    endpoint.Code // of an error about this state
}

// undiscovered is the fixture of the endpoint that CreateEndpoint returns. Azure has provisioned it, and TiDB
// Cloud does not list it yet.
const undiscovered simulator.EndpointState = "Undiscovered"

// name tells the two kinds of unregistered endpoints apart.
func (s subject) name() string {
	if s.state == endpoint.StateUnregistered {
		return string(s.fixture)
	}
	return string(s.state)
}

var subjects = []subject{
	{simulator.EndpointStateActive, endpoint.StateActive, ""},
	{simulator.EndpointStateCreating, endpoint.StateUnregistered, endpoint.CodeNotReady},
	{undiscovered, endpoint.StateUnregistered, endpoint.CodeNotReady},
	{simulator.EndpointStateDiscovered, endpoint.StateDiscovered, endpoint.CodeNotReady},
	{simulator.EndpointStatePending, endpoint.StatePending, endpoint.CodeNotReady},
	{simulator.EndpointStateDeleting, endpoint.StateDeleting, endpoint.CodeNotReady},
	{simulator.EndpointStateFailed, endpoint.StateFailed, endpoint.CodeUnusable},
	{simulator.EndpointStateRejected, endpoint.StateRejected, endpoint.CodeUnusable},
	{simulator.EndpointStateDisconnected, endpoint.StateDisconnected, endpoint.CodeUnusable},
	{simulator.EndpointStateGone, endpoint.StateGone, endpoint.CodeUnusable},
	{simulator.EndpointStateWrongAddress, endpoint.StateWrongAddress, endpoint.CodeUnusable},
	{simulator.EndpointStateActive, endpoint.StateOtherService, endpoint.CodeMismatch},
	{"", endpoint.StateAbsent, endpoint.CodeNotFound},
}

// condition is what happens to the clouds after a client has read the endpoint once.
type condition struct {
	name    string
	code    endpoint.Code // of an error about this condition
	cloud   string        // fails every request with status
	status  int
	timeout time.Duration // of each call
}

const (
	patient = 15 * time.Minute
	hurried = 5 * time.Second // ends during the retries of the first request that fails
)

var conditions = []condition{
	{name: "healthy clouds", timeout: patient},
	{name: "paused cluster", code: endpoint.CodeClusterPaused, timeout: patient},
	{name: "deleted cluster", code: endpoint.CodeNotFound, timeout: patient},
	{"Azure is down", endpoint.CodeUnavailable, "azure", 503, patient},
	{"Azure is down, short deadline", endpoint.CodeUnavailable, "azure", 503, hurried},
	{"Azure throttles", endpoint.CodeRateLimited, "azure", 429, patient},
	{"Azure throttles, short deadline", endpoint.CodeRateLimited, "azure", 429, hurried},
	{"Azure denies access", endpoint.CodePermissionDenied, "azure", 403, patient},
	{"TiDB Cloud is down", endpoint.CodeUnavailable, "tidbcloud", 503, patient},
	{"TiDB Cloud is down, short deadline", endpoint.CodeUnavailable, "tidbcloud", 503, hurried},
	{"TiDB Cloud throttles", endpoint.CodeRateLimited, "tidbcloud", 429, patient},
	{"TiDB Cloud throttles, short deadline", endpoint.CodeRateLimited, "tidbcloud", 429, hurried},
	{"TiDB Cloud denies access", endpoint.CodePermissionDenied, "tidbcloud", 403, patient},
	{"TiDB Cloud rejects the key", endpoint.CodeAuthenticationFailed, "tidbcloud", 401, patient},
}

// scene is a subject under a condition.
type scene struct {
	*endpointtest.Clouds
	earlier *endpoint.Endpoint // read before the condition began
}

func newScene(t *testing.T, s subject, c condition) scene {
	t.Helper()
	const forever = 1000 * time.Hour // keeps the endpoint in a temporary state
	var durations simulator.Durations
	switch s.fixture {
	case simulator.EndpointStateCreating:
		durations.PrivateEndpoint = forever
	case undiscovered:
		s.fixture, durations.Discovery = simulator.EndpointStateCreating, forever
	case simulator.EndpointStatePending:
		durations.Acceptance = forever
	case simulator.EndpointStateDeleting:
		durations.ConnectionDeletion = forever
	}
	clouds, err := endpointtest.New(&endpointtest.Options{EndpointState: s.fixture, Simulator: simulator.Options{Durations: durations}})
	check(t, err)
	if durations.Discovery == forever {
		time.Sleep(time.Minute) // until Azure has provisioned it
	}
	if s.state == endpoint.StateOtherService {
		clouds.Spec.NodeGroup = endpoint.NodeGroupID{Cluster: clouds.Simulator.AddCluster(simulator.Cluster{}).ClusterID}
	}
	listed, err := clouds.Client.Get(t.Context(), clouds.Spec, nil)
	if listed.State != s.state {
		t.Fatalf("got state %q and error %v, want %s", listed.State, err, s.state)
	}
	check(t, c.begin(t.Context(), clouds))
	time.Sleep(time.Hour)
	return scene{clouds, listed.Endpoint}
}

func (c condition) begin(ctx context.Context, clouds *endpointtest.Clouds) (err error) {
	switch cluster := clouds.Spec.NodeGroup.Cluster; {
	case c.cloud != "":
		err = clouds.Simulator.InjectFault(simulator.Fault{Cloud: c.cloud, Status: c.status, Times: -1})
	case c.code == endpoint.CodeClusterPaused:
		_, err = clouds.TiDB.BeginPauseCluster(ctx, cluster, nil)
	case c.code == endpoint.CodeNotFound:
		_, err = clouds.TiDB.BeginDeleteCluster(ctx, cluster, nil)
	}
	return err
}

package integration

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// forEachBehavior runs a test for every error format and every status of a missing resource.
func forEachBehavior(t *testing.T, test func(t *testing.T, clouds *endpointtest.Clouds, status int)) {
	for _, format := range simulator.PossibleErrorFormats() {
		for _, status := range []int{http.StatusNotFound, http.StatusInternalServerError, http.StatusForbidden} {
			t.Run(fmt.Sprint(format, "/", status), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					test(t, cloudsWith(t, simulator.TiDBCloudBehavior{ErrorFormat: format, NotFoundStatus: status}), status)
				})
			})
		}
	}
}

func TestDeletedConnection(t *testing.T) {
	forEachBehavior(t, func(t *testing.T, clouds *endpointtest.Clouds, _ int) {
		ctx, ep := t.Context(), connect(t, clouds)
		group, id := clouds.Spec.NodeGroup, ep.Snapshot().Connection.ID
		poller, err := clouds.TiDB.BeginDeletePrivateEndpointConnection(ctx, group.Cluster, group.ID, id, nil)
		check(t, err)
		_, err = poller.PollUntilDone(ctx, nil)
		check(t, err)

		_, readErr := clouds.TiDB.GetPrivateEndpointConnection(ctx, group.Cluster, group.ID, id, nil)
		_, deleteErr := clouds.TiDB.BeginDeletePrivateEndpointConnection(ctx, group.Cluster, group.ID, id, nil)
		for _, err := range []error{readErr, deleteErr} {
			if endpoint.CodeOf(err) != endpoint.CodeNotFound || errors.Is(err, endpoint.ErrTemporary) {
				t.Errorf("got %v, want only ErrNotFound", err)
			}
		}
		check(t, ep.Refresh(ctx, nil))
		if ep.Snapshot().Connection.ID == id {
			t.Error("Refresh kept the deleted connection")
		}
	})
}

func TestDisconnectWithout404(t *testing.T) {
	forEachBehavior(t, func(t *testing.T, clouds *endpointtest.Clouds, _ int) {
		connect(t, clouds)
		check(t, clouds.Client.Disconnect(t.Context(), clouds.Spec, nil))
		if left := clouds.Simulator.Snapshot(); len(left.PrivateEndpoints)+len(left.Connections) > 0 {
			t.Errorf("%d endpoints and %d registrations remain", len(left.PrivateEndpoints), len(left.Connections))
		}
	})
}

func TestDeletedCluster(t *testing.T) {
	forEachBehavior(t, func(t *testing.T, clouds *endpointtest.Clouds, status int) {
		connect(t, clouds)
		poller, err := clouds.TiDB.BeginDeleteCluster(t.Context(), clouds.Spec.NodeGroup.Cluster, nil)
		check(t, err)
		_, err = poller.PollUntilDone(t.Context(), nil)
		check(t, err)
		time.Sleep(24 * time.Hour)

		_, err = clouds.Client.Service(t.Context(), clouds.Spec.NodeGroup, nil)
		if status == http.StatusForbidden {
			// The same response comes from a cluster that exists but that the key may not read.
			if endpoint.CodeOf(err) != endpoint.CodePermissionDenied || !strings.Contains(err.Error(), "was deleted") {
				t.Errorf("got %v, want ErrPermission with a remedy that mentions a deleted cluster", err)
			}
			return
		}
		if !errors.Is(err, endpoint.ErrNotFound) {
			t.Errorf("got %v, want ErrNotFound", err)
		}
		check(t, clouds.Client.Disconnect(t.Context(), clouds.Spec, nil))
		if n := len(clouds.Simulator.Snapshot().PrivateEndpoints); n > 0 {
			t.Errorf("%d endpoints remain", n)
		}
	})
}

// TestListedResourceIsNotMissing checks that a list overrules a 500 that claims that a resource is gone,
// even if the resource is not in the default project.
func TestListedResourceIsNotMissing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := cloudsWith(t, simulator.TiDBCloudBehavior{})
		sim, group, id := clouds.Simulator, clouds.Spec.NodeGroup, connect(t, clouds).Snapshot().Connection.ID
		other := sim.AddCluster(simulator.Cluster{ProjectID: sim.AddProject("other")}).ClusterID
		for _, path := range []string{"privateEndpointConnections/" + id, "clusters/" + other} {
			check(t, sim.InjectFault(simulator.Fault{
				Method: http.MethodGet, Path: path, Times: -1, Kind: simulator.FaultKindRefuse, Status: http.StatusInternalServerError,
				Body: `{"code":500,"message":"code=49900004,msg=record not found"}`,
			}))
		}
		_, connectionErr := clouds.TiDB.GetPrivateEndpointConnection(t.Context(), group.Cluster, group.ID, id, nil)
		_, clusterErr := clouds.TiDB.GetCluster(t.Context(), other, nil)
		for _, err := range []error{connectionErr, clusterErr} {
			if errors.Is(err, endpoint.ErrNotFound) || !errors.Is(err, endpoint.ErrTemporary) {
				t.Errorf("got %v, want only ErrTemporary", err)
			}
		}
	})
}

package tidbcloud_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

var unavailable = refuse(http.StatusServiceUnavailable, "{}")

// TiDB Cloud can report a missing resource with 500, so the client then checks a list.
func TestOutageIsNotReportedAsNotFound(t *testing.T) {
	t.Parallel()
	withLists := func(list reply) *tidbcloud.Client {
		return newClient(t, &script{answer: func(request sent) reply {
			if request.Target == cluster || request.Target == nodeGroup || request.Target == connection {
				return refuse(http.StatusInternalServerError, "{}")
			}
			return list
		}})
	}
	failures := map[string]error{}
	_, failures["connection"] = withLists(unavailable).GetPrivateEndpointConnection(t.Context(), clusterID, nodeGroupID, connectionID, nil)
	_, failures["node group"] = withLists(unavailable).GetNodeGroup(t.Context(), clusterID, nodeGroupID, nil)
	_, failures["cluster, with no visible project"] = withLists(reply{Body: "{}"}).GetCluster(t.Context(), clusterID, nil)
	for name, err := range failures {
		if !errors.Is(err, tidbcloud.ErrTemporary) || errors.Is(err, tidbcloud.ErrNotFound) {
			t.Errorf("%s: got %v, want only ErrTemporary", name, err)
		}
	}
}

func TestRetriedReadOfAMissingClusterFails(t *testing.T) {
	t.Parallel()
	if _, err := newClient(t, replies(unavailable, notFound)).GetCluster(t.Context(), clusterID, nil); !errors.Is(err, tidbcloud.ErrNotFound) {
		t.Errorf("got %v, want ErrNotFound", err)
	}
}

func TestDeniedReadDoesNotFinishTheDeletionOfAListedCluster(t *testing.T) {
	t.Parallel()
	client := newClient(t, &script{answer: func(request sent) reply {
		if request.Method == http.MethodGet && strings.HasSuffix(request.Target, cluster) {
			return forbidden
		}
		return reply{Body: `{"projects":[{"id":"9"}],"clusters":[{"clusterId":"` + clusterID + `","state":"DELETING"}]}`}
	}})
	poller, err := client.BeginDeleteCluster(t.Context(), clusterID, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := poller.Poll(t.Context()); !errors.Is(err, tidbcloud.ErrPermission) || poller.Done() {
		t.Errorf("Poll = %v and Done = %v, want ErrPermission and false", err, poller.Done())
	}
}

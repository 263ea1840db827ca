package tidbcloud_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// change is one of the operations that take a cluster to another state.
type change struct {
	path   string // in faults
	begin  func(context.Context, *tidbcloud.Client, string, string) (*runtime.Poller[tidbcloud.Cluster], error)
	during tidbcloud.ClusterState
	after  tidbcloud.ClusterState
}

// clusterChanges returns the operations in an order in which each is possible. The last
// argument of begin is a resume token.
func clusterChanges() []change {
	return []change{
		{"*:pauseCluster", func(ctx context.Context, c *tidbcloud.Client, id, token string) (*runtime.Poller[tidbcloud.Cluster], error) {
			return c.BeginPauseCluster(ctx, id, &tidbcloud.BeginPauseClusterOptions{ResumeToken: token})
		}, tidbcloud.ClusterStatePausing, tidbcloud.ClusterStatePaused},
		{"*:resumeCluster", func(ctx context.Context, c *tidbcloud.Client, id, token string) (*runtime.Poller[tidbcloud.Cluster], error) {
			return c.BeginResumeCluster(ctx, id, &tidbcloud.BeginResumeClusterOptions{ResumeToken: token})
		}, tidbcloud.ClusterStateResuming, tidbcloud.ClusterStateActive},
		{"clusters/*", func(ctx context.Context, c *tidbcloud.Client, id, token string) (*runtime.Poller[tidbcloud.Cluster], error) {
			update := tidbcloud.ClusterUpdate{TikvNodeSetting: tidbcloud.StorageNodeSetting{StorageSizeGi: 800}}
			return c.BeginUpdateCluster(ctx, id, update, &tidbcloud.BeginUpdateClusterOptions{ResumeToken: token})
		}, tidbcloud.ClusterStateModifying, tidbcloud.ClusterStateActive},
	}
}

// Pausing, resuming and updating a cluster can be continued from a resume token, even if the first
// response is lost. A stale read of the earlier state does not finish the poller.
func TestClusterChanges(t *testing.T) {
	t.Parallel()
	for _, kind := range []simulator.FaultKind{"", simulator.FaultKindLoseReply, simulator.FaultKindTruncate} {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				options := &simulator.Options{Clock: simulator.Manual()}
				if kind == "" {
					options.ReadLag = simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}
				}
				sim := simulator.ForTest(t, options)
				id := sim.AddCluster(simulator.Cluster{}).ClusterID
				sim.Advance(time.Hour)
				client, _ := simulated(t, sim)
				for _, change := range clusterChanges() {
					if _, err := client.GetCluster(t.Context(), id, nil); err != nil { // the challenge, so that the fault meets the change
						t.Fatal(err)
					}
					if kind != "" {
						if err := sim.InjectFault(simulator.Fault{Path: change.path, Kind: kind}); err != nil {
							t.Fatal(err)
						}
					}
					poller, err := change.begin(t.Context(), client, id, "")
					if err != nil {
						t.Fatalf("%s: %v", change.path, err)
					}
					if state := sim.Snapshot().Clusters[0].State; state != string(change.during) || poller.Done() {
						t.Errorf("%s: the cluster is %s, want %s; done: %v", change.path, state, change.during, poller.Done())
					}
					token, err := poller.ResumeToken()
					if err != nil {
						t.Fatal(err)
					}
					second, _ := simulated(t, sim)
					if poller, err = change.begin(t.Context(), second, "", token); err != nil {
						t.Fatal(err)
					}
					if _, err := poller.Poll(t.Context()); err != nil || poller.Done() {
						t.Errorf("%s: done %v, %v at the first look", change.path, poller.Done(), err)
					}
					sim.Advance(10 * time.Minute)
					cluster, err := poller.PollUntilDone(t.Context(), &runtime.PollUntilDoneOptions{Frequency: time.Second})
					if err != nil || cluster.State != change.after {
						t.Errorf("%s: %s, %v, want %s", change.path, cluster.State, err, change.after)
					}
				}
			})
		})
	}
}

// A rejected request is an error even if the cluster is already in the target state. Deleting the
// cluster ends every poller.
func TestClusterChangesRefused(t *testing.T) {
	t.Parallel()
	for i, change := range clusterChanges() {
		sim := simulator.ForTest(t, &simulator.Options{Clock: simulator.Manual()})
		id := sim.AddCluster(simulator.Cluster{}).ClusterID
		client, _ := simulated(t, sim)
		if change.after == tidbcloud.ClusterStateActive && i == 1 {
			if _, err := change.begin(t.Context(), client, id, ""); err == nil || !strings.Contains(err.Error(), "is ACTIVE, not PAUSED") {
				t.Errorf("resume an ACTIVE cluster: %v", err)
			}
			continue
		}
		poller, err := change.begin(t.Context(), client, id, "")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := change.begin(t.Context(), client, id, ""); err == nil || !strings.Contains(err.Error(), "not ACTIVE") {
			t.Errorf("%s twice: %v", change.path, err)
		}
		if _, err := client.BeginDeleteCluster(t.Context(), id, nil); err != nil {
			t.Fatal(err)
		}
		if _, err := poller.PollUntilDone(t.Context(), &runtime.PollUntilDoneOptions{Frequency: time.Second}); !errors.Is(err, tidbcloud.ErrFailed) || !strings.Contains(err.Error(), "because it changed to DELETING") {
			t.Errorf("%s of a cluster that is deleted: %v", change.path, err)
		}
	}
}

func clusterInState(state string) reply {
	return reply{Body: `{"clusterId":"` + clusterID + `","state":"` + state + `"}`}
}

func TestUpdateFailsIfEveryTryHasFailed(t *testing.T) {
	t.Parallel()
	for _, state := range []string{"ACTIVE", "MAINTENANCE"} {
		client := newClient(t, &script{answer: func(request sent) reply {
			if request.Method == "PATCH" {
				return unavailable
			}
			return clusterInState(state)
		}})
		if _, err := client.BeginUpdateCluster(t.Context(), clusterID, tidbcloud.ClusterUpdate{DisplayName: "renamed"}, nil); !errors.Is(err, tidbcloud.ErrTemporary) {
			t.Errorf("state %s: got %v, want ErrTemporary", state, err)
		}
	}
}

func TestStateBeforeAnUpdateDoesNotFinishIt(t *testing.T) {
	t.Parallel()
	update := tidbcloud.ClusterUpdate{TidbNodeSetting: tidbcloud.TidbNodeSetting{NodeSpecKey: "16C64G"}}
	poller, err := newClient(t, replies(clusterInState("ACTIVE"))).BeginUpdateCluster(t.Context(), clusterID, update, nil)
	if err != nil || poller.Done() {
		t.Errorf("got the error %v or a finished poller, want a running update", err)
	}
}

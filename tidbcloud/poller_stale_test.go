package tidbcloud_test

import (
	"context"
	"errors"
	"path"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func wantStaleReadError(t *testing.T, err error, noun string) *tidbcloud.Error {
	t.Helper()
	var got *tidbcloud.Error
	if !errors.As(err, &got) || !errors.Is(err, tidbcloud.ErrFailed) || !errors.Is(err, tidbcloud.ErrNotFound) {
		t.Fatalf("got %v, want ErrFailed and ErrNotFound", err)
	}
	found := "the " + noun + " was not found, but the read may be stale"
	remedy := "check the " + noun + " again before you change anything. If it is still missing after two minutes, find out why it was deleted"
	if got.Found != found || got.Remedy != remedy {
		t.Errorf("got %v, want %s; %s", err, found, remedy)
	}
	return got
}

func TestPollersReportThatAReadMayBeStale(t *testing.T) {
	t.Parallel()
	check := func(noun string, poll poll) {
		_, err := poll(t.Context(), newClient(t, replies(inState("PENDING"), notFound)))
		_ = wantStaleReadError(t, err, noun)
	}
	check("connection", pollCreateConnection)
	check("connection", pollWait)
	check("cluster", pollCreateCluster)
	for _, change := range clusterChanges() {
		check("cluster", func(ctx context.Context, client *tidbcloud.Client) (string, error) {
			poller, err := change.begin(ctx, client, clusterID, "")
			if err == nil {
				_, err = poller.PollUntilDone(ctx, nil)
			}
			return "", err
		})
	}
}

func TestCheckingAgainFindsANewCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.ForTest(t, &simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Second, Steady: true}})
		client, _ := simulated(t, sim)
		_, err := pollCreateCluster(t.Context(), client)
		id := path.Base(wantStaleReadError(t, err, "cluster").Resource)
		time.Sleep(time.Second)
		if cluster, err := client.GetCluster(t.Context(), id, nil); err != nil || cluster.State != tidbcloud.ClusterStateCreating {
			t.Errorf("got %s, %v, want CREATING", cluster.State, err)
		}
	})
}

package tidbcloud_test

import (
	"context"
	"errors"
	"path"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// slowClusters returns any cluster after one second.
func slowClusters(header map[string]string) *script {
	return &script{answer: func(request sent) reply {
		time.Sleep(time.Second)
		return reply{Header: header, Body: `{"clusterId":"` + path.Base(request.Target) + `"}`}
	}}
}

func getWithBudget(t *testing.T, client *tidbcloud.Client, id string, timeout time.Duration, want error) {
	ctx, cancel := context.WithTimeout(tidbcloud.WithBudget(t.Context(), &tidbcloud.Budget{}), timeout)
	defer cancel()
	if _, err := client.GetCluster(ctx, id, nil); !errors.Is(err, want) {
		t.Errorf("cluster %s: got %v, want %v", id, err, want)
	}
}

func TestCallersTakeTurnsWithoutRateLimitHeaders(t *testing.T) {
	t.Parallel()
	const bubbles, rounds = 2, 3
	ids := []string{"1", "2", "3", "4"}
	service := slowClusters(nil)
	client := newClient(t, service)
	for range bubbles {
		synctest.Test(t, func(t *testing.T) {
			var callers sync.WaitGroup
			for _, id := range ids {
				callers.Go(func() {
					for range rounds {
						getWithBudget(t, client, id, 5*time.Second, nil)
					}
				})
				synctest.Wait()
				// A caller that times out in the queue must not block the callers behind it.
				callers.Go(func() { getWithBudget(t, client, "9", time.Millisecond, context.DeadlineExceeded) })
				synctest.Wait()
			}
			callers.Wait()
		})
	}
	var got []string
	for _, request := range service.seen() {
		got = append(got, path.Base(request.Target))
	}
	if want := slices.Repeat(ids, bubbles*rounds); !slices.Equal(got, want) {
		t.Errorf("got the order %v, want %v", got, want)
	}
}

func TestCallersStopTakingTurnsOnceTheLimitIsKnown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		client := newClient(t, slowClusters(map[string]string{"X-Ratelimit-Limit-Minute": "100", "X-Ratelimit-Remaining-Minute": "99", "X-Ratelimit-Reset": "60"}))
		start := time.Now()
		var callers sync.WaitGroup
		for range 5 {
			callers.Go(func() { getWithBudget(t, client, "1", time.Minute, nil) })
		}
		callers.Wait()
		if took := time.Since(start); took != 2*time.Second {
			t.Errorf("took %v, want 1s for the first request and 1s for all others", took)
		}
	})
}

package tidbcloud_test

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path"
	"slices"
	"sync"
	"sync/atomic"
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

// timeTenCallers returns how long ten concurrent requests take, whatever their results.
func timeTenCallers(t *testing.T, client *tidbcloud.Client) time.Duration {
	start := time.Now()
	var callers sync.WaitGroup
	for range 10 {
		callers.Go(func() { _, _ = client.GetCluster(tidbcloud.WithBudget(t.Context(), &tidbcloud.Budget{}), "1", nil) })
	}
	callers.Wait()
	return time.Since(start)
}

func TestCallersStopTakingTurnsInAnOutage(t *testing.T) {
	t.Parallel()
	const latency = 20 * time.Second
	ok, dropped := reply{Body: `{"clusterId":"1"}`}, reply{Err: os.ErrDeadlineExceeded}
	for name, test := range map[string]struct {
		replies []reply // the last is repeated
		// first and second are the durations of two batches, as multiples of the latency.
		first, second time.Duration
	}{
		"dropped packets":             {[]reply{dropped}, 4, 1},
		"gateway timeouts":            {[]reply{{Status: http.StatusGatewayTimeout}}, 4, 1},
		"slow responses":              {[]reply{ok}, 10, 10},
		"slow rejections":             {[]reply{{Status: http.StatusBadRequest}}, 10, 10},
		"a response between failures": {[]reply{dropped, dropped, ok, dropped, dropped, ok}, 10, 10},
		"recovery":                    {[]reply{dropped, dropped, dropped, ok}, 4, 10},
	} {
		synctest.Test(t, func(t *testing.T) {
			var requests atomic.Int64
			client := newClient(t, &script{answer: func(sent) reply {
				time.Sleep(latency)
				return test.replies[min(int(requests.Add(1)), len(test.replies))-1]
			}})
			first, second := timeTenCallers(t, client), timeTenCallers(t, client)
			if first != test.first*latency || second != test.second*latency {
				t.Errorf("%s: took %v and %v, want %v and %v", name, first, second, test.first*latency, test.second*latency)
			}
		})
	}
}

func TestShortDeadlinesAreNotAnOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		client := newClient(t, &script{answer: func(request sent) reply {
			if time.Sleep(time.Second); path.Base(request.Target) == "9" {
				return reply{Err: context.DeadlineExceeded}
			}
			return reply{Body: `{"clusterId":"1"}`}
		}})
		for range 70 {
			getWithBudget(t, client, "9", 999*time.Millisecond, context.DeadlineExceeded)
		}
		if took := timeTenCallers(t, client); took != 10*time.Second {
			t.Errorf("took %v, want 1s for each request", took)
		}
	})
}

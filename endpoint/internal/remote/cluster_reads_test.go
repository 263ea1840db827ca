package remote_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// monitored returns clouds whose cluster pauses at once, and handles for n working endpoints.
func monitored(t *testing.T, n int) (*endpointtest.Clouds, []*endpoint.Endpoint) {
	t.Helper()
	clouds, err := endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{Durations: simulator.Durations{NodeGroup: time.Nanosecond}}})
	fixture.Check(t, err)
	for i := range n {
		_, err := clouds.AddEndpoint(fmt.Sprint("app-", i), simulator.EndpointStateActive)
		fixture.Check(t, err)
	}
	listed, err := clouds.Client.List(t.Context(), nil)
	fixture.Check(t, err)
	handles := make([]*endpoint.Endpoint, len(listed))
	for i, entry := range listed {
		handles[i] = entry.Endpoint
	}
	time.Sleep(5 * time.Minute) // the rate limit is reset
	return clouds, handles
}

func paused(ep *endpoint.Endpoint) bool { return strings.HasSuffix(ep.String(), "(Paused)") }

func pauseCluster(t *testing.T, clouds *endpointtest.Clouds) {
	t.Helper()
	_, err := clouds.TiDB.BeginPauseCluster(t.Context(), clouds.Spec.NodeGroup.Cluster, nil)
	fixture.Check(t, err)
	time.Sleep(time.Second)
}

func TestRefreshesFitIntoTheRateLimit(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	for name, start := range map[string]func(*sync.WaitGroup, func()){
		"in turn":    func(_ *sync.WaitGroup, refresh func()) { refresh() },
		"concurrent": (*sync.WaitGroup).Go,
		"spread":     func(_ *sync.WaitGroup, refresh func()) { refresh(); time.Sleep(600 * time.Millisecond) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				clouds, handles := monitored(t, 85)
				pauseCluster(t, clouds)
				ctx, cancel := context.WithTimeout(t.Context(), 55*time.Second)
				defer cancel()
				var all sync.WaitGroup
				for i, ep := range handles {
					start(&all, func() {
						if err := ep.Refresh(ctx, nil); err != nil || !paused(ep) {
							t.Errorf("endpoint %d: got %v, %v, want Paused", i, ep, err)
						}
					})
				}
				all.Wait()
			})
		})
	}
}

func TestRefreshSeesAPauseRightAfterABurst(t *testing.T) {
	t.Parallel()
	for _, index := range []int{0, 10, 19} {
		synctest.Test(t, func(t *testing.T) {
			clouds, handles := monitored(t, 20)
			for _, ep := range handles {
				fixture.Check(t, ep.Refresh(t.Context(), nil))
			}
			pauseCluster(t, clouds)
			fixture.Check(t, handles[index].Refresh(t.Context(), nil))
			if got := handles[index]; !paused(got) {
				t.Errorf("endpoint %d is %v, want Paused", index, got)
			}
		})
	}
}

func TestSharedReadDoesNotReplaceANewerOne(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds, handles := monitored(t, 11)
		for _, ep := range handles[:10] {
			fixture.Check(t, ep.Refresh(t.Context(), nil))
		}
		pauseCluster(t, clouds)
		service, err := clouds.Client.Service(t.Context(), clouds.Spec.NodeGroup, nil)
		fixture.Check(t, err)
		ep, err := service.Endpoint(t.Context(), handles[10].Snapshot().ID.String(), nil)
		fixture.Check(t, err)
		if !paused(ep) {
			t.Errorf("got %v, want Paused", ep)
		}
	})
}

func TestRefreshFailsOnlyIfTheClusterReadProvesAProblem(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		fault simulator.Fault
		want  error
	}{
		"unavailable": {fault: simulator.Fault{Status: http.StatusServiceUnavailable}},
		"silent":      {fault: simulator.Fault{Kind: simulator.FaultKindResetBefore, Delay: -1}},
		"denied":      {fault: simulator.Fault{Status: http.StatusForbidden}, want: endpoint.ErrPermission},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				clouds, handles := monitored(t, 1)
				service, err := clouds.Client.Service(t.Context(), clouds.Spec.NodeGroup, nil)
				fixture.Check(t, err)
				test.fault.Method, test.fault.Path, test.fault.Times = http.MethodGet, "clusters/*", -1
				fixture.Check(t, clouds.Simulator.InjectFault(test.fault))
				ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
				defer cancel()
				_, err = service.Endpoint(ctx, handles[0].Snapshot().ID.String(), nil)
				for i, err := range []error{err, handles[0].Refresh(ctx, nil), service.Refresh(ctx, nil)} {
					if !errors.Is(err, test.want) {
						t.Errorf("call %d: got %v, want %v", i, err, test.want)
					}
				}
				if got := service.Snapshot().ClusterState; got != tidbcloud.ClusterStateActive {
					t.Errorf("the cluster is %q, want its last known state", got)
				}
			})
		})
	}
}

func TestOneFailedReadDoesNotSpoilABurst(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusServiceUnavailable, http.StatusForbidden} {
		synctest.Test(t, func(t *testing.T) {
			clouds, handles := monitored(t, 10)
			for _, ep := range handles {
				fixture.Check(t, ep.Refresh(t.Context(), nil))
			}
			pauseCluster(t, clouds)
			fixture.Check(t, clouds.Simulator.InjectFault(simulator.Fault{Method: http.MethodGet, Path: "clusters/*", Status: status}))
			_ = handles[0].Refresh(t.Context(), nil) // gets the fault
			for _, ep := range handles[1:] {
				if err := ep.Refresh(t.Context(), nil); err != nil || !paused(ep) {
					t.Errorf("after one %d: got %v, %v, want Paused", status, ep, err)
				}
			}
		})
	}
}

func TestClusterReadIsRetriedOnceOutsideAnOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds, handles := monitored(t, 85)
		fault := simulator.Fault{Method: http.MethodGet, Path: "clusters/*", Status: http.StatusServiceUnavailable, Times: -1}
		fixture.Check(t, clouds.Simulator.InjectFault(fault))
		ctx, cancel := context.WithTimeout(t.Context(), 55*time.Second)
		defer cancel()
		for _, ep := range handles {
			fixture.Check(t, ep.Refresh(ctx, nil))
			time.Sleep(600 * time.Millisecond)
		}

		clouds.Simulator.ClearFaults()
		time.Sleep(time.Minute)
		pauseCluster(t, clouds)
		fault.Times = 1
		fixture.Check(t, clouds.Simulator.InjectFault(fault))
		if err := handles[0].Refresh(t.Context(), nil); err != nil || !paused(handles[0]) {
			t.Errorf("one 503 after an outage: got %v, %v, want Paused", handles[0], err)
		}
	})
}

func TestOneClientServesSeveralBubbles(t *testing.T) {
	t.Parallel()
	clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Manual()}})
	for i := range 12 {
		spec, err := clouds.AddEndpoint(fmt.Sprint("app-", i), simulator.EndpointStateActive)
		fixture.Check(t, err)
		listed, err := clouds.Client.Get(t.Context(), spec, nil)
		fixture.Check(t, err)
		t.Run(spec.EndpointID.Name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { fixture.Check(t, listed.Endpoint.Refresh(t.Context(), nil)) })
		})
	}
}

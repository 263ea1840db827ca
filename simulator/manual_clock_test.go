package simulator_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// The bubble's clock stands for the wall clock, which must not decide which requests get 429.
func TestRateLimitOfAManualClockIgnoresTheWallClock(t *testing.T) {
	t.Parallel()
	for _, start := range []time.Duration{0, 17 * time.Second, 59 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(start)
			c := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Manual(), RateLimit: 3}})
			options := &tidbcloud.ClientOptions{}
			options.Transport, options.Retry.MaxRetries = c.Simulator, -1
			var throttled []int
			for i := range 12 {
				client, err := tidbcloud.NewClient(c.TiDBCredential, options) // a new client does not know the quota
				succeed(t, err)
				if _, err := client.GetCluster(t.Context(), c.Spec.NodeGroup.Cluster, nil); endpoint.CodeOf(err) == endpoint.CodeRateLimited {
					throttled = append(throttled, i)
				}
				c.Simulator.Advance(10 * time.Second)
			}
			if want := []int{3, 4, 5, 9, 10, 11}; !slices.Equal(throttled, want) {
				t.Errorf("after a start at %v, the requests %v got 429, want %v", start, throttled, want)
			}
			if now := simulator.New(&simulator.Options{Clock: simulator.Manual()}).Now(); !now.Equal(time.Now()) {
				t.Errorf("without a RateLimit, the clock starts at %v, want %v", now, time.Now())
			}
		})
	}
}

func TestLogMentionsAStoppedClock(t *testing.T) {
	t.Parallel()
	const note = "simulator: the clock is stopped, and the next change is due in 20s; call Advance if the test waits for it\n"
	for name, test := range map[string]struct {
		options simulator.Options
		advance time.Duration
		want    bool
	}{
		"a change waits":      {simulator.Options{Clock: simulator.Manual()}, 0, true},
		"nothing waits":       {simulator.Options{Clock: simulator.Manual()}, time.Hour, false},
		"changes are instant": {simulator.Options{Clock: simulator.Manual(), Durations: simulator.NoDurations()}, 0, false},
		"the clock runs":      {simulator.Options{}, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				failed := &fakeT{}
				c, err := endpointtest.New(&endpointtest.Options{World: simulator.ForTest(failed, &test.options)})
				succeed(t, err)
				_, err = c.Client.Reconcile(t.Context(), c.Spec, nil)
				succeed(t, err)
				c.Simulator.Advance(test.advance)
				failed.Errorf("the test has failed")
				failed.end()
				if log := strings.Join(failed.logs, ""); strings.HasPrefix(log, note) != test.want || strings.Contains(log, "clock") != test.want {
					t.Errorf("want the note: %t; got:\n%s", test.want, log)
				}
			})
		})
	}
}

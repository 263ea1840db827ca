package cli

import (
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/race"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// largeFleet returns simulated clouds with Azure's documented limits and 200 ms responses, in which the fleet
// "shop" has n connected endpoints at 10 clusters. It also returns the entries of the fleet's file.
func largeFleet(t *testing.T, n int) (s *script, entries []string) {
	t.Helper()
	s = newScript(t, simulator.Options{ThrottleAzure: true, Latency: 200 * time.Millisecond, JournalLimit: -1})
	s.play("> profile subscription=$SUB\n")
	var clusters, subnets [10]string
	for i := range clusters {
		clusters[i] = s.sim.AddCluster(simulator.Cluster{}).ClusterID
		subnets[i] = s.sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: fmt.Sprint("vnet", i), AddressPrefix: "10.0.0.0/16", SubnetPrefix: "10.0.0.0/22"})
	}
	for i := range n {
		e := simulator.Endpoint{Name: fmt.Sprintf("app-%04d", i), ClusterID: clusters[i%10], SubnetID: subnets[i%10]}
		e.Tags = map[string]string{ownertag.Fleet: "shop", ownertag.Cluster: e.ClusterID, "team": "sales"}
		_, err := s.sim.AddEndpoint(e)
		s.check(err)
		entries = append(entries, fmt.Sprintf("%s\n  cluster: %s\n  subnet: %s", e.Name, e.ClusterID, e.SubnetID))
	}
	return s, entries
}

// TestFleetFigures measures the table in docs/project/benchmarks.md.
func TestFleetFigures(t *testing.T) {
	testsize.SkipIfShort(t)
	if race.Enabled || !testsize.AllCases() {
		measureFleet(t, 60)
		return
	}
	small := measureFleet(t, 300)
	if !testsize.Full() {
		return
	}
	for line, allocated := range measureFleet(t, 3000) {
		if allocated > 15*small[line] {
			t.Errorf("%s allocates %d bytes for 3,000 entries, but %d for 300", line, allocated, small[line])
		}
	}
}

// measureFleet returns the bytes that each command and the simulator allocate.
func measureFleet(t *testing.T, n int) map[string]uint64 {
	t.Helper()
	allocated := map[string]uint64{}
	synctest.Test(t, func(t *testing.T) {
		s, entries := largeFleet(t, n)
		var azure, tidb atomic.Int64
		s.hooks = append(s.hooks, func(req *http.Request) {
			if strings.HasPrefix(req.URL.Path, "/subscriptions/") {
				azure.Add(1)
			} else if strings.HasPrefix(req.URL.Path, "/v1beta1/") {
				tidb.Add(1)
			}
		})
		for _, test := range []struct {
			line, row        string
			code, rows, left int
			limit            time.Duration
		}{
			{"fleet -f - --prune --dry-run", "nothing to do", exit.Pending, n - 1, n, 90 * time.Second},
			{"status -A", "Active", exit.Done, n, n, 90 * time.Second},
			{"export -A", "- endpoint:", exit.Done, n, n, 90 * time.Second},
			{"fleet -f - --prune --yes", "Deleted", exit.Done, 1, n - 1, 6 * time.Minute},
			{"fleet -f - --delete --yes --timeout 1h", "Deleted", exit.Done, n - 1, 0, 45 * time.Minute},
		} {
			time.Sleep(time.Hour) // the rate limits recover
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			start := time.Now()
			r := s.command(step{words: strings.Fields(test.line), input: shop(entries[1:]...)})
			took := time.Since(start)
			runtime.ReadMemStats(&after)
			allocated[test.line] = after.TotalAlloc - before.TotalAlloc
			t.Logf("%d entries, %s: %s, %d Azure and %d TiDB Cloud requests, %d MB allocated", n, test.line, took.Round(time.Second), azure.Swap(0), tidb.Swap(0), allocated[test.line]>>20)
			now := s.sim.Snapshot()
			got := []int{r.code, strings.Count(r.out, test.row), len(now.PrivateEndpoints), len(now.Connections)}
			if want := []int{test.code, test.rows, test.left, test.left}; !slices.Equal(got, want) || took > test.limit || strings.Contains(r.log, "Warning") {
				t.Errorf("%s: got exit code, rows, endpoints and registrations %d after %s, want %d within %s\n%.2000s", test.line, got, took, want, test.limit, r.log)
			}
		}
	})
	return allocated
}

// The last check before pruning may take longer in a large fleet without counting as delayed.
func TestPruningChecksALargeFleetOnce(t *testing.T) {
	t.Parallel()
	testsize.SkipUnlessAllCases(t)
	synctest.Test(t, func(t *testing.T) {
		s, entries := largeFleet(t, 200)
		time.Sleep(time.Hour)
		var passes atomic.Int32
		start := time.Now()
		s.hooks = append(s.hooks, func(req *http.Request) {
			if time.Since(start) >= 2*time.Minute && strings.HasSuffix(req.URL.Path, "/privateEndpoints") {
				passes.Add(1)
				time.Sleep(40 * time.Second)
			}
		})
		r := s.command(step{words: strings.Fields("fleet -f - --prune --yes"), input: shop(entries[1:]...)})
		if left := len(s.sim.Snapshot().PrivateEndpoints); r.code != exit.Done || passes.Load() != 1 || left != 199 || strings.Contains(r.log, "Warning") {
			t.Errorf("got exit code %d, %d passes and %d endpoints, want 0, 1 and 199 without a warning\n%s", r.code, passes.Load(), left, r.log)
		}
	})
}

// Wherever a timeout stops the deletions, the next run leaves nothing in either cloud.
func TestFleetResumesDeletionsAfterATimeout(t *testing.T) {
	t.Parallel()
	timeouts := map[int][]time.Duration{300: {190 * time.Second, 5 * time.Minute}}
	for timeout := time.Second; timeout < 90*time.Second; timeout += timeout / 5 {
		timeouts[3] = append(timeouts[3], 2*time.Minute+timeout) // the deletions first wait for stale reads
	}
	large := testsize.AllCases() && !testing.Short() && !race.Enabled
	cases := testsize.Matrix(t, 2)
	for n := range timeouts {
		for _, timeout := range timeouts[n] {
			if n == 300 && !large {
				cases.Omit()
				continue
			}
			cases.Add(fmt.Sprint(n, " entries in ", timeout.Round(time.Millisecond)), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s, entries := largeFleet(t, n)
					line, file := "fleet -f - --prune --all-clusters --max-deletions 300 --yes --timeout ", shop(entries[0])
					first := s.command(step{words: strings.Fields(line + timeout.String()), input: file})
					if n == 300 && (first.code != exit.TimedOut || timeout < 4*time.Minute && !strings.Contains(first.log, "more than --timeout leaves")) {
						t.Errorf("got exit code %d, want a timeout with a warning\n%s", first.code, first.log)
					}
					time.Sleep(time.Minute)
					second := s.command(step{words: strings.Fields(line + "30m"), input: file})
					if now := s.sim.Snapshot(); second.code != exit.Done || len(now.PrivateEndpoints) != 1 || len(now.Connections) != 1 {
						t.Errorf("exit code %d, %d endpoints, %d registrations\n%.2000s%.2000s", second.code, len(now.PrivateEndpoints), len(now.Connections), first.log, second.log)
					}
				})
			})
		}
	}
	cases.Run()
}

// The changes are on the first lines of a log, and on the last lines of a terminal.
func TestLargePlanShowsItsChanges(t *testing.T) {
	t.Parallel()
	testsize.SkipUnlessAllCases(t)
	synctest.Test(t, func(t *testing.T) {
		s, entries := largeFleet(t, 300)
		entries[100] += "\n  tags: {team: finance}"
		entries[200] = strings.Replace(entries[200], "app-0200", "new", 1)
		const summary = "Plan: 1 to create, 1 to update, 1 to delete, 298 unchanged.\n"
		const changes = "  - DELETE   app-0200\n  + create   new\n  ~ update   app-0100\n      tag team: \"sales\" -> \"finance\"\n"
		st := step{words: strings.Fields("fleet -f - --prune --update-tags --dry-run"), input: shop(entries...)}
		if out := longID.ReplaceAllString(s.command(st).out, "$3"); !strings.HasPrefix(out, summary+changes) || !strings.HasSuffix(out, summary) {
			t.Errorf("log:\n%s", out)
		}
		st.width = 80
		if out := s.command(st).out; !strings.HasSuffix(out, changes+summary) {
			t.Errorf("terminal:\n%s", out)
		}
	})
}

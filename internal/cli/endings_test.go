package cli

import (
	"encoding/json"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const endingsSetup = `> sim AddEndpoint name=orders subnetId=$SUBNET
> sim AddEndpoint name=request subnetId=$SUBNET state=Discovered
> PROJECT = sim AddProject name=finance
> BILLING = sim AddCluster displayName=billing projectId=$PROJECT
> LEDGER = sim AddEndpoint name=ledger subnetId=$SUBNET clusterId=$BILLING
`

// clusterNameField matches a field that may be empty, because its read is optional.
var clusterNameField = regexp.MustCompile(`"clusterName": ".*"`)

// trouble contains the faults of one run. A route is the path of a request, followed by the project that it selects.
type trouble struct {
	failing string // the route that returns 503
	hanging string // the route that never responds
	signal  bool   // the user presses Ctrl-C during the hang
}

// ending is the outcome of a run.
type ending struct {
	result
	routes   []string // in the order of their first use
	timedOut bool
}

func (e ending) sameResult(other ending) bool { return e.code == other.code && e.out == other.out }

// TestEndedCommandsReportNoFalseSuccess lets each route of a command hang until a signal or the timeout. The commands
// change nothing, so their runs can share a simulator.
func TestEndedCommandsReportNoFalseSuccess(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	cases := testsize.Table(t)
	for _, line := range []string{
		"status -A", "status -A --broken", "status", "status $LEDGER", "clusters -A", "export -A", "export", "service --cluster billing",
		"audit -A --interval -1s", "inspect orders", "plan new", "connection-string orders", "disconnect gone --no-azure --yes",
	} {
		cases.Add(line, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := newScript(t, simulator.Options{})
				s.play(endingsSetup)
				healthy := s.runWith(line, trouble{})
				if len(healthy.routes) == 0 || healthy.out == "" {
					t.Fatalf("the command sent no request or printed no result: %s", healthy.log)
				}
				for _, hanging := range healthy.routes {
					if got := s.runWith(line, trouble{hanging: hanging, signal: true}); got.code != exit.Interrupted {
						t.Errorf("a signal while %q hangs: got exit code %d, want 130", hanging, got.code)
					}
				}
				for _, failing := range append([]string{""}, healthy.routes...) {
					s.wantTrueTimeouts(t, line, failing, healthy)
				}
			})
		})
	}
	cases.Run()
}

// wantTrueTimeouts lets each route after the failing one hang. The command must report the timeout, unless the
// hang has not changed its result.
func (s *script) wantTrueTimeouts(t *testing.T, line, failing string, healthy ending) {
	t.Helper()
	withoutHang := s.runWith(line, trouble{failing: failing})
	for _, hanging := range withoutHang.routes[slices.Index(withoutHang.routes, failing)+1:] {
		got := s.runWith(line, trouble{failing: failing, hanging: hanging})
		unchanged := got.sameResult(healthy) || got.sameResult(withoutHang)
		admitsDoubt := strings.Contains(got.out, `"disconnected": false`) // a repeated deletion still succeeds
		hidesTimeout := got.timedOut && got.code != exit.TimedOut && !unchanged && !admitsDoubt
		invalidJSON := got.out != "" && !json.Valid([]byte(got.out))
		if hidesTimeout || invalidJSON {
			t.Errorf("%q fails and %q hangs: got exit code %d with\n%s%s", failing, hanging, got.code, got.log, got.out)
		}
	}
}

// runWith runs a command with JSON output and a timeout.
func (s *script) runWith(line string, faults trouble) (e ending) {
	const timeout = 3 * time.Minute // shorter than the retries of a request that hangs
	s.front = func(req *http.Request) (*http.Response, error) {
		route := strings.TrimSpace(req.URL.Path + " " + req.URL.Query().Get("projectId"))
		s.locked(func() {
			if !slices.Contains(e.routes, route) {
				e.routes = append(e.routes, route)
			}
			if route == faults.hanging && faults.signal {
				s.running[len(s.running)-1](problem.ErrInterrupted)
			}
		})
		if route == faults.hanging {
			<-req.Context().Done()
		}
		if route == faults.failing && req.Context().Err() == nil {
			return &http.Response{StatusCode: http.StatusServiceUnavailable, Header: http.Header{}, Body: http.NoBody, Request: req}, nil
		}
		return s.sim.Do(req)
	}
	time.Sleep(time.Minute) // in virtual time, so that earlier runs do not count toward the rate limit
	start := time.Now()
	e.result = s.command(step{words: s.split(line + " -o json --timeout " + timeout.String())})
	e.out = clusterNameField.ReplaceAllString(e.out, `"clusterName": ""`)
	e.timedOut = time.Since(start) >= timeout
	return e
}

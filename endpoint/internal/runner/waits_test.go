package runner_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// timed is a simulator whose responses a test can rewrite for a while.
type timed struct {
	*endpointtest.Clouds
	t         *testing.T
	failFast  bool
	transport fixture.TransportFunc // of the clients that process creates
}

// deletedInAzure is the state of an ACTIVE registration without a private endpoint.
const deletedInAzure simulator.EndpointState = "deleted in Azure"

func newTimed(t *testing.T, state simulator.EndpointState, failFast bool) *timed {
	if state == deletedInAzure {
		w := newTimed(t, simulator.EndpointStateActive, failFast)
		poller, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), w.Spec.ID(), nil)
		fixture.Check(t, err)
		_, err = poller.PollUntilDone(t.Context(), nil)
		fixture.Check(t, err)
		return w
	}
	w := &timed{Clouds: fixture.ForTest(t, nil), t: t, failFast: failFast}
	w.transport = w.Simulator.Do
	if state != "" {
		var err error
		w.Spec, err = w.AddEndpoint("orders", state)
		fixture.Check(t, err)
	}
	return w
}

// process returns a client that remembers nothing.
func (w *timed) process() *endpoint.Client {
	options := &endpoint.ClientOptions{ClientOptions: fixture.RequirePauses(w.t.Errorf, azcore.ClientOptions{Transport: w.transport}), FailFast: w.failFast}
	client, err := endpoint.NewClientWithCredentials(w.AzureCredential, w.TiDBCredential, options)
	fixture.Check(w.t, err)
	return client
}

func (w *timed) connect() error {
	_, err := w.process().Connect(w.t.Context(), w.Spec, nil)
	return err
}

func (w *timed) connectAll() error {
	return slices.Collect(w.process().ConnectAll(w.t.Context(), []endpoint.Spec{w.Spec}, nil))[0].Err
}

func (w *timed) disconnect() error { return w.process().Disconnect(w.t.Context(), w.Spec, nil) }

// measure returns how long a call takes, and checks its error.
func (w *timed) measure(call func(*timed) error, want error) time.Duration {
	w.t.Helper()
	start := time.Now()
	if err := call(w); !errors.Is(err, want) {
		w.t.Errorf("got %v, want %v", err, want)
	}
	return time.Since(start).Round(time.Second)
}

// contents returns the status of everything that the clouds have.
func (w *timed) contents() string {
	var all []string
	now := w.Simulator.Snapshot()
	for _, e := range now.PrivateEndpoints {
		all = append(all, string(e.ConnectionStatus))
	}
	for _, c := range now.Connections {
		all = append(all, string(c.State))
	}
	return strings.Join(all, " ")
}

// intercept diverts the requests whose method and URL match a pattern, until the time has passed.
func (w *timed) intercept(pattern string, lasts time.Duration, to fixture.TransportFunc) {
	until, matches := time.Now().Add(lasts), regexp.MustCompile(pattern)
	w.transport = w.transport.Divert(func(r *http.Request) bool {
		return time.Now().Before(until) && matches.MatchString(r.Method+" "+r.URL.String())
	}, to)
}

// rewrite replaces text in the responses of TiDB Cloud until the time has passed.
func (w *timed) rewrite(lasts time.Duration, from, to string) {
	w.intercept("", lasts, fixture.Rewrite(fixture.TiDBHost, from, to)(w.Simulator).Do)
}

func (w *timed) hideInAzure(lasts time.Duration) {
	w.intercept(`^GET .*/privateEndpoints/`, lasts, fixture.Respond(http.StatusNotFound, `{"error":{"code":"ResourceNotFound","message":"not found"}}`))
}

func (w *timed) clash() {
	w.Spec.NodeGroup = endpoint.NodeGroupID{Cluster: w.Simulator.AddCluster(simulator.Cluster{}).ClusterID}
}

func (w *timed) pause() {
	poller, err := w.TiDB.BeginPauseCluster(w.t.Context(), w.Spec.NodeGroup.Cluster, nil)
	fixture.Check(w.t, err)
	_, err = poller.PollUntilDone(w.t.Context(), nil)
	fixture.Check(w.t, err)
}

// busyDuring returns for how long a cloud is working on the endpoint during a call, sampled every second.
func (w *timed) busyDuring(call func()) (busy time.Duration) {
	done := make(chan struct{})
	go func() { defer close(done); call() }()
	for {
		synctest.Wait()
		now, contents := w.Simulator.Snapshot(), w.contents()
		select {
		case <-done:
			return busy
		case <-time.After(time.Second):
		}
		inAzure := len(now.PrivateEndpoints) > 0 && now.PrivateEndpoints[0].ProvisioningState != "Succeeded"
		if inAzure || strings.Contains(contents, "PENDING") || strings.Contains(contents, "DELETING") {
			busy += time.Second
		}
	}
}

// TestEverydayCalls produces the table of the benchmark page, and checks that the page is current.
func TestEverydayCalls(t *testing.T) {
	t.Parallel()
	const works = "Approved ACTIVE"
	const fails = "`Connect` fails: Failed endpoint, name clash or paused cluster. `ConnectAll` fails: name clash."
	const disconnectsAccepted = "`Disconnect`, Active or Pending"
	const disconnectsBroken = "`Disconnect`, Failed, Rejected or Disconnected"
	connect, disconnect := (*timed).connect, (*timed).disconnect
	table := "| Call | Clouds | Default | With `FailFast` |\n| --- | --- | --- | --- |\n"
	for _, test := range []struct {
		name    string
		state   simulator.EndpointState
		prepare func(*timed)
		call    func(*timed) error
		err     error
		after   string
	}{
		{"`Connect`, new endpoint", "", nil, connect, nil, works},
		{"`Connect`, Active endpoint", "Active", nil, connect, nil, works},
		{"`Connect`, replacing a Failed endpoint", "Failed", func(w *timed) { w.Spec.MaxReplacements = 1 }, connect, nil, works},
		{fails, "Failed", nil, connect, endpoint.ErrUnusable, "Approved FAILED"},
		{fails, "Active", (*timed).clash, connect, endpoint.ErrMismatch, works},
		{fails, "", (*timed).pause, connect, endpoint.CodeClusterPaused, ""},
		{fails, "Active", (*timed).clash, (*timed).connectAll, endpoint.ErrMismatch, works},
		{disconnectsAccepted, "Active", nil, disconnect, nil, ""},
		{"`Disconnect`, Discovered", "Discovered", nil, disconnect, nil, ""},
		{disconnectsAccepted, "Pending", nil, disconnect, nil, ""},
		{disconnectsBroken, "Failed", nil, disconnect, nil, ""},
		{disconnectsBroken, "Rejected", nil, disconnect, nil, ""},
		{disconnectsBroken, "Disconnected", nil, disconnect, nil, ""},
		{"`Disconnect`, already deleted in Azure", deletedInAzure, nil, disconnect, nil, ""},
		{"`Disconnect`, nothing to delete", "", nil, disconnect, nil, ""},
	} {
		var busy time.Duration
		var took [2]time.Duration
		for i, failFast := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				w := newTimed(t, test.state, failFast)
				if test.prepare != nil {
					test.prepare(w)
				}
				busy = w.busyDuring(func() { took[i] = w.measure(test.call, test.err) })
				if got := w.contents(); got != test.after {
					t.Errorf("%s: the clouds have %q, want %q", test.name, got, test.after)
				}
			})
		}
		// Cases with one name share a row only if their times are equal.
		if row := fmt.Sprintf("| %s | %v | %v | %v |\n", test.name, busy, took[0], took[1]); !strings.Contains(table, row) {
			table += row
		}
	}
	t.Log("everyday calls:\n" + table)
	page, err := os.ReadFile("../../../docs/project/benchmarks.md")
	fixture.Check(t, err)
	if !strings.Contains(strings.ReplaceAll(string(page), "\r", ""), table) {
		t.Error("docs/project/benchmarks.md has another table")
	}
}

// One confirmation takes two minutes, and TiDB Cloud needs another to delete the registration.
func TestLeftoverRegistrationIsConfirmedOnce(t *testing.T) {
	t.Parallel()
	removers := fixture.Removers()
	removers["ReconcileDisconnect"] = func(ctx context.Context, w *fixture.Clouds) error {
		var options endpoint.ReconcileOptions
		for {
			step, err := w.Client.ReconcileDisconnect(ctx, w.Spec, &options)
			if err != nil || step.Action == endpoint.ActionNone {
				return err
			}
			options.State = step.State
			time.Sleep(step.After)
		}
	}
	for name, remove := range removers {
		limit := 3*time.Minute + 15*time.Second
		if name == "StepFleet" {
			limit += 30 * time.Second // its members wait for a shared read
		}
		for variant, options := range map[string]fixture.Options{
			"with a message":    {},
			"without a message": {Transport: fixture.Rewrite(fixture.TiDBHost, `"message"`, `"other"`)},
		} {
			t.Run(name+" "+variant, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, options)
					w.Connect(t)
					w.DeleteInAzure(t, true)
					start := time.Now()
					fixture.Check(t, remove(t.Context(), w))
					if took := time.Since(start); took < 3*time.Minute || took > limit {
						t.Errorf("took %v, want 3m0s to %v", took, limit)
					}
					w.WantDisconnected(t)
				})
			})
		}
	}
}

// A call waits for what a cloud does not show yet, for a bounded time. FailFast does not shorten that.
func TestLateClouds(t *testing.T) {
	t.Parallel()
	const minute, works = time.Minute, "Approved ACTIVE"
	connect, disconnect := (*timed).connect, (*timed).disconnect
	reject := func(status int, lasts time.Duration) func(*timed) {
		return func(w *timed) {
			w.intercept(`^POST .*/privateEndpointConnections$`, lasts, fixture.Respond(status, fmt.Sprintf(`{"code":%d,"message":"no such endpoint","details":[]}`, status)))
		}
	}
	hide := func(lasts time.Duration) func(*timed) { return func(w *timed) { w.hideInAzure(lasts) } }
	rewrite := func(lasts time.Duration, from, to string) func(*timed) {
		return func(w *timed) { w.rewrite(lasts, from, to) }
	}
	unlist := func(w *timed) {
		w.intercept(`^GET .*/privateEndpointConnections\?`, 90*time.Second, fixture.Respond(http.StatusOK, `{"privateEndpointConnections":[]}`))
	}
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		state simulator.EndpointState
		fault func(*timed)
		call  func(*timed) error
		err   error
		takes time.Duration // rounded down to minutes, because retries have jitter
		after string
	}{
		"late discovery, 400":             {"", reject(400, 9*minute), connect, nil, 14 * minute, works},
		"late discovery, 404":             {"", reject(404, 9*minute), connect, nil, 14 * minute, works},
		"late discovery, 500":             {"", reject(500, 9*minute), connect, nil, 14 * minute, works},
		"no discovery":                    {"", reject(400, time.Hour), connect, endpoint.ErrInvalidArgument, 10 * minute, "Pending DISCOVERED"},
		"an outage is no late discovery":  {"", reject(503, time.Hour), connect, endpoint.ErrTemporary, 2 * minute, "Pending DISCOVERED"},
		"an older endpoint is rejected":   {"Discovered", reject(400, time.Hour), connect, endpoint.ErrInvalidArgument, 2 * minute, "Pending DISCOVERED"},
		"DISCOVERED after the acceptance": {"", rewrite(time.Hour, `"PENDING"`, `"DISCOVERED"`), connect, nil, 5 * minute, works},
		"Azure shows it late":             {"", hide(9 * minute), connect, nil, 14 * minute, works},
		"Azure never shows it":            {"", hide(time.Hour), connect, endpoint.CodeChangeNotApplied, 10 * minute, "Pending DISCOVERED"},
		"late host name":                  {"", rewrite(6*minute, `"host"`, `"other"`), connect, nil, 6 * minute, works},
		"no host name":                    {"Active", rewrite(time.Hour, `"host"`, `"other"`), connect, nil, 2 * minute, works},
		"Connect while hidden":            {"Active", hide(90 * time.Second), connect, nil, minute, works},
		"Disconnect while hidden":         {"Discovered", hide(90 * time.Second), disconnect, nil, 2 * minute, ""},
		"Disconnect while not listed":     {"Pending", unlist, disconnect, nil, 7 * minute, ""},
		"a message does not delay":        {"Active", rewrite(time.Hour, `"message":""`, `"message":"note"`), disconnect, nil, minute, ""},
	} {
		cases.Add(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := newTimed(t, test.state, true)
				test.fault(w)
				if took := w.measure(test.call, test.err); took.Truncate(minute) != test.takes || w.contents() != test.after {
					t.Errorf("got %q after %v, want %q after %v", w.contents(), took, test.after, test.takes)
				}
			})
		})
	}
	cases.Run()
}

func TestTimeoutMentionsFailFastOnlyIfItHelps(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		state    simulator.EndpointState
		failFast bool
		remedy   string
	}{
		{"Failed", false, "more than 2m0s for the confirmation, or call again with the same client, or set ClientOptions.FailFast to get this error within seconds"},
		{"Failed", true, "more than 10s for the confirmation, or call again with the same client"},
		{deletedInAzure, false, "more than 2m0s for the confirmation, or call again with the same client"},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newTimed(t, test.state, test.failFast)
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			_, err := w.process().Connect(ctx, w.Spec, nil)
			if !errors.Is(err, context.DeadlineExceeded) || !strings.HasSuffix(err.Error(), test.remedy) {
				t.Errorf("%+v: got %v", test, err)
			}
		})
	}
}

// A finalizer that may not read Azure takes only a new message as a sign that the endpoint is gone.
func TestOldMessageDoesNotProveADeletion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTimed(t, simulator.EndpointStateActive, false)
		w.rewrite(time.Hour, `"message":""`, `"message":"note"`)
		ready, err := w.process().Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{})
		fixture.Check(t, err)
		fixture.Check(t, w.Simulator.InjectFault(simulator.Fault{Path: w.Spec.ID().String(), Status: http.StatusForbidden, Code: "AuthorizationFailed", Times: 100}))
		_, err = w.process().ReconcileDisconnect(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: ready.State})
		if !errors.Is(err, endpoint.ErrPermission) {
			t.Errorf("got %v, want ErrPermission", err)
		}
	})
}

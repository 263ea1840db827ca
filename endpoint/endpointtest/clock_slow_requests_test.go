package endpointtest_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// busyMachine delays each request. The tests use it in bubbles, which make the delay exact.
type busyMachine time.Duration

func (b busyMachine) Do(r *policy.Request) (*http.Response, error) {
	time.Sleep(time.Duration(b))
	return r.Next()
}

// clockSetup is a clock that the manual describes. Except on the default clock, the delay of a request
// exceeds ConfirmAfter.
type clockSetup struct {
	options        simulator.Options
	delay, timeout time.Duration
}

var clockSetups = map[string]clockSetup{
	"default":     {simulator.Options{}, 70 * time.Millisecond, time.Hour},
	"accelerated": {simulator.Options{Clock: simulator.Speed(2000)}, 70 * time.Millisecond, 30 * time.Second},
	"instant":     {simulator.Options{Clock: simulator.Manual(), Durations: simulator.NoDurations()}, 6 * time.Millisecond, 3 * time.Second},
	"manual":      {simulator.Options{Clock: simulator.Manual()}, 6 * time.Millisecond, 500 * time.Millisecond},
}

func TestSlowRequestsChangeNoResult(t *testing.T) {
	t.Parallel()
	cases := testsize.Matrix(t, 30)
	for clock, setup := range clockSetups {
		for name, run := range operations {
			for when, start := range situations {
				cases.Add(clock+"/"+name+"/"+when, func(t *testing.T) {
					want := setup.outcome(t, 0, start, run)
					if got := setup.outcome(t, setup.delay, start, run); got != want {
						t.Errorf("at %v per request: got %+v, want %+v", setup.delay, got, want)
					}
				})
			}
		}
	}
	cases.Run()
}

func TestConnectWithSlowRequests(t *testing.T) {
	t.Parallel()
	for clock, setup := range clockSetups {
		want := outcome{resources: "Approved ACTIVE"}
		if clock == "manual" {
			want = outcome{endpoint.CodeTimeout, "Pending DISCOVERED"} // the creation ends only after the call
		}
		if got := setup.outcome(t, setup.delay, situations["absent"], operations["Client.Connect"]); got != want {
			t.Errorf("%s clock: got %+v, want %+v", clock, got, want)
		}
	}
}

// outcome is an operation's error code, and the statuses in both clouds after all work has ended.
type outcome struct {
	code      endpoint.Code
	resources string
}

func (c clockSetup) outcome(t *testing.T, delay time.Duration, start situation, run operation) (o outcome) {
	synctest.Test(t, func(t *testing.T) {
		var machine busyMachine
		options := endpointtest.Options{Simulator: c.options}
		options.ClientOptions.PerRetryPolicies = []policy.Policy{&machine}
		ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
		defer cancel()
		s := start.setUp(ctx, t, options)
		machine = busyMachine(delay)
		o.code = endpoint.CodeOf(run(s))

		s.Simulator.Advance(time.Hour)
		snapshot := s.Simulator.Snapshot()
		var statuses []string
		for _, e := range snapshot.PrivateEndpoints {
			statuses = append(statuses, e.ConnectionStatus)
		}
		for _, registration := range snapshot.Connections {
			statuses = append(statuses, registration.State)
		}
		o.resources = strings.Join(statuses, " ")
	})
	return o
}

func TestManualClockKeepsEveryState(t *testing.T) {
	t.Parallel()
	for _, state := range simulator.PossibleEndpointStates() {
		synctest.Test(t, func(t *testing.T) {
			clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Clock: simulator.Manual()}, EndpointState: state})
			before := len(clouds.Simulator.Journal())
			time.Sleep(time.Hour)
			noError(t, errOf(clouds.Client.Get(t.Context(), clouds.Spec, nil)))
			if added := clouds.Simulator.Journal()[before:]; len(added.Requests()) != len(added) {
				t.Errorf("the state %s has changed:\n%s", state, added)
			}
		})
	}
}

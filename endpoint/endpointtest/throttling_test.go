package endpointtest_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// networkLimit throttles the account's subscription once, as Microsoft.Network does.
type networkLimit struct {
	pause time.Duration
	at    int // the number of the request that starts the pause; 0 for none

	sim    *simulator.Simulator
	events atomic.Int64

	mu       sync.Mutex
	requests int
	began    time.Time
	early    int // requests that did not wait for the pause
}

func (l *networkLimit) Do(req *http.Request) (*http.Response, error) {
	left := l.left(req)
	if left <= 0 {
		return l.sim.Do(req)
	}
	const body = `{"error":{"code":"RetryableError","message":"m","details":[{"code":"RetryableErrorDueToTooManyCalls"}]}}`
	header := http.Header{"Retry-After": {fmt.Sprint(math.Ceil(left.Seconds()))}}
	return &http.Response{StatusCode: http.StatusTooManyRequests, Header: header, Body: io.NopCloser(strings.NewReader(body))}, nil
}

func (l *networkLimit) left(req *http.Request) time.Duration {
	if !strings.Contains(req.URL.Path, l.sim.Account().SubscriptionID) {
		return 0
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.requests++; l.requests == l.at {
		l.began = time.Now()
	}
	left := time.Until(l.began.Add(l.pause))
	if left > 0 && left < l.pause { // concurrent requests can arrive together with the first
		l.early++
	}
	return left
}

// run runs an operation behind the limit, and returns its duration, the time since the pause began and its error.
func (l *networkLimit) run(t *testing.T, options endpointtest.Options, timeout time.Duration, run operation) (took, sincePause time.Duration, err error) {
	synctest.Test(t, func(t *testing.T) {
		l.sim = simulator.ForTest(t, nil)
		options.World = l.sim
		options.ClientOptions.Transport = l
		options.EndpointOptions.Progress = func(e endpoint.Event) {
			if strings.HasSuffix(e.Message, "asks to wait "+l.pause.String()) {
				l.events.Add(1)
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		s := &subject{ctx: ctx}
		s.Clouds, err = endpointtest.New(&options)
		noError(t, err)
		start := time.Now()
		err = run(s)
		took = time.Since(start)
		sincePause = time.Since(l.began)
	})
	return took, sincePause, err
}

// forEachRequest calls test for each Azure request of the named operations, with their usual duration.
func forEachRequest(t *testing.T, names []string, test func(t *testing.T, options endpointtest.Options, run operation, at int, usual time.Duration)) {
	cases := testsize.Matrix(t, 4)
	for _, name := range names {
		for _, state := range []simulator.EndpointState{"", simulator.EndpointStateActive} {
			options := endpointtest.Options{EndpointState: state}
			var unlimited networkLimit
			usual, _, err := unlimited.run(t, options, time.Hour, operations[name])
			if state == "" && errors.Is(err, endpoint.ErrNotFound) {
				continue
			}
			noError(t, err)
			for at := 1; at <= unlimited.requests; at++ {
				cases.Add(fmt.Sprint(name, "/", state, "/", at), func(t *testing.T) {
					test(t, options, operations[name], at, usual)
				})
			}
		}
	}
	cases.Run()
}

func TestCallsWaitAsAzureAsks(t *testing.T) {
	t.Parallel()
	names := []string{
		"Client.Connect", "Client.ConnectAll", "Client.Disconnect", "Client.Get", "Client.List", "Client.Audit", "Client.Inspect",
		"Client.Plan", "Client.PlanAll", "Client.PlanDisconnect", "Client.StepFleet", "Fleet.Remove", "fleetfile.Export",
	}
	forEachRequest(t, names, func(t *testing.T, options endpointtest.Options, run operation, at int, usual time.Duration) {
		for _, pause := range []time.Duration{64 * time.Second, 10 * time.Minute} {
			limit := networkLimit{pause: pause, at: at}
			took, _, err := limit.run(t, options, time.Hour, run)
			if err != nil || took > usual+pause+30*time.Second {
				t.Errorf("pause of %v: got %v after %v, want success within 30s of %v", pause, err, took, usual+pause)
			}
			if limit.early != 0 || limit.events.Load() != 1 {
				t.Errorf("pause of %v: got %d requests during the pause and %d events, want 0 and 1", pause, limit.early, limit.events.Load())
			}
		}
	})
}

func TestCallsFailAtOnceIfTheyCannotWait(t *testing.T) {
	t.Parallel()
	names := []string{"Client.Connect", "Client.ConnectAll", "Client.Disconnect"}
	forEachRequest(t, names, func(t *testing.T, options endpointtest.Options, run operation, at int, _ time.Duration) {
		for pause, timeout := range map[time.Duration]time.Duration{9 * time.Minute: 8 * time.Minute, 50 * time.Minute: 30 * time.Minute} {
			limit := networkLimit{pause: pause, at: at}
			_, waited, err := limit.run(t, options, timeout, run)
			if !errors.Is(err, endpoint.ErrRateLimited) || !strings.Contains(err.Error(), "try again in "+pause.String()) {
				t.Errorf("got %v, want ErrRateLimited with the pause of %v", err, pause)
			}
			last := at
			if strings.Contains(t.Name(), "/Client.Connect//") && at > 1 {
				last = max(at, 4) // the second and third requests are optional reads, which do not end the call
			}
			if waited != 0 || limit.requests != last {
				t.Errorf("the call continued for %v and sent %d more requests", waited, limit.requests-at)
			}
		}
	})
}

// A pause of more than ten minutes ends neither a throttled change nor ConnectAll.
func TestChangesContinueAfterALongPause(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name, method string
		state        simulator.EndpointState
		waits        time.Duration
	}{
		{"Client.Connect", http.MethodPut, "", 10 * time.Minute},
		{"Client.Disconnect", http.MethodDelete, simulator.EndpointStateActive, 10 * time.Minute},
		{"Client.ConnectAll", http.MethodGet, "", 25 * time.Minute},
		{"Client.ConnectAll", http.MethodPut, "", 25 * time.Minute},
	} {
		options := endpointtest.Options{EndpointState: test.state}
		usual, _, err := new(networkLimit).run(t, options, time.Hour, operations[test.name])
		noError(t, err)
		fault := simulator.Fault{Cloud: "azure", Method: test.method, Status: http.StatusTooManyRequests, RetryAfter: 25 * time.Minute}
		took, _, err := new(networkLimit).run(t, options, time.Hour, withFault(fault, operations[test.name]))
		if err != nil || (took-usual-test.waits).Abs() > 30*time.Second {
			t.Errorf("%s, %s: got %v after %v, want success after about %v", test.name, test.method, err, took, usual+test.waits)
		}
	}
}

// Any large job meets pauses of a second, which must not change how it reports its timeout.
func TestTimeoutDuringARoutinePause(t *testing.T) {
	t.Parallel()
	const timeout = 2500 * time.Millisecond
	fault := simulator.Fault{Cloud: "azure", Status: http.StatusTooManyRequests, RetryAfter: time.Second, Times: -1}
	for _, name := range []string{"Client.Connect", "Client.ConnectAll", "Client.Disconnect"} {
		options := endpointtest.Options{EndpointState: simulator.EndpointStateActive}
		took, _, err := new(networkLimit).run(t, options, timeout, withFault(fault, operations[name]))
		if !errors.Is(err, context.DeadlineExceeded) || took != timeout {
			t.Errorf("%s: got %v after %v, want the timeout", name, err, took)
		}
	}
}

func withFault(fault simulator.Fault, run operation) operation {
	return func(s *subject) error { return errors.Join(s.Simulator.InjectFault(fault), run(s)) }
}

func TestStepsReturnThePause(t *testing.T) {
	t.Parallel()
	forEachRequest(t, []string{"Client.Reconcile", "Client.ReconcileDisconnect"}, func(t *testing.T, options endpointtest.Options, run operation, at int, _ time.Duration) {
		limit := networkLimit{pause: 290 * time.Second, at: at}
		if _, _, err := limit.run(t, options, time.Hour, run); err != nil || limit.early != 0 {
			t.Errorf("got %v and %d requests during the pause", err, limit.early)
		}
	})
	for name, step := range map[string]func(*subject) (time.Duration, error){
		"Reconcile": func(s *subject) (time.Duration, error) {
			result, err := s.Client.Reconcile(s.ctx, s.Spec, nil)
			return result.After, err
		},
		"StepFleet": func(s *subject) (time.Duration, error) {
			var fleet endpoint.Fleet
			invalid := fleet.Set(s.Spec)
			result, err := s.Client.StepFleet(s.ctx, &fleet, nil)
			return time.Until(result.Next), errors.Join(invalid, err)
		},
	} {
		limit := networkLimit{pause: 290 * time.Second, at: 1}
		var next time.Duration
		took, _, err := limit.run(t, endpointtest.Options{}, time.Minute, func(s *subject) (err error) {
			next, err = step(s)
			return err
		})
		if err != nil || took != 0 || next != limit.pause {
			t.Errorf("%s: got %v after %v, and the next step in %v; want the pause at once", name, err, took, next)
		}
	}
}

func TestRetryOptionsApplyToThePause(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		retry       policy.RetryOptions
		pause, took time.Duration
		err         error
	}{
		{policy.RetryOptions{MaxRetryDelay: time.Minute}, 64 * time.Second, 0, endpoint.ErrRateLimited},
		{policy.RetryOptions{MaxRetryDelay: 15 * time.Minute}, 13 * time.Minute, 13 * time.Minute, nil},
		{policy.RetryOptions{MaxRetries: 1}, 64 * time.Second, 64 * time.Second, nil},
		{policy.RetryOptions{MaxRetries: -1}, 64 * time.Second, 0, endpoint.ErrRateLimited},
		{policy.RetryOptions{MaxRetries: 1, StatusCodes: []int{503}}, 5 * time.Second, 0, endpoint.ErrRateLimited},
	} {
		options := endpointtest.Options{EndpointState: simulator.EndpointStateActive}
		options.ClientOptions.Retry = test.retry
		limit := networkLimit{pause: test.pause, at: 1}
		if took, _, err := limit.run(t, options, time.Hour, operations["Client.Connect"]); took != test.took || !errors.Is(err, test.err) {
			t.Errorf("%+v: got %v after %v, want %v after %v", test.retry, err, took, test.err, test.took)
		}
	}
}

func TestLongestPauseIsTheSameOnEveryClock(t *testing.T) {
	t.Parallel()
	for name, clock := range map[string]simulator.Clock{"real": {}, "accelerated": simulator.Speed(4000), "manual": simulator.Manual()} {
		for pause, want := range map[time.Duration]endpoint.Code{600 * time.Second: "", 601 * time.Second: endpoint.CodeRateLimited} {
			start := failing("azure", http.StatusTooManyRequests, 1)
			start.fault.RetryAfter = pause
			if _, got := measure(t, simulator.Options{Clock: clock}, start, operations["Client.Connect"]); got != want {
				t.Errorf("%s clock, pause of %v: got the code %q, want %q", name, pause, got, want)
			}
		}
	}
}

func TestConcurrentCallsShareThePause(t *testing.T) {
	t.Parallel()
	limit := networkLimit{pause: 64 * time.Second, at: 1}
	took, _, err := limit.run(t, endpointtest.Options{EndpointState: simulator.EndpointStateActive}, time.Hour, func(s *subject) error {
		connect := operations["Client.Connect"]
		later := make(chan error)
		time.AfterFunc(10*time.Second, func() { later <- connect(s) })
		return errors.Join(connect(s), <-later)
	})
	if err != nil || took != limit.pause || limit.early != 0 {
		t.Errorf("got %v after %v, with %d requests during the pause", err, took, limit.early)
	}
}

func TestOtherSubscriptionsContinue(t *testing.T) {
	t.Parallel()
	for name, run := range map[string]func(s *subject, specs []endpoint.Spec, done func(endpoint.Spec, error)){
		"ConnectAll": func(s *subject, specs []endpoint.Spec, done func(endpoint.Spec, error)) {
			for result := range s.Client.ConnectAll(s.ctx, specs, &endpoint.ConnectAllOptions{Concurrency: 2}) {
				done(result.Spec, result.Err)
			}
		},
		"PlanAll": func(s *subject, specs []endpoint.Spec, done func(endpoint.Spec, error)) {
			for result := range s.Client.PlanAll(s.ctx, specs, &endpoint.PlanAllOptions{Concurrency: 2}) {
				done(result.Spec, result.Err)
			}
		},
	} {
		limit := networkLimit{pause: 10 * time.Minute, at: 1}
		var duringPause []string
		_, _, err := limit.run(t, endpointtest.Options{}, time.Hour, func(s *subject) error {
			specs := slices.Repeat([]endpoint.Spec{s.Spec}, 4)
			for i := range specs {
				specs[i].EndpointID.Name = fmt.Sprint("throttled", i)
			}
			network := simulator.VirtualNetwork{SubscriptionID: s.Simulator.AddSubscription(simulator.AzureRoleOwner)}
			subnet, err := privatelink.ParseSubnetID(s.Simulator.AddVirtualNetwork(network))
			specs = slices.Insert(specs, 3, endpoint.Spec{NodeGroup: s.Spec.NodeGroup, SubnetID: subnet, EndpointID: privatelink.PrivateEndpointID{Name: "other"}})
			start := time.Now()
			run(s, specs, func(spec endpoint.Spec, failed error) {
				if err = errors.Join(err, failed); time.Since(start) < limit.pause {
					duringPause = append(duringPause, spec.EndpointID.Name)
				}
			})
			return err
		})
		if err != nil || limit.early != 0 || !slices.Equal(duringPause, []string{"other"}) {
			t.Errorf("%s: got %v; during the pause, %q finished and %d requests were throttled", name, err, duringPause, limit.early)
		}
	}
}

package endpointtest_test

import (
	"context"
	"net/http"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// situation is the state of the clouds when an operation starts.
type situation struct {
	state   simulator.EndpointState
	fault   simulator.Fault
	prepare func(*subject) error
}

var situations = map[string]situation{
	"absent":     {},
	"discovered": {state: simulator.EndpointStateDiscovered},
	"pending":    {state: simulator.EndpointStatePending},
	"active":     {state: simulator.EndpointStateActive},
	"failed":     {state: simulator.EndpointStateFailed},
	"replacement": {state: simulator.EndpointStateRejected, prepare: func(s *subject) error {
		s.Spec.MaxReplacements = 1
		return nil
	}},
	"name held after a replacement": {state: simulator.EndpointStateRejected, prepare: func(s *subject) error {
		s.Spec.MaxReplacements = 1
		s.Simulator.HoldEndpointNames(10 * time.Minute)
		return nil
	}},
	"lost response":      {fault: simulator.Fault{Kind: simulator.FaultKindLoseReply, Method: http.MethodPut}},
	"Azure down":         failing("azure", http.StatusServiceUnavailable, -1),
	"Azure throttled":    failing("azure", http.StatusTooManyRequests, 9),
	"TiDB Cloud down":    failing("tidbcloud", http.StatusServiceUnavailable, -1),
	"TiDB Cloud limited": failing("tidbcloud", http.StatusTooManyRequests, 3),
}

func failing(cloud string, status, times int) situation {
	return situation{state: simulator.EndpointStateActive, fault: simulator.Fault{Kind: simulator.FaultKindRefuse, Cloud: cloud, Status: status, Times: times}}
}

// maxSleep is shorter than the shortest pause of a client that ignores the clock, which is azcore's first retry.
const maxSleep = 600 * time.Millisecond

// TestEveryWaitFollowsTheClock runs in bubbles, whose time is what the client would sleep without one.
func TestEveryWaitFollowsTheClock(t *testing.T) {
	t.Parallel()
	cases := testsize.Matrix(t, 8)
	for name, run := range operations {
		for when, start := range situations {
			cases.Add(name+"/"+when, func(t *testing.T) {
				_, want := measure(t, simulator.Options{}, start, run)
				if slept, got := measure(t, simulator.Options{Clock: simulator.Speed(4000)}, start, run); slept > maxSleep || got != want {
					t.Errorf("accelerated clock: slept %v and got the code %q, want at most %v and %q as in real time", slept, got, maxSleep, want)
				}
				if slept, _ := measure(t, simulator.Options{Clock: simulator.Manual(), Durations: simulator.NoDurations()}, start, run); slept > maxSleep {
					t.Errorf("manual clock: slept %v, want at most %v", slept, maxSleep)
				}
			})
		}
	}
	cases.Run()
}

func measure(t *testing.T, options simulator.Options, start situation, run operation) (slept time.Duration, code endpoint.Code) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), max(options.Clock.Real(time.Hour), time.Minute))
		defer cancel()
		s := start.setUp(ctx, t, endpointtest.Options{Simulator: options})
		began := time.Now()
		code = endpoint.CodeOf(run(s))
		slept = time.Since(began)
	})
	return slept, code
}

// setUp returns new clouds that are in the situation.
func (start situation) setUp(ctx context.Context, t *testing.T, options endpointtest.Options) *subject {
	options.EndpointState = start.state
	clouds, err := endpointtest.New(&options)
	noError(t, err)
	s := &subject{Clouds: clouds, ctx: ctx}
	s.service, err = s.Client.Service(ctx, s.Spec.NodeGroup, nil)
	noError(t, err)
	if start.state != "" {
		s.handle, err = s.service.Endpoint(ctx, s.Spec.ID().String(), nil)
		noError(t, err)
	}
	if start.fault.Kind != "" {
		noError(t, s.Simulator.InjectFault(start.fault))
	}
	if start.prepare != nil {
		noError(t, start.prepare(s))
	}
	return s
}

func TestEveryOperationIsInTheTable(t *testing.T) {
	for _, value := range []any{&endpoint.Client{}, &endpoint.EndpointService{}, &endpoint.Endpoint{}} {
		typ := reflect.TypeOf(value)
		for method := range typ.Methods() {
			name := typ.Elem().Name() + "." + method.Name
			if method.Type.NumIn() > 1 && method.Type.In(1) == reflect.TypeFor[context.Context]() && operations[name] == nil {
				t.Errorf("add %s to operations", name)
			}
		}
	}
}

func TestRateLimitsFollowTheClock(t *testing.T) {
	options := simulator.Options{Clock: simulator.Speed(4000), ThrottleAzure: true}
	for cloud, read := range map[string]operation{
		"Azure":      func(s *subject) error { return errOf(s.Azure.GetPrivateEndpoint(s.ctx, s.Spec.ID(), nil)) },
		"TiDB Cloud": func(s *subject) error { return errOf(s.TiDB.GetCluster(s.ctx, s.Spec.NodeGroup.Cluster, nil)) },
	} {
		slept, code := measure(t, options, situations["active"], func(s *subject) (err error) {
			for i := 0; i < 220 && err == nil; i++ {
				err = read(s)
			}
			return err
		})
		if limit := map[string]time.Duration{"Azure": time.Minute, "TiDB Cloud": 5 * time.Minute}[cloud]; code != "" || slept == 0 || slept > options.Clock.Real(limit) {
			t.Errorf("%s: slept %v and got the code %q, want success after a pause of at most %v of simulated time", cloud, slept, code, limit)
		}
	}
}

func TestOtherClientsFollowTheClock(t *testing.T) {
	for name, create := range map[string]func(*subject) (*endpoint.Client, error){
		"NewClient": func(s *subject) (*endpoint.Client, error) { return s.NewClient() },
		"EndpointOptions": func(s *subject) (*endpoint.Client, error) {
			if s.EndpointOptions.Transport != s.Simulator {
				return nil, endpoint.ErrInvalidArgument // the client would call the real clouds
			}
			return endpoint.NewClientWithCredentials(s.AzureCredential, s.TiDBCredential, &s.EndpointOptions)
		},
		"ClientOptions": func(s *subject) (*endpoint.Client, error) {
			return endpoint.NewClientWithCredentials(s.AzureCredential, s.TiDBCredential, &endpoint.ClientOptions{ClientOptions: s.ClientOptions})
		},
	} {
		start := situation{state: simulator.EndpointStateFailed, prepare: func(s *subject) (err error) {
			s.Spec.MaxReplacements = 1
			s.Client, err = create(s)
			return err
		}}
		if slept, code := measure(t, simulator.Options{Clock: simulator.Speed(4000)}, start, operations["Client.Reconcile"]); slept > maxSleep || code != "" {
			t.Errorf("%s: slept %v and got the code %q, want success within %v", name, slept, code, maxSleep)
		}
	}
}

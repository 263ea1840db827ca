package endpointtest_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// blockingCalls are the operations without the steps, which return a pause instead of waiting for it.
func blockingCalls() map[string]operation {
	calls := maps.Clone(operations)
	for name, call := range apiCalls {
		calls[name] = func(s *subject) error {
			if s.handle == nil {
				return endpoint.ErrNotFound
			}
			return call(s, s.handle.Snapshot())
		}
	}
	for _, step := range []string{"Client.Reconcile", "Client.ReconcileDisconnect", "Client.StepFleet", "Fleet.Remove"} {
		delete(calls, step)
	}
	return calls
}

// interruption is a fault that begins at one of the requests of a call, and the end of the call's context.
type interruption struct {
	fault simulator.Fault
	// ended is how the context ends, a while after the fault has begun.
	ended error
	// cause is the sentinel that the error must keep, or nil.
	cause error
}

// lateDeadline is a context whose deadline is set while a call runs.
type lateDeadline struct {
	context.Context
	deadline atomic.Pointer[time.Time]
}

func (c *lateDeadline) Deadline() (time.Time, bool) {
	if deadline := c.deadline.Load(); deadline != nil {
		return *deadline, true
	}
	return time.Time{}, false
}

// Value hides the embedded context, whose error a derived context would otherwise copy.
func (*lateDeadline) Value(any) any { return nil }

func (c *lateDeadline) Err() error {
	if c.Context.Err() == nil {
		return nil
	}
	return context.Cause(c.Context)
}

// countingPolicy calls begin before the request with the number at.
type countingPolicy struct {
	requests atomic.Int64
	at       int64
	begin    func()
}

func (p *countingPolicy) Do(req *policy.Request) (*http.Response, error) {
	if p.requests.Add(1) == p.at {
		p.begin()
	}
	return req.Next()
}

// run begins the interruption at the call's request with the number at. It reports whether there was such a request.
func (i interruption) run(t *testing.T, state simulator.EndpointState, call operation, at int64) (reached bool, err error) {
	const endsAfter = 3 * time.Second // shorter than the retries of a request
	synctest.Test(t, func(t *testing.T) {
		counter := new(countingPolicy)
		options := endpointtest.Options{EndpointState: state}
		options.ClientOptions.PerCallPolicies = []policy.Policy{counter}
		s := &subject{}
		s.Clouds, err = endpointtest.New(&options)
		noError(t, err)
		s.service, err = s.Client.Service(t.Context(), s.Spec.NodeGroup, nil)
		noError(t, err)
		if state != "" {
			s.handle, err = s.service.Endpoint(t.Context(), s.Spec.ID().String(), nil)
			noError(t, err)
		}
		parent, cancel := context.WithCancelCause(context.Background())
		defer cancel(nil)
		ctx := &lateDeadline{Context: parent}
		counter.at, s.ctx = counter.requests.Load()+at, ctx
		counter.begin = func() {
			reached = true
			if err := s.Simulator.InjectFault(i.fault); err != nil {
				t.Error(err)
			}
			if deadline := time.Now().Add(endsAfter); i.ended == context.DeadlineExceeded {
				ctx.deadline.Store(&deadline)
			}
			time.AfterFunc(endsAfter, func() { cancel(i.ended) })
		}
		err = call(s)
	})
	return reached, err
}

func TestEveryCallReportsAnEndedContext(t *testing.T) {
	t.Parallel()
	requests := int64(2) // at which the fault begins
	if testsize.Full() {
		requests = 12
	}
	outage := simulator.Fault{Status: http.StatusServiceUnavailable, Times: -1}
	pause := simulator.Fault{Status: http.StatusTooManyRequests, RetryAfter: 50 * time.Second, Times: -1}
	silence := simulator.Fault{Kind: simulator.FaultKindDelayReply, Delay: -1, Times: -1}
	cases := testsize.Matrix(t, 6)
	for when, test := range map[string]interruption{
		"deadline in an outage":  {outage, context.DeadlineExceeded, endpoint.ErrTemporary},
		"canceled in an outage":  {outage, context.Canceled, endpoint.ErrTemporary},
		"deadline in a pause":    {pause, context.DeadlineExceeded, endpoint.ErrRateLimited},
		"canceled in a pause":    {pause, context.Canceled, endpoint.ErrRateLimited},
		"deadline in a response": {silence, context.DeadlineExceeded, nil},
		"canceled in a response": {silence, context.Canceled, nil},
	} {
		for name, call := range blockingCalls() {
			cases.Add(when+"/"+name, func(t *testing.T) {
				for _, state := range []simulator.EndpointState{"", simulator.EndpointStateActive} {
					if _, err := test.run(t, state, call, 0); err != nil && state == "" {
						continue // the call needs an endpoint that exists or has been accepted
					}
					for at := int64(1); at <= requests; at++ {
						reached, err := test.run(t, state, call, at)
						if !reached {
							break
						}
						if problem := test.problemWith(err); problem != "" && (err != nil || at == 1) {
							t.Errorf("state %q, request %d: the error %s: %v", state, at, problem, err)
						}
					}
				}
			})
		}
	}
	cases.Run()
}

// problemWith returns what an error lacks, or "".
func (i interruption) problemWith(err error) string {
	var lacks []string
	for _, want := range []error{i.ended, endpoint.ErrInterrupted, i.cause} {
		if want != nil && !errors.Is(err, want) {
			lacks = append(lacks, fmt.Sprintf("does not match %q", want))
		}
	}
	var response *azcore.ResponseError
	if i.cause != nil && (!errors.As(err, &response) || response.StatusCode != i.fault.Status) {
		lacks = append(lacks, "lacks the last response")
	}
	return strings.Join(lacks, ", ")
}

func TestPauseThatNoTimeoutCoversIsNoTimeout(t *testing.T) {
	t.Parallel()
	for when, test := range map[string]struct {
		retry policy.RetryOptions
		pause time.Duration
	}{
		"over ten minutes":   {pause: 11 * time.Minute},
		"over MaxRetryDelay": {policy.RetryOptions{MaxRetryDelay: 30 * time.Second}, 50 * time.Second},
	} {
		for _, name := range []string{"Client.Connect", "Client.ConnectAll", "Client.Disconnect", "Client.Get", "Client.List"} {
			options := endpointtest.Options{EndpointState: simulator.EndpointStateActive}
			options.ClientOptions.Retry = test.retry
			limit := networkLimit{pause: test.pause, at: 1}
			took, _, err := limit.run(t, options, 40*time.Second, operations[name])
			if took != 0 || endpoint.CodeOf(err) != endpoint.CodeRateLimited || errors.Is(err, endpoint.ErrInterrupted) || errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("%s, %s: got %v after %v, want RateLimited at once, and no timeout", when, name, err, took)
			}
		}
	}
}

func TestPlanOutlivesAThrottledOptionalCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds, err := endpointtest.New(nil)
		noError(t, err)
		noError(t, clouds.Simulator.InjectFault(simulator.Fault{
			Cloud: "tidbcloud", Method: http.MethodPost, Status: http.StatusTooManyRequests, RetryAfter: 50 * time.Second, Times: -1,
		}))
		ctx, cancel := context.WithTimeout(t.Context(), 40*time.Second)
		defer cancel()
		file := &fleetfile.File{Endpoints: []fleetfile.Entry{
			{Endpoint: "orders", Cluster: clouds.Spec.NodeGroup.Cluster, Subnet: clouds.Spec.SubnetID.String()},
		}}
		plan, err := fleetfile.NewPlan(ctx, clouds.Client, file, nil)
		noError(t, err)
		if got, want := plan.Summary, (fleetfile.Summary{Create: 1}); got != want {
			t.Errorf("got the summary %+v, want %+v", got, want)
		}
	})
}

func TestContextEndsInTheClientsRateLimiter(t *testing.T) {
	for ended, want := range map[error]endpoint.Code{context.Canceled: endpoint.CodeCanceled, context.DeadlineExceeded: endpoint.CodeRateLimited} {
		synctest.Test(t, func(t *testing.T) {
			clouds, err := endpointtest.New(nil)
			noError(t, err)
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			if ended == context.Canceled {
				time.AfterFunc(5*time.Second, cancel)
			}
			for err == nil {
				_, err = clouds.Client.Service(ctx, clouds.Spec.NodeGroup, nil)
			}
			limited := want == endpoint.CodeRateLimited
			if endpoint.CodeOf(err) != want || !errors.Is(err, ended) || !errors.Is(err, endpoint.ErrInterrupted) ||
				errors.Is(err, endpoint.ErrRateLimited) != limited || strings.Contains(err.Error(), "longer timeout") != limited {
				t.Errorf("got %s: %v; want %s", endpoint.CodeOf(err), err, want)
			}
		})
	}
}

package runner_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// inBubble runs a parallel subtest in virtual time.
func inBubble(t *testing.T, name string, test func(*testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, test)
	})
}

func endingIn(t *testing.T, timeout time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	t.Cleanup(cancel)
	return ctx
}

func takeSteps(ctx context.Context, w *fixture.Clouds) error {
	_, err := fixture.TakeSteps(ctx, w.Client, w.Spec)
	return err
}

func TestTimeoutMatchesTheOutageOfAChange(t *testing.T) {
	t.Parallel()
	connectors := fixture.Connectors()
	creation, registration := simulator.Fault{Method: "PUT"}, simulator.Fault{Operation: simulator.OperationRegistration}
	for name, test := range map[string]struct {
		fault     simulator.Fault
		call      func(context.Context, *fixture.Clouds) error
		connected bool
	}{
		"Connect, creation":        {fault: creation, call: connectors["Connect"]},
		"Connect, registration":    {fault: registration, call: connectors["Connect"]},
		"ConnectAll, creation":     {fault: creation, call: connectors["ConnectAll"]},
		"ConnectAll, registration": {fault: registration, call: connectors["ConnectAll"]},
		"CreateEndpoint":           {fault: creation, call: takeSteps},
		"Accept":                   {fault: registration, call: takeSteps},
		"Disconnect":               {fault: simulator.Fault{Method: "DELETE"}, call: fixture.Removers()["Disconnect"], connected: true},
	} {
		inBubble(t, name, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			w.UseTransport(t, w.Sim, w.Sim.Account().APIKey, policy.RetryOptions{MaxRetries: -1}) // the deadline falls into a pause of the run
			if test.connected {
				w.Connect(t)
			}
			test.fault.Status, test.fault.Times = http.StatusServiceUnavailable, -1
			fixture.Check(t, w.Sim.InjectFault(test.fault))
			err := test.call(endingIn(t, 77*time.Second), w)
			var response *azcore.ResponseError
			if !errors.Is(err, endpoint.ErrTemporary) || !errors.As(err, &response) || response.StatusCode != http.StatusServiceUnavailable {
				t.Errorf("got %v, want an error that matches ErrTemporary and the 503", err)
			}
			if endpoint.CodeOf(err) != endpoint.CodeTimeout || !errors.Is(err, endpoint.ErrInterrupted) {
				t.Errorf("got code %s, want an interruption with the code Timeout: %v", endpoint.CodeOf(err), err)
			}
		})
	}
}

func TestTimeoutForgetsAnOutageThatHasEnded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Method: "PUT", Status: http.StatusServiceUnavailable}))
		_, err := w.Client.Connect(endingIn(t, 77*time.Second), w.Spec, nil)
		if endpoint.CodeOf(err) != endpoint.CodeTimeout || errors.Is(err, endpoint.ErrTemporary) {
			t.Errorf("got %v, want a plain timeout", err)
		}
	})
}

func TestVerifyWaitsForDiscoveryIfTheRecordIsNotFound(t *testing.T) {
	t.Parallel()
	for discovery, passes := range map[time.Duration]bool{time.Minute: true, time.Hour: false} {
		inBubble(t, discovery.String(), func(t *testing.T) {
			w := fixture.New(t, fixture.Options{Durations: simulator.Durations{Discovery: discovery}})
			ep, start := w.Create(t), time.Now()
			fixture.Check(t, w.Sim.InjectFault(simulator.Fault{
				Operation: simulator.OperationValidation, Status: http.StatusInternalServerError, Code: "49900004", For: discovery - time.Second,
			}))
			report, err := ep.Verify(t.Context(), nil)
			fixture.Check(t, err)
			if want := min(discovery, 2*time.Minute); report.OK() != passes || time.Since(start) != want {
				t.Errorf("got %v after %v, want OK to be %t after %v", report.Err(), time.Since(start), passes, want)
			}
		})
	}
}

func TestStepsRepeatADeniedReadOnce(t *testing.T) {
	t.Parallel()
	steps := map[string]func(context.Context, *endpoint.Endpoint) error{
		"Accept": func(ctx context.Context, ep *endpoint.Endpoint) error { return ep.Accept(ctx, nil) },
		"Verify": func(ctx context.Context, ep *endpoint.Endpoint) error {
			report, err := ep.Verify(ctx, nil)
			if err != nil {
				return err
			}
			return report.Err()
		},
	}
	for name, test := range map[string]struct {
		age   time.Duration // of the handle's last read
		times int
		want  endpoint.Code
		takes time.Duration
	}{
		"one denial":     {times: 1, takes: 2 * time.Second},
		"lasting denial": {times: -1, want: endpoint.CodePermissionDenied, takes: 2 * time.Second},
		"old handle":     {age: time.Hour, times: 1, want: endpoint.CodePermissionDenied},
	} {
		for step, call := range steps {
			for _, path := range []string{"privateEndpoints/*", "networkInterfaces/*"} {
				inBubble(t, name+" "+step+" "+path, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{})
					ep := w.Create(t)
					time.Sleep(test.age)
					fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Method: "GET", Path: path, Status: http.StatusForbidden, Code: "AuthorizationFailed", Times: test.times}))
					start := time.Now()
					err := call(t.Context(), ep)
					if denied := errors.Is(err, endpoint.ErrPermission); denied != (test.want != "") || !denied && err != nil {
						t.Errorf("got %v, want %q", err, test.want)
					}
					if time.Since(start) != test.takes {
						t.Errorf("took %v, want %v", time.Since(start), test.takes)
					}
				})
			}
		}
	}
}

// activeAtOnce shows a PENDING registration as ACTIVE.
func activeAtOnce(sim *simulator.Simulator) policy.Transporter {
	return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
		if r.Method != http.MethodGet || !strings.Contains(r.URL.Host, fixture.TiDBHost) {
			return sim.Do(r)
		}
		return fixture.Rewrite(fixture.TiDBHost, `"PENDING"`, `"ACTIVE"`)(sim).Do(r)
	})
}

func TestEarlyActiveDoesNotShortenTheWaitForApproval(t *testing.T) {
	t.Parallel()
	calls := fixture.Connectors()
	delete(calls, "Plan")
	calls["steps"] = takeSteps
	for name, call := range calls {
		inBubble(t, name+" approved", func(t *testing.T) {
			w := fixture.New(t, fixture.Options{Durations: simulator.Durations{Approval: 8 * time.Minute, Acceptance: 8 * time.Minute}, Transport: activeAtOnce, FailFast: true})
			fixture.Check(t, call(t.Context(), w))
			w.WantConnected(t)
		})
		inBubble(t, name+" never approved", func(t *testing.T) {
			w := fixture.New(t, fixture.Options{Durations: simulator.Durations{Approval: 24 * time.Hour, Acceptance: 24 * time.Hour}, Transport: activeAtOnce})
			if err := call(endingIn(t, 13*time.Minute), w); endpoint.CodeOf(err) != endpoint.CodeNotReady {
				t.Errorf("got %v, want NotReady", err)
			}
		})
	}
}

func TestVerifyDoesNotCondemnAnEndpointThatAwaitsApproval(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Durations: simulator.Durations{Approval: 4 * time.Minute}, Transport: activeAtOnce})
		ep := w.Create(t)
		fixture.Check(t, ep.Accept(t.Context(), nil))
		report, err := ep.Verify(t.Context(), nil)
		fixture.Check(t, err)
		if err := report.Err(); !errors.Is(err, endpoint.CodeNotReady) || !errors.Is(err, endpoint.ErrTemporary) {
			t.Errorf("got %v, want a temporary NotReady", err)
		}
	})
}

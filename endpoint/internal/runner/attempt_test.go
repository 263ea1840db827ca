package runner_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

var (
	lateEndpoint  = simulator.ReadLag{Azure: time.Second, Steady: true}
	lateOperation = simulator.ReadLag{Operations: time.Second, Steady: true}
)

// failOperations makes Azure accept a number of writes to private endpoints, and then fail their operations.
func failOperations(t *testing.T, w *fixture.Clouds, method, code string, times int) {
	t.Helper()
	fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Later: true, Method: method, Path: "privateEndpoints/*", Code: code, Times: times}))
}

func TestLagDoesNotChangeTheCauseOfAFailedOperation(t *testing.T) {
	t.Parallel()
	steps := func(ctx context.Context, w *fixture.Clouds) error {
		_, err := fixture.TakeSteps(ctx, w.Client, w.Spec)
		return err
	}
	stepFleet := func(ctx context.Context, w *fixture.Clouds) error {
		return fixture.StepAll(ctx, w, false, endpoint.StepFleetOptions{})
	}
	static := func(ctx context.Context, w *fixture.Clouds) error {
		w.Spec.PrivateIPAddress = "10.0.0.50"
		return fixture.Connectors()["Connect"](ctx, w)
	}
	replace := func(ctx context.Context, w *fixture.Clouds) error {
		if err := w.Sim.RejectConnection(w.Spec.EndpointID.String(), "no"); err != nil {
			return err
		}
		time.Sleep(time.Minute)
		w.Spec.MaxReplacements = 1
		return fixture.Connectors()["Connect"](ctx, w)
	}
	lags := []simulator.ReadLag{lateEndpoint, lateOperation, {Azure: 15 * time.Second, Operations: time.Minute, Steady: true}}
	for _, test := range []struct {
		name, method, cause string
		call                func(context.Context, *fixture.Clouds) error
		want                endpoint.Code
	}{
		{"Connect", "PUT", "SubnetIsFull", fixture.Connectors()["Connect"], endpoint.CodeSubnetFull},
		{"Connect", "PUT", "InternalServerError", fixture.Connectors()["Connect"], endpoint.CodeOperationFailed},
		{"static IP address", "PUT", "NewReason", static, endpoint.CodeOperationFailed},
		{"ConnectAll", "PUT", "SubnetIsFull", fixture.Connectors()["ConnectAll"], endpoint.CodeSubnetFull},
		{"CreateEndpoint", "PUT", "SubnetIsFull", steps, endpoint.CodeSubnetFull},
		{"StepFleet", "PUT", "SubnetIsFull", stepFleet, endpoint.CodeUnavailable},
		{"Disconnect", "DELETE", "NewReason", fixture.Removers()["Disconnect"], endpoint.CodeOperationFailed},
		{"replacement", "DELETE", "NewReason", replace, endpoint.CodeOperationFailed},
	} {
		t.Run(test.name+"/"+test.cause, func(t *testing.T) {
			run := func(lag simulator.ReadLag) (err error) {
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{Lag: lag})
					if test.method == "DELETE" {
						w.Connect(t)
					}
					time.Sleep(time.Minute)
					failOperations(t, w, test.method, test.cause, -1)
					err = test.call(t.Context(), w)
				})
				if code := endpoint.CodeOf(err); code != test.want || !strings.Contains(err.Error(), test.cause) {
					t.Fatalf("with %+v, got %s: %v; want %s with Azure's cause", lag, code, err, test.want)
				}
				return err
			}
			want := run(simulator.ReadLag{})
			for _, lag := range lags {
				if got := run(lag); got.Error() != want.Error() {
					t.Errorf("with %+v:\ngot  %v\nwant %v", lag, got, want)
				}
			}
		})
	}
}

func TestOnlyTheLastAttemptDecidesTheCause(t *testing.T) {
	t.Parallel()
	for _, lag := range []simulator.ReadLag{lateEndpoint, lateOperation} {
		for fourth, want := range map[string]endpoint.Code{"": "", "NewReason": endpoint.CodeOperationFailed} {
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Lag: lag})
				failOperations(t, w, "PUT", "SubnetIsFull", 3)
				if fourth != "" {
					failOperations(t, w, "PUT", fourth, 1)
				}
				if _, err := w.Client.Connect(t.Context(), w.Spec, nil); endpoint.CodeOf(err) != want {
					t.Errorf("with %+v, got %v, want the code %q", lag, err, want)
				}
			})
		}
	}
}

func TestUnreadableCauseKeepsTheErrorAndAddsNoPause(t *testing.T) {
	t.Parallel()
	// connect sends only the second read of an operation to respond. The first read is stale.
	connect := func(respond fixture.TransportFunc) (took time.Duration) {
		synctest.Test(t, func(t *testing.T) {
			reads, diverted := map[string]int{}, 0
			w := fixture.New(t, fixture.Options{Lag: lateOperation, Transport: func(sim *simulator.Simulator) policy.Transporter {
				return fixture.TransportFunc(sim.Do).Divert(func(r *http.Request) bool {
					reads[r.URL.Path]++
					return strings.Contains(r.URL.Path, "/operations/") && reads[r.URL.Path] > 1
				}, func(r *http.Request) (*http.Response, error) {
					diverted++
					return respond(r)
				})
			}})
			failOperations(t, w, "PUT", "SubnetIsFull", -1)
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
			defer cancel()
			start := time.Now()
			_, err := w.Client.Connect(ctx, w.Spec, nil)
			took = time.Since(start)
			const want = "in provisioning state Failed after the request to create it; check"
			if endpoint.CodeOf(err) != endpoint.CodeUnavailable || !strings.Contains(fmt.Sprint(err), want) || diverted != 1 {
				t.Errorf("got %v after %d reads of the cause, want %q after one read", err, diverted, want)
			}
		})
		return took
	}
	want := connect(fixture.Respond(http.StatusOK, `{"status":"InProgress"}`))
	for _, status := range []int{403, 404, 429, 503} {
		if got := connect(fixture.Respond(status, `{"error":{"code":"Other"}}`)); got != want {
			t.Errorf("with status %d, the call took %v, want %v", status, got, want)
		}
	}
	connect(func(r *http.Request) (*http.Response, error) {
		<-r.Context().Done()
		return nil, r.Context().Err()
	})
}

func TestTimeoutKeepsACauseThatWasRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Lag: lateEndpoint})
		failOperations(t, w, "PUT", "SubnetIsFull", -1)
		ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
		defer cancel()
		_, err := w.Client.Connect(ctx, w.Spec, nil)
		const want = "; in the last attempt, the operation failed: SubnetIsFull"
		if endpoint.CodeOf(err) != endpoint.CodeTimeout || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a timeout with %q", err, want)
		}
	})
}

func TestLaterStepDoesNotGetTheCauseOfACreation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := &fixture.Site{Clouds: fixture.New(t, fixture.Options{Lag: lateEndpoint})}
		failOperations(t, w.Clouds, "PUT", "SubnetIsFull", 1)
		parameters, repaired := w.Parameters(t), make(chan error, 1)
		time.AfterFunc(time.Minute, func() {
			_, err := w.Azure.BeginRepairPrivateEndpoint(t.Context(), w.Spec.EndpointID, parameters, nil)
			repaired <- err
		})
		ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
		defer cancel()
		_, err := w.Client.Connect(ctx, w.Spec, nil)
		fixture.Check(t, <-repaired)
		if want := "the endpoint was Pending: context deadline exceeded; call again"; !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	})
}

func TestDeletedEndpointDoesNotGetTheCauseOfItsCreation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Lag: lateOperation})
		failOperations(t, w, "PUT", "SubnetIsFull", -1)
		time.AfterFunc(8*time.Minute, func() { w.DeleteInAzure(t, false) }) // while the fourth failure is being confirmed
		if _, err := w.Client.Connect(t.Context(), w.Spec, nil); endpoint.CodeOf(err) != endpoint.CodeChangeNotApplied {
			t.Errorf("got %v, want ChangeNotApplied", err)
		}
	})
}

package reconcile_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// interrupter counts the requests that start after their context has ended.
type interrupter struct {
	late int
	// afterRejection, if set, is called when a 4xx response has arrived.
	afterRejection func()
}

func (i *interrupter) Do(r *policy.Request) (*http.Response, error) {
	if r.Raw().Context().Err() != nil {
		i.late++
	}
	resp, err := r.Next()
	if err == nil && resp.StatusCode/100 == 4 && i.afterRejection != nil {
		i.afterRejection()
	}
	return resp, err
}

func interruptible(t *testing.T) (*endpointtest.Clouds, *interrupter) {
	requests, options := new(interrupter), &endpointtest.Options{EndpointState: simulator.EndpointStateActive}
	options.ClientOptions.PerCallPolicies = []policy.Policy{requests}
	return fixture.ForTest(t, options), requests
}

func TestDeadlineNamesOnlyTheCloudThatHangs(t *testing.T) {
	t.Parallel()
	for _, cloud := range []string{"azure", "tidbcloud"} {
		for name, earlierCalls := range map[string]int{"first call": 0, "later call": 1} {
			synctest.Test(t, func(t *testing.T) {
				clouds, requests := interruptible(t)
				options := new(endpoint.ReconcileOptions)
				for range earlierCalls {
					result, err := clouds.Client.Reconcile(t.Context(), clouds.Spec, options)
					fixture.Check(t, err)
					options.State = result.State
				}
				fixture.Check(t, clouds.Simulator.InjectFault(simulator.Fault{Cloud: cloud, Kind: simulator.FaultKindResetBefore, Delay: -1, Times: -1}))
				ctx, cancel := context.WithTimeoutCause(t.Context(), 30*time.Second, errors.New("reconciliation timeout"))
				defer cancel()
				result, err := clouds.Client.Reconcile(ctx, clouds.Spec, options)
				if endpoint.CodeOf(err) != endpoint.CodeTimeout || !strings.HasPrefix(err.Error(), cloud+": ") || requests.late > 0 {
					t.Errorf("%s: got %v and %d late requests, want only a timeout of %s", name, err, requests.late, cloud)
				}
				if earlierCalls > 0 && result.State != options.State {
					t.Errorf("a timeout of %s changed the state", cloud)
				}
			})
		}
	}
}

// The context ends just after a response that more reads would have to confirm.
func TestInterruptedCallReportsNoUnconfirmedResponse(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		removes bool
		fault   simulator.Fault
		late    int // follow-up requests that belong to the interrupted read
	}{
		"missing cluster":  {fault: simulator.Fault{Cloud: "tidbcloud", Status: http.StatusNotFound}, late: 1},
		"missing endpoint": {fault: simulator.Fault{Cloud: "azure", Status: http.StatusNotFound, Code: "ResourceNotFound"}},
		"denied removal":   {removes: true, fault: simulator.Fault{Cloud: "azure", Status: http.StatusForbidden}, late: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			clouds, requests := interruptible(t)
			call := clouds.Client.Reconcile
			if test.removes {
				call = clouds.Client.ReconcileDisconnect
			}
			first, err := call(t.Context(), clouds.Spec, &endpoint.ReconcileOptions{})
			fixture.Check(t, err)
			fixture.Check(t, clouds.Simulator.InjectFault(test.fault))
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			requests.afterRejection = cancel
			_, err = call(ctx, clouds.Spec, &endpoint.ReconcileOptions{State: first.State})
			if endpoint.CodeOf(err) != endpoint.CodeCanceled || errors.Is(err, endpoint.ErrNotFound) || requests.late != test.late {
				t.Errorf("%s: got %v and %d late requests, want only the cancellation", name, err, requests.late)
			}
		})
	}
}

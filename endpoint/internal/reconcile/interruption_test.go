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

type reconcileFunc func(context.Context, endpoint.Spec, *endpoint.ReconcileOptions) (endpoint.Reconciliation, error)

// optionsAfter makes n calls, and returns the options for the next call.
func optionsAfter(t *testing.T, n int, call reconcileFunc, spec endpoint.Spec) *endpoint.ReconcileOptions {
	options := new(endpoint.ReconcileOptions)
	for range n {
		result, err := call(t.Context(), spec, options)
		fixture.Check(t, err)
		options.State = result.State
		time.Sleep(result.After)
	}
	return options
}

func TestDeadlineNamesOnlyTheCloudThatHangs(t *testing.T) {
	t.Parallel()
	for _, cloud := range []string{"azure", "tidbcloud"} {
		for name, earlierCalls := range map[string]int{"first call": 0, "later call": 1} {
			synctest.Test(t, func(t *testing.T) {
				clouds, requests := interruptible(t)
				options := optionsAfter(t, earlierCalls, clouds.Client.Reconcile, clouds.Spec)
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

// The context ends just after a 404, which more reads would have to confirm.
func TestInterruptedCallReportsNoUnconfirmed404(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		cloud        string
		earlierCalls int
		late         int // TiDB Cloud's client follows a 404 with a second request, as part of the same read
	}{
		"cluster, first call": {cloud: "tidbcloud", late: 1},
		"cluster, later call": {cloud: "tidbcloud", earlierCalls: 1, late: 1},
		"private endpoint":    {cloud: "azure", earlierCalls: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			clouds, requests := interruptible(t)
			options := optionsAfter(t, test.earlierCalls, clouds.Client.Reconcile, clouds.Spec)
			fixture.Check(t, clouds.Simulator.InjectFault(simulator.Fault{Cloud: test.cloud, Status: http.StatusNotFound}))
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			requests.afterRejection = cancel
			_, err := clouds.Client.Reconcile(ctx, clouds.Spec, options)
			want := "check endpoint " + clouds.Spec.ID().String() + ": context canceled"
			if endpoint.CodeOf(err) != endpoint.CodeCanceled || err.Error() != want || requests.late != test.late {
				t.Errorf("%s: got %v and %d late requests, want %s and %d", name, err, requests.late, want, test.late)
			}
		})
	}
}

// A removal that may not poll its registration would otherwise read both clouds again.
func TestInterruptedRemovalDoesNotReadAgainAfterADenial(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds, requests := interruptible(t)
		options := optionsAfter(t, 2, clouds.Client.ReconcileDisconnect, clouds.Spec)
		fixture.Check(t, clouds.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Status: http.StatusForbidden}))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		requests.afterRejection = cancel
		_, err := clouds.Client.ReconcileDisconnect(ctx, clouds.Spec, options)
		if endpoint.CodeOf(err) != endpoint.CodeCanceled || requests.late != 1 {
			t.Errorf("got %v and %d late requests, want a cancellation and only the denial's follow-up request", err, requests.late)
		}
	})
}

package large

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// failOperations makes Azure accept every request with a method, and then fail its operation with a code.
func (o *organization) failOperations(method, code string) {
	o.Simulator.ClearFaults()
	fixture.Check(o.t, o.Simulator.InjectFault(simulator.Fault{Later: true, Method: method, Path: "privateEndpoints/*", Code: code, Times: -1}))
}

func TestFailedOperationReportsAzuresReason(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	slow := simulator.DefaultDurations()
	slow.PrivateEndpoint, slow.Delete = 5*time.Minute, 5*time.Minute
	for situation, test := range map[string]struct {
		options   simulator.Options
		endpoints int
		late      time.Duration
	}{
		"ordinary":       {endpoints: 1},
		"slow operation": {endpoints: 1, options: simulator.Options{Durations: slow}},
		"late calls":     {endpoints: 1, late: time.Minute},
		"many endpoints": {endpoints: 20},
	} {
		for name, newManager := range managers {
			for _, method := range []string{http.MethodPut, http.MethodDelete} {
				add(cases, situation+"/"+name+"/"+method, test.options, func(t *testing.T, o *organization) {
					var err error
					if ctx := o.within(24 * time.Hour); method == http.MethodPut {
						o.failOperations(method, "NewReason")
						err = newManager(o, (&fixture.Clouds{Spec: o.Spec}).Specs(test.endpoints), test.late).connect(ctx)
					} else {
						m := newManager(o, o.addEndpoints(test.endpoints), test.late)
						o.failOperations(method, "NewReason")
						err = m.remove(ctx)
					}
					explained := 0
					for _, err := range eachError(err) {
						if strings.Contains(err.Error(), "NewReason") {
							explained++
						}
					}
					if explained != test.endpoints {
						t.Errorf("%d of %d errors have Azure's reason: %.500v", explained, test.endpoints, err)
					}
				})
			}
		}
	}
	cases.Run()
}

// A second client takes over after some calls, and its attempts fail for another reason. The first client then
// makes the call that gives up.
func TestFailedOperationLacksAnEarlierReason(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for calls := 1; calls < 40; calls += 3 {
		add(cases, fmt.Sprint(calls), simulator.Options{}, func(t *testing.T, o *organization) {
			state := ""
			call := func(client *endpoint.Client) error {
				result, err := client.Reconcile(t.Context(), o.Spec, &endpoint.ReconcileOptions{State: state})
				state = result.State
				time.Sleep(result.After)
				return err
			}
			o.failOperations(http.MethodPut, "EarlierReason")
			for range calls {
				_ = call(o.Client) // it may give up, and then starts again
			}
			o.failOperations(http.MethodPut, "LaterReason")
			second, sent, before := o.newClient(), false, ""
			o.sick = func(r *http.Request) bool { sent = sent || r.Method == http.MethodPut; return false }
			for err := error(nil); err == nil || !sent; err = call(second) {
				before = state
			}
			state = before
			if err := call(o.Client); err == nil || strings.Contains(err.Error(), "Reason") {
				t.Errorf("got %v, want an error without a reason", err)
			}
		})
	}
	cases.Run()
}

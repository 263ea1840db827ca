package endpoint_test

import (
	"context"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/traffic"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A wait that takes longer than usual says how long it has taken: in a member, also of a fleet that
// was decoded, and in the error of ConnectAll, as in that of Connect.
func TestOverdueWaitsOfAFleet(t *testing.T) {
	t.Parallel()
	for state, s := range map[string]settings{
		"Creating": {durations: simulator.Durations{ServiceCreation: 5 * time.Hour}, cluster: simulator.Cluster{JustCreated: true}},
		"Updating": {durations: simulator.Durations{PrivateEndpoint: 5 * time.Hour}},
		"Pending":  {durations: simulator.Durations{Acceptance: 5 * time.Hour}},
	} {
		t.Run(state, func(t *testing.T) {
			t.Parallel()
			want := regexp.MustCompile("the status has been " + state + " for 2[01]m")
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, s)
				fleet, start := new(endpoint.Fleet), time.Now()
				check(t, fleet.Set(w.spec))
				for time.Since(start) < 21*time.Minute {
					step, err := w.client.StepFleet(t.Context(), fleet, nil)
					check(t, err)
					fleet = moved(t, fleet)
					time.Sleep(time.Until(step.Next))
				}
				if got := fleet.Members()[0].Message; !want.MatchString(got) {
					t.Errorf("message %q, want %s", got, want)
				}
			})
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, s)
				ctx, cancel := context.WithTimeout(t.Context(), 21*time.Minute+7*time.Second)
				defer cancel()
				for result := range w.client.ConnectAll(ctx, []endpoint.Spec{w.spec}, nil) {
					if result.Err == nil || !want.MatchString(result.Err.Error()) {
						t.Errorf("error %v, want %s", result.Err, want)
					}
				}
			})
		})
	}
}

// A removal that ends half-way says what is left and why it matters, whoever removes.
func TestHalfARemovalSaysWhatIsLeft(t *testing.T) {
	t.Parallel()
	for verb, remove := range removals() {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, settings{})
				w.connect(t)
				closed := false
				w.use(t, transporter(func(r *http.Request) (*http.Response, error) {
					if closed && strings.Contains(r.URL.Host, azureHost) {
						return traffic.Refusal(r, http.StatusForbidden), nil
					}
					closed = closed || r.Method == http.MethodDelete
					return w.sim.Do(r)
				}), w.sim.Account().APIKey, policy.RetryOptions{})
				err := remove(t.Context(), w)
				left := w.sim.Snapshot()
				if len(left.PrivateEndpoints) != 0 || len(left.Connections) != 1 {
					t.Fatalf("%d private endpoints and %d connections are left, want the latter alone", len(left.PrivateEndpoints), len(left.Connections))
				}
				for _, part := range []string{"TiDB Cloud still has its registration " + left.Connections[0].ID, left.Connections[0].Host, "may assign to another machine", "Client.Disconnect"} {
					if err == nil || !strings.Contains(err.Error(), part) {
						t.Errorf("error %v does not say %q", err, part)
					}
				}
			})
		})
	}
}

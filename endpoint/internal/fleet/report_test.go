package fleet_test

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
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A wait that takes longer than usual says how long it has taken: in a member, also of a fleet that
// was decoded, and in the error of ConnectAll, as in that of Connect.
func TestOverdueWaitsOfAFleet(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for state, s := range map[string]fixture.Options{
		"Creating": {Durations: simulator.Durations{ServiceCreation: 5 * time.Hour}, Cluster: simulator.Cluster{JustCreated: true}},
		"Updating": {Durations: simulator.Durations{PrivateEndpoint: 5 * time.Hour}},
		"Pending":  {Durations: simulator.Durations{Acceptance: 5 * time.Hour}},
	} {
		cases.Add(state, func(t *testing.T) {
			t.Parallel()
			want := regexp.MustCompile("the status has been " + state + " for 2[01]m")
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, s)
				fleet, start := new(endpoint.Fleet), time.Now()
				fixture.Check(t, fleet.Set(w.Spec))
				for time.Since(start) < 21*time.Minute {
					step, err := w.Client.StepFleet(t.Context(), fleet, nil)
					fixture.Check(t, err)
					fleet = fixture.Reloaded(t, fleet)
					time.Sleep(time.Until(step.Next))
				}
				if got := fleet.Members()[0].Message; !want.MatchString(got) {
					t.Errorf("message %q, want %s", got, want)
				}
			})
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, s)
				ctx, cancel := context.WithTimeout(t.Context(), 21*time.Minute+7*time.Second)
				defer cancel()
				for result := range w.Client.ConnectAll(ctx, []endpoint.Spec{w.Spec}, nil) {
					if result.Err == nil || !want.MatchString(result.Err.Error()) {
						t.Errorf("error %v, want %s", result.Err, want)
					}
				}
			})
		})
	}
	cases.Run()
}

// A removal that ends half-way says what is left and why it matters, whoever removes.
func TestHalfARemovalSaysWhatIsLeft(t *testing.T) {
	t.Parallel()
	for verb, remove := range fixture.Removers() {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Connect(t)
				closed := false
				w.UseTransport(t, fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
					if closed && strings.Contains(r.URL.Host, fixture.AzureHost) {
						return wire.Refusal(r, http.StatusForbidden), nil
					}
					closed = closed || r.Method == http.MethodDelete
					return w.Sim.Do(r)
				}), w.Sim.Account().APIKey, policy.RetryOptions{})
				err := remove(t.Context(), w)
				left := w.Sim.Snapshot()
				if len(left.PrivateEndpoints) != 0 || len(left.Connections) != 1 {
					t.Fatalf("%d private endpoints and %d connections are left, want the latter alone", len(left.PrivateEndpoints), len(left.Connections))
				}
				remedy := "Client.Disconnect"
				if verb == "Delete" {
					remedy = "delete the endpoint again"
				}
				for _, part := range []string{"TiDB Cloud still has its registration " + left.Connections[0].ID, left.Connections[0].Host, "may assign to another machine", remedy} {
					if err == nil || !strings.Contains(err.Error(), part) {
						t.Errorf("error %v does not say %q", err, part)
					}
				}
			})
		})
	}
}

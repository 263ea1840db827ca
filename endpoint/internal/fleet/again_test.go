package fleet_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// While a key is refused, one member a minute tries it. Once it is accepted, all are looked at.
func TestFleetGoesOnWithANewKey(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		fleet := new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(w.SpecsOnClusters(t, 2, 30)...))
		options := endpoint.StepFleetOptions{LookAgainAfter: time.Hour}
		fleet, _ = w.Steps(t, fleet, w.Sim, options)
		time.Sleep(time.Hour)
		revoked := w.Sim.Account().APIKey
		revoked.Private += "x"
		// In the first step, every member may repeat the failed read of its cluster.
		ctx := fixture.WithSenders(t.Context(), 30)
		var step endpoint.FleetStep
		for n := range 4 {
			from := len(w.Sim.Journal().Requests())
			w.UseTransport(t, w.Sim, revoked, policy.RetryOptions{})
			var err error
			step, err = w.Client.StepFleet(ctx, fleet, &options)
			fixture.Check(t, err)
			if step.Requests > 1+30 {
				t.Fatalf("step %d sent %d requests to TiDB Cloud, want at most one list and one read per member", n, step.Requests)
			}
			if sent := len(w.Sim.Journal().Requests()) - from; step.Failed != 30 || n > 0 && sent > 10 || time.Until(step.Next) > time.Minute {
				t.Fatalf("step %d sent %d requests: %+v", n, sent, step)
			}
			if m := fleet.Members()[0]; !errors.Is(m.Err, endpoint.ErrAuthentication) {
				t.Fatalf("error %v", m.Err)
			}
			fleet = fixture.Reloaded(t, fleet)
			time.Sleep(time.Until(step.Next))
		}
		start := time.Now()
		fleet, _ = w.Steps(t, fleet, w.Sim, options)
		if len(addresses(fleet)) != 30 || time.Since(start) > time.Minute {
			t.Errorf("after %v: %v", time.Since(start), problems(fleet))
		}
	})
}

// LookNow finds out at once what somebody did to an endpoint, to one or to all.
func TestFleetLooksNow(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		specs := w.SpecsOnClusters(t, 2, 6)
		fleet := new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(specs...))
		options := endpoint.StepFleetOptions{LookAgainAfter: time.Hour}
		fleet, _ = w.Steps(t, fleet, w.Sim, options)
		for _, w.Spec = range specs[:2] {
			fixture.Check(t, w.Sim.RejectConnection(w.Spec.EndpointID.String(), "not you"))
		}
		if n := fleet.LookNow(specs[0].EndpointID); n != 1 {
			t.Errorf("%d members are named", n)
		}
		fleet, _ = w.Steps(t, fixture.Reloaded(t, fleet), w.Sim, options)
		if all := problems(fleet); len(all) != 1 || all["tidb-0"] == "" {
			t.Errorf("problems after a look at one: %v", all)
		}
		for _, w.Spec = range specs[:2] { // a person mends them
			fixture.Check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
			w.Connect(t)
		}
		if n := fleet.LookNow(); n != 6 {
			t.Errorf("%d members are looked at", n)
		}
		if fleet, _ = w.Steps(t, fleet, w.Sim, options); len(problems(fleet)) > 0 {
			t.Errorf("problems %v", problems(fleet))
		}
	})
}

// After an outage a fleet goes on within minutes, and during one a single member asks the cloud,
// in growing pauses.
func TestFleetGoesOnAfterAnOutage(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	cases := testsize.Table(t)
	for _, length := range []time.Duration{5 * time.Minute, 2 * time.Hour} {
		for _, host := range map[string]string{"Azure": fixture.AzureHost, "TiDB Cloud": fixture.TiDBHost, "All": ""} {
			cases.Add(host+" "+length.String(), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{})
					fleet, start, asked := new(endpoint.Fleet), time.Now(), 0
					fixture.Check(t, fleet.Set(w.Specs(8)...))
					transport := fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
						if since := time.Since(start); since < 5*time.Second || since > length || !strings.Contains(r.URL.Host, host) {
							return w.Sim.Do(r)
						} else if since > length/2 {
							asked++
						}
						return wire.Refusal(r, http.StatusServiceUnavailable), nil
					})
					for len(addresses(fleet)) < 8 {
						w.UseTransport(t, transport, w.Sim.Account().APIKey, policy.RetryOptions{})
						step, err := w.Client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: 24 * time.Hour})
						fixture.Check(t, err)
						if took := time.Since(start); took > length+30*time.Minute {
							t.Fatalf("%v after the outage: %+v, %v", took-length, step, problems(fleet))
						}
						fleet = fixture.Reloaded(t, fleet)
						time.Sleep(time.Until(step.Next))
					}
					if length > time.Hour && asked > 150 {
						t.Errorf("%d requests in the second half of the outage", asked)
					}
				})
			})
		}
	}
	cases.Run()
}

package endpoint_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/traffic"
)

// While a key is refused, one member a minute tries it. Once it is accepted, all are looked at.
func TestFleetGoesOnWithANewKey(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, settings{})
		fleet := new(endpoint.Fleet)
		check(t, fleet.Set(w.fleet(t, 2, 30)...))
		options := endpoint.StepFleetOptions{LookAgainAfter: time.Hour}
		fleet, _ = w.steps(t, fleet, w.sim, options)
		time.Sleep(time.Hour)
		revoked := w.sim.Account().APIKey
		revoked.Private += "x"
		var step endpoint.FleetStep
		for n := range 4 {
			from := len(w.sim.Journal().Requests())
			w.use(t, w.sim, revoked, policy.RetryOptions{})
			var err error
			step, err = w.client.StepFleet(t.Context(), fleet, &options)
			check(t, err)
			if sent := len(w.sim.Journal().Requests()) - from; step.Failed != 30 || n > 0 && sent > 10 || time.Until(step.Next) > time.Minute {
				t.Fatalf("step %d sent %d requests: %+v", n, sent, step)
			}
			if m := fleet.Members()[0]; !errors.Is(m.Err, endpoint.ErrAuthentication) {
				t.Fatalf("error %v", m.Err)
			}
			fleet = moved(t, fleet)
			time.Sleep(time.Until(step.Next))
		}
		start := time.Now()
		fleet, _ = w.steps(t, fleet, w.sim, options)
		if len(addresses(fleet)) != 30 || time.Since(start) > time.Minute {
			t.Errorf("after %v: %v", time.Since(start), problems(fleet))
		}
	})
}

// LookNow finds out at once what somebody did to an endpoint, to one or to all.
func TestFleetLooksNow(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, settings{})
		specs := w.fleet(t, 2, 6)
		fleet := new(endpoint.Fleet)
		check(t, fleet.Set(specs...))
		options := endpoint.StepFleetOptions{LookAgainAfter: time.Hour}
		fleet, _ = w.steps(t, fleet, w.sim, options)
		for _, w.spec = range specs[:2] {
			check(t, w.sim.RejectConnection(w.spec.EndpointID.String(), "not you"))
		}
		if n := fleet.LookNow(specs[0].EndpointID); n != 1 {
			t.Errorf("%d members are named", n)
		}
		fleet, _ = w.steps(t, moved(t, fleet), w.sim, options)
		if all := problems(fleet); len(all) != 1 || all["tidb-0"] == "" {
			t.Errorf("problems after a look at one: %v", all)
		}
		for _, w.spec = range specs[:2] { // a person mends them
			check(t, w.client.Disconnect(t.Context(), w.spec, nil))
			w.connect(t)
		}
		if n := fleet.LookNow(); n != 6 {
			t.Errorf("%d members are looked at", n)
		}
		if fleet, _ = w.steps(t, fleet, w.sim, options); len(problems(fleet)) > 0 {
			t.Errorf("problems %v", problems(fleet))
		}
	})
}

// After an outage a fleet goes on within minutes, and during one a single member asks the cloud,
// in growing pauses.
func TestFleetGoesOnAfterAnOutage(t *testing.T) {
	t.Parallel()
	for _, length := range []time.Duration{5 * time.Minute, 2 * time.Hour} {
		for _, host := range some(map[string]string{"Azure": azureHost, "TiDB Cloud": tidbHost, "All": ""}) {
			t.Run(host+" "+length.String(), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := newWorld(t, settings{})
					fleet, start, asked := new(endpoint.Fleet), time.Now(), 0
					check(t, fleet.Set(w.fleetOf(8)...))
					transport := transporter(func(r *http.Request) (*http.Response, error) {
						if since := time.Since(start); since < 5*time.Second || since > length || !strings.Contains(r.URL.Host, host) {
							return w.sim.Do(r)
						} else if since > length/2 {
							asked++
						}
						return traffic.Refusal(r, http.StatusServiceUnavailable), nil
					})
					for len(addresses(fleet)) < 8 {
						w.use(t, transport, w.sim.Account().APIKey, policy.RetryOptions{})
						step, err := w.client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: 24 * time.Hour})
						check(t, err)
						if took := time.Since(start); took > length+30*time.Minute {
							t.Fatalf("%v after the outage: %+v, %v", took-length, step, problems(fleet))
						}
						fleet = moved(t, fleet)
						time.Sleep(time.Until(step.Next))
					}
					if length > time.Hour && asked > 150 {
						t.Errorf("%d requests in the second half of the outage", asked)
					}
				})
			})
		}
	}
}

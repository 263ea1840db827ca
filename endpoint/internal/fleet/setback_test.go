package fleet_test

import (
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

// While a cloud refuses everything, each step names it, with since when and until when, and the
// endpoints that were ready have an age. Afterwards nothing is named.
func TestStepNamesTheCloudThatRefuses(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		host   string
		status int
		header []string
	}{
		"Azure throttles":       {fixture.AzureHost, http.StatusTooManyRequests, []string{"Retry-After", "20"}},
		"Azure is down":         {fixture.AzureHost, http.StatusServiceUnavailable, nil},
		"TiDB Cloud throttles":  {fixture.TiDBHost, http.StatusTooManyRequests, nil},
		"TiDB Cloud is down":    {fixture.TiDBHost, http.StatusServiceUnavailable, nil},
		"TiDB Cloud's key ends": {fixture.TiDBHost, http.StatusUnauthorized, nil},
	} {
		cases.Add(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				fleet := new(endpoint.Fleet)
				fixture.Check(t, fleet.Set(w.SpecsOnClusters(t, 2, 12)...))
				options := endpoint.StepFleetOptions{LookAgainAfter: time.Hour}
				fleet, _ = w.Steps(t, fleet, w.Sim, options)
				ready := time.Now()
				time.Sleep(time.Hour)
				start, length := time.Now(), 4*time.Minute
				transport := fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
					if strings.Contains(r.URL.Host, test.host) && time.Since(start) < length {
						return wire.Refusal(r, test.status, test.header...), nil
					}
					return w.Sim.Do(r)
				})
				for {
					w.UseTransport(t, transport, w.Sim.Account().APIKey, policy.RetryOptions{})
					step, err := w.Client.StepFleet(t.Context(), fleet, &options)
					fixture.Check(t, err)
					fleet = fixture.Reloaded(t, fleet)
					if time.Since(start) >= length {
						if step.Working+step.Failed > 0 {
							time.Sleep(time.Until(step.Next))
							continue
						}
						if step.Ready != 12 || step.Azure != (endpoint.FleetSetback{}) || step.TiDBCloud != (endpoint.FleetSetback{}) || time.Since(step.ReadyAsOf) > time.Minute {
							t.Errorf("afterwards %+v", step)
						}
						return
					}
					refuses, other := step.Azure, step.TiDBCloud
					if test.host == fixture.TiDBHost {
						refuses, other = other, refuses
					}
					if !refuses.Since.Equal(start) || refuses.Until.Before(time.Now()) || refuses.Until.After(step.Next.Add(time.Minute)) || refuses.Members == 0 || refuses.Found == "" || other.Members > 0 {
						t.Fatalf("after %v: %+v", time.Since(start), step)
					}
					if step.PresumedReady != 12 || step.ReadyAsOf.After(ready) || !fleet.Members()[0].Ready {
						t.Fatalf("after %v: %+v", time.Since(start), step)
					}
					time.Sleep(time.Until(step.Next))
				}
			})
		})
	}
	cases.Run()
}

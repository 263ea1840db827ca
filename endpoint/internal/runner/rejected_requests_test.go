package runner_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// refusal is how a cloud, or something in its place, answers every request.
type refusal struct {
	name  string
	reply func(*http.Request) (*http.Response, error)
}

func refusals() (all []refusal) {
	status := func(name string, status int, header ...string) {
		all = append(all, refusal{name, func(r *http.Request) (*http.Response, error) { return wire.Refusal(r, status, header...), nil }})
	}
	status("401", http.StatusUnauthorized)
	status("403", http.StatusForbidden)
	status("404", http.StatusNotFound)
	status("409", http.StatusConflict)
	status("429", http.StatusTooManyRequests)
	status("503", http.StatusServiceUnavailable)
	status("503 that asks for no pause", http.StatusServiceUnavailable, "Retry-After", "0")
	page := func(name string, status int) {
		all = append(all, refusal{name, func(r *http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: status, Request: r, Header: http.Header{"Content-Type": {"text/html"}}, Body: io.NopCloser(strings.NewReader("<html>a gateway's page</html>"))}, nil
		}})
	}
	page("a proxy's 200", http.StatusOK)
	page("a proxy's 403", http.StatusForbidden)
	page("a proxy's 404", http.StatusNotFound)
	return append(all, refusal{"reset", func(*http.Request) (*http.Response, error) { return nil, errReset }})
}

// mostRefused is the number of requests in a minute that one endpoint may send to a cloud that
// refuses them all: looks whose pauses begin at 5 seconds, each sent up to 4 times by azcore,
// with what a look reads besides.
const mostRefused = 45

// Whatever a cloud refuses, and whenever it begins to, it is asked again only after a pause.
func TestRefusalMatrix(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	connect := func(t *testing.T, w *fixture.Clouds) { w.Connect(t) }
	fresh := func(*testing.T, *fixture.Clouds) {}
	cases := testsize.Table(t)
	for name, verb := range map[string]struct {
		prepare func(*testing.T, *fixture.Clouds)
		run     func(context.Context, *fixture.Clouds) error
	}{
		"Connect":    {fresh, fixture.Connectors()["Connect"]},
		"Disconnect": {connect, func(ctx context.Context, w *fixture.Clouds) error { return w.Client.Disconnect(ctx, w.Spec, nil) }},
		"ConnectAll": {fresh, fixture.Connectors()["ConnectAll"]},
		"Reconcile":  {fresh, fixture.Connectors()["Reconcile"]},
		"StepFleet": {fresh, func(ctx context.Context, w *fixture.Clouds) error {
			return fixture.StepAll(ctx, w, false, endpoint.StepFleetOptions{})
		}},
		"StepFleet, lost": {fresh, func(ctx context.Context, w *fixture.Clouds) error {
			return fixture.StepAll(ctx, w, false, endpoint.StepFleetOptions{Resumed: true})
		}},
		"removal": {connect, func(ctx context.Context, w *fixture.Clouds) error {
			return fixture.StepAll(ctx, w, true, endpoint.StepFleetOptions{})
		}},
		"removal, lost": {connect, func(ctx context.Context, w *fixture.Clouds) error {
			return fixture.StepAll(ctx, w, true, endpoint.StepFleetOptions{Resumed: true})
		}},
		"removal, in short": {connect, func(ctx context.Context, w *fixture.Clouds) error {
			return fixture.StepAll(ctx, w, true, endpoint.StepFleetOptions{MaxDuration: time.Millisecond})
		}},
	} {
		cases.Add(name, func(t *testing.T) {
			t.Parallel()
			requests := refuseFrom(t, -1, "", refusal{}, verb.prepare, verb.run)
			ran, total := 0, 0
			for i, refusal := range refusals() {
				for _, host := range []string{fixture.AzureHost, fixture.TiDBHost} {
					// The refusals alternate between the even and the odd requests.
					for n := i % 2; n < requests; n += 2 {
						if total++; total%fixture.Stride() == 0 {
							refuseFrom(t, n, host, refusal, verb.prepare, verb.run)
							ran++
						}
					}
				}
			}
			testsize.LogCases(t, ran, total)
		})
	}
	cases.Run()
}

// refuseFrom runs a verb while a cloud refuses each request but the first n. It returns the number
// of requests, and fails the test if one minute had too many that were refused.
func refuseFrom(t *testing.T, n int, host string, refusal refusal, prepare func(*testing.T, *fixture.Clouds), run func(context.Context, *fixture.Clouds) error) (requests int) {
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		prepare(t, w)
		var mu sync.Mutex
		minutes := map[time.Duration]int{}
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		start := time.Now()
		w.UseTransport(t, fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
			time.Sleep(10 * time.Millisecond)
			mu.Lock()
			defer mu.Unlock()
			if requests++; n < 0 || requests <= n || !strings.Contains(r.URL.Host, host) {
				return w.Sim.Do(r)
			}
			minute := time.Since(start).Truncate(time.Minute)
			if minutes[minute]++; minutes[minute] > mostRefused {
				t.Errorf("%s refuses with %s from request %d on: more than %d requests in minute %v, the last one %s %s", host, refusal.name, n+1, mostRefused, minute, r.Method, r.URL)
				cancel()
			}
			return refusal.reply(r)
		}), w.Sim.Account().APIKey, policy.RetryOptions{})
		if err := run(ctx, w); n < 0 && err != nil {
			t.Fatal(err)
		}
	})
	return requests
}

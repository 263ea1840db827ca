package inspect_test

import (
	"context"
	"errors"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// slowMachine returns a working resolver and dialer that take the given times.
func slowMachine(lookup, dial time.Duration) *endpoint.InspectOptions {
	working := fixture.NearMachine().Options()
	return &endpoint.InspectOptions{
		LookupHost: func(ctx context.Context, host string) ([]string, error) {
			if err := pipeline.Sleep(ctx, lookup); err != nil {
				return nil, err
			}
			return working.LookupHost(ctx, host)
		},
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			if err := pipeline.Sleep(ctx, dial); err != nil {
				return nil, err
			}
			return working.DialContext(ctx, network, address)
		},
	}
}

func TestResolverTimeout(t *testing.T) {
	t.Parallel()
	const (
		s       = time.Second
		retried = 5100 * time.Millisecond
		never   = time.Hour
	)
	healthy := fixture.Outcomes{}
	unresolved := fixture.Outcomes{endpoint.CheckNameHostName: endpoint.OutcomeFailed}
	offline := fixture.Outcomes{endpoint.CheckNameHostName: endpoint.OutcomeFailed, endpoint.CheckNameReachable: endpoint.OutcomeFailed}
	for name, test := range map[string]struct {
		lookup, dial, timeout, took time.Duration
		want                        fixture.Outcomes
	}{
		"prompt response":                   {want: healthy},
		"one lost query":                    {lookup: retried, took: retried, want: healthy},
		"two lost queries":                  {lookup: 2 * retried, took: 2 * retried, want: healthy},
		"one lost query, short deadline":    {lookup: retried, timeout: 10 * s, took: retried, want: healthy},
		"no response":                       {lookup: never, took: 12 * s, want: unresolved},
		"no response, long deadline":        {lookup: never, timeout: time.Minute, took: 12 * s, want: unresolved},
		"no response, short deadline":       {lookup: never, timeout: 12 * s, took: 8 * s, want: unresolved},
		"no response, very short deadline":  {lookup: never, timeout: 6 * s, took: 5 * s, want: unresolved},
		"no network, time for both to fail": {lookup: never, dial: never, timeout: 11 * s, took: 10 * s, want: offline},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, ctx := fixture.New(t, fixture.Options{}), t.Context()
				w.Connect(t)
				if test.timeout > 0 {
					var cancel context.CancelFunc
					ctx, cancel = context.WithTimeout(ctx, test.timeout)
					defer cancel()
				}
				start := time.Now()
				report, err := w.Client.Inspect(ctx, w.Spec, slowMachine(test.lookup, test.dial))
				fixture.Check(t, err)
				if diff := cmp.Diff(test.want, fixture.NotPassed(report)); diff != "" {
					t.Errorf("outcomes (-want +got):\n%s", diff)
				}
				if took := time.Since(start); took != test.took {
					t.Errorf("took %v, want %v", took, test.took)
				}
			})
		})
	}
}

// lateContext ends a moment after its deadline, as a context does in real time.
type lateContext struct{ context.Context }

func (c lateContext) Deadline() (time.Time, bool) {
	end, ok := c.Context.Deadline()
	return end.Add(-time.Millisecond), ok
}

func TestCallersTimeoutIsNotAFailedCheck(t *testing.T) {
	t.Parallel()
	// A socket has its own timer for the deadline, and does not wait for the context.
	timeOut := func(ctx context.Context) error {
		deadline, _ := ctx.Deadline()
		time.Sleep(time.Until(deadline))
		return os.ErrDeadlineExceeded
	}
	for name, options := range map[string]*endpoint.InspectOptions{
		"resolver": {LookupHost: func(ctx context.Context, _ string) ([]string, error) { return nil, timeOut(ctx) }},
		"dialer":   {DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return nil, timeOut(ctx) }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Connect(t)
				ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
				defer cancel()
				report, err := w.Client.Inspect(lateContext{ctx}, w.Spec, options)
				if report != nil || !errors.Is(err, endpoint.ErrInterrupted) || !errors.Is(err, context.DeadlineExceeded) {
					t.Errorf("got the error %v and the report %v, want only a timeout", err, report)
				}
			})
		})
	}
}

package cleanup_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// interruption is what happens to one request, and how the caller recovers.
type interruption struct {
	delivered bool // the cloud carries out the request
	crash     bool // the call's context ends
	newAudit  bool // the caller has lost the findings
}

// TestEveryInterruptionPoint interrupts each request of each kind of deletion, and then deletes again with a new client.
func TestEveryInterruptionPoint(t *testing.T) {
	testsize.SkipIfShort(t)
	faults := map[string]interruption{
		"crash before":            {crash: true},
		"crash after":             {crash: true, delivered: true},
		"crash after, then audit": {crash: true, delivered: true, newAudit: true},
		"response lost":           {delivered: true},
	}
	names, ran := slices.Sorted(maps.Keys(faults)), 0
	for fault, in := range faults {
		for i, kind := range slices.Sorted(maps.Keys(leftovers)) {
			first, step := int64(1), int64(1)
			switch {
			case testsize.Full(), in.newAudit && testsize.AllCases():
			case fault == names[i%len(names)]:
				// The faults and the requests take turns, so that every kind and every fault runs.
				first, step = int64(1+i), int64(len(leftovers))
			default:
				continue
			}
			ran++
			for at, reached := first, true; reached; at += step {
				reached = false
				run(t, fmt.Sprint(kind, "/", fault, "/", at), leftovers[kind].prepare, func(t *testing.T, w *fixture.Clouds) {
					findings := audit(t, w)
					reached = in.interrupt(t, w, findings, at)
					w.Restart(t)
					if in.newAudit {
						time.Sleep(time.Minute) // an audit does not mark what a cloud is still deleting
						findings = audit(t, w)
					}
					mustDelete(t, w, findings)
					w.WantConnected(t)
				})
			}
		}
	}
	testsize.LogCases(t, ran, len(faults)*len(leftovers))
}

// interrupt deletes findings with a fault at one request, and reports whether the call sent that many.
func (in interruption) interrupt(t *testing.T, w *fixture.Clouds, findings []endpoint.Finding, at int64) bool {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var sent atomic.Int64
	w.UseTransport(t, fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
		if sent.Add(1) != at {
			return w.Sim.Do(r)
		}
		if in.delivered {
			if resp, err := w.Sim.Do(r); err == nil {
				_ = resp.Body.Close()
			}
		}
		if in.crash {
			cancel()
			return nil, ctx.Err()
		}
		return nil, errors.New("connection reset by peer")
	}), w.Sim.Account().APIKey, policy.RetryOptions{})

	switch r := deleteAll(ctx, t, w, findings)[0]; {
	case r.Err == nil:
		w.WantConnected(t)
	case !in.crash || !errors.Is(r.Err, context.Canceled):
		t.Errorf("unexpected error: %v", r.Err)
	}
	return sent.Load() >= at
}

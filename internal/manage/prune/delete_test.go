package prune_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/prune"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/clientext"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// deletionHook calls first before Azure gets its first DELETE request.
type deletionHook struct {
	once  sync.Once
	first func()
}

func (h *deletionHook) Do(req *policy.Request) (*http.Response, error) {
	if raw := req.Raw(); raw.Method == http.MethodDelete && strings.HasPrefix(raw.URL.Path, "/subscriptions/") {
		h.once.Do(h.first)
	}
	return req.Next()
}

func TestStoppedDeletion(t *testing.T) {
	t.Parallel()
	const size = 60
	outage := simulator.Fault{Cloud: "tidbcloud", Status: http.StatusServiceUnavailable, Times: -1}
	denied := simulator.Fault{Cloud: "tidbcloud", Method: http.MethodDelete, Status: http.StatusForbidden, Times: -1}
	locked := simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Status: http.StatusConflict, Code: "ScopeLocked", Times: size - 5}
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		graceful               bool
		cancel, abort, timeout time.Duration // cancel and abort count from the first deletion; 0 means never
		fault                  simulator.Fault
		deleted, leftovers     int
		within                 time.Duration
	}{
		"canceled":                   {cancel: 5 * time.Second, leftovers: 50, within: 10 * time.Second},
		"deadline":                   {timeout: 5 * time.Second, deleted: 50, within: 150 * time.Second},
		"signal":                     {graceful: true, cancel: 5 * time.Second, deleted: 50, within: 150 * time.Second},
		"signal during a request":    {graceful: true, cancel: time.Millisecond, deleted: 1, within: 150 * time.Second},
		"second signal":              {graceful: true, cancel: 5 * time.Second, abort: 6 * time.Second, leftovers: 50, within: 10 * time.Second},
		"signal during an outage":    {graceful: true, cancel: 5 * time.Second, fault: outage, leftovers: 50, within: 260 * time.Second},
		"TiDB Cloud denies deletion": {fault: denied, leftovers: 50, within: 150 * time.Second},
		"Azure denies deletion":      {fault: locked, deleted: 5, within: 150 * time.Second},
	} {
		cases.Add(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				hook := new(deletionHook)
				options := &endpointtest.Options{Simulator: simulator.Options{Latency: 10 * time.Millisecond}}
				options.ClientOptions.PerCallPolicies = []policy.Policy{hook}
				c := endpointtest.ForTest(t, options)
				f := fixture{t, c, prune.Fleet{Name: "shop", Client: c.Client, Concurrency: 1}}
				tags := map[string]string{ownertag.Fleet: "shop", ownertag.Cluster: c.Spec.NodeGroup.Cluster}
				for i := range size {
					_, err := c.Simulator.AddEndpoint(simulator.Endpoint{Name: fmt.Sprint("old-", i), SubnetID: c.Spec.SubnetID.String(), Tags: tags})
					f.check(err)
				}
				targets := f.plan(f.onlyKept()).Targets

				ctx, cancel := context.WithTimeout(t.Context(), orNever(test.timeout))
				defer cancel()
				abort := make(chan struct{})
				if test.graceful {
					f.fleet.Abort = abort
				}
				hook.first = func() {
					time.AfterFunc(orNever(test.cancel), cancel)
					time.AfterFunc(orNever(test.abort), func() { close(abort) })
					if test.fault.Status != 0 {
						f.check(c.Simulator.InjectFault(test.fault))
					}
				}
				var results, deleted, leftovers int
				start := time.Now()
				for _, err := range f.fleet.Delete(ctx, targets, nil) {
					switch results++; {
					case err == nil:
						deleted++
					case !errors.As(err, new(*endpoint.Error)), endpoint.CodeOf(err) == endpoint.CodeUnexpected:
						t.Errorf("got an error without a code: %v", err)
					case errors.As(err, new(*prune.LeftoverError)):
						leftovers++
					}
				}
				if took := time.Since(start); took > test.within {
					t.Errorf("took %s, want at most %s", took, test.within)
				}

				time.Sleep(time.Hour)
				now := c.Simulator.Snapshot()
				got := [...]int{results, deleted, leftovers, len(now.PrivateEndpoints), len(now.Connections)}
				want := [...]int{size, test.deleted, test.leftovers, size - test.deleted - test.leftovers, size - test.deleted}
				if got != want {
					t.Errorf("got results, deletions, leftovers, endpoints and registrations %d, want %d", got, want)
				}
			})
		})
	}
	cases.Run()
}

// Azure accepts the deletion, and then throttles requests until after the deadline. The ownership tags are gone, so
// no later run could delete the registration.
func TestThrottlingDoesNotAbandonAStartedDeletion(t *testing.T) {
	hook := new(deletionHook)
	testWithPolicy(t, hook, func(f fixture) {
		f.connect(f.spec("old"))
		targets := f.plan(f.onlyKept()).Targets
		hook.first = func() {
			f.check(f.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodGet, Status: http.StatusTooManyRequests, RetryAfter: 20 * time.Minute}))
		}
		ctx, cancel := context.WithTimeout(clientext.WatchPauses(f.Context(), f.Client), 19*time.Minute)
		defer cancel()
		for _, err := range f.fleet.Delete(ctx, targets, nil) {
			f.check(err)
		}
		f.wantNothingLeft()
	})
}

func orNever(d time.Duration) time.Duration {
	if d == 0 {
		return 24 * time.Hour
	}
	return d
}

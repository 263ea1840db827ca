package privatelink_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/fake"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// slowAzure reports a low budget, and takes a while to respond to the reads of the resource group "slow".
type slowAzure struct {
	latency time.Duration
	status  int
}

func (a slowAzure) Do(req *http.Request) (*http.Response, error) {
	budget := reportedBudget("1")
	resp, err := budget.Do(req)
	if !strings.Contains(req.URL.Path, "/resourceGroups/slow/") {
		return resp, err
	}
	select {
	case <-time.After(a.latency):
		resp.StatusCode = a.status
		return resp, err
	case <-req.Context().Done():
		return nil, req.Context().Err()
	}
}

func TestTimeoutInTheReadQueue(t *testing.T) {
	t.Parallel()
	const turn = 40 * time.Millisecond
	for name, test := range map[string]struct {
		before, after int // other reads that are queued before the read, and just after it
		azure         slowAzure
		timeout       time.Duration
		canceled      bool
		queued        bool
	}{
		"long queue":               {before: 200, timeout: 4 * time.Second, queued: true},
		"long queue, short wait":   {before: 200, timeout: 100 * time.Millisecond, queued: true},
		"turn comes too late":      {before: 100, azure: slowAzure{latency: time.Second}, timeout: 110 * turn, queued: true},
		"retry after an outage":    {after: 200, azure: slowAzure{status: 503}, timeout: 5 * time.Second, queued: true},
		"short queue":              {before: 5, timeout: 2 * turn},
		"no response after a wait": {before: 50, azure: slowAzure{latency: time.Hour}, timeout: 10 * time.Second},
		"cancellation":             {before: 200, timeout: 4 * time.Second, canceled: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var options privatelink.ClientOptions
				options.Transport = test.azure
				client, err := privatelink.NewClient(&fake.TokenCredential{}, &options)
				if err != nil {
					t.Fatal(err)
				}
				read := func(ctx context.Context, group string) error {
					_, err := client.GetPrivateEndpoint(ctx, privatelink.PrivateEndpointID{SubscriptionID: subscription, ResourceGroupName: group, Name: "pe"}, nil)
					return err
				}
				var others sync.WaitGroup
				defer others.Wait()
				enqueue := func(n int, delay time.Duration) {
					for range n {
						others.Go(func() {
							time.Sleep(delay)
							_, _ = client.NewListPrivateEndpointsPager(subscription, nil).NextPage(t.Context())
						})
					}
					synctest.Wait()
				}
				enqueue(1, 0) // its response starts the pacing
				enqueue(test.before, 0)
				enqueue(test.after, turn)

				ctx, cancel := context.WithTimeout(pipeline.With(t.Context(), pipeline.Call{OnPause: func(pipeline.Pause) {}}), test.timeout)
				defer cancel()
				code, ended := failure.CodeTimeout, context.DeadlineExceeded
				if test.canceled {
					code, ended = failure.CodeCanceled, context.Canceled
					time.AfterFunc(test.timeout/2, cancel)
				}
				err = pipeline.Interrupted(ctx, read(ctx, "slow")) // as package endpoint does
				if failure.CodeOf(err) != code || !errors.Is(err, ended) || errors.Is(err, privatelink.ErrRateLimited) {
					t.Fatalf("got %v with the code %s, want only %s", err, failure.CodeOf(err), code)
				}
				if strings.Contains(err.Error(), "queued because") != test.queued {
					t.Errorf("got %q; want a mention of the queue: %t", err, test.queued)
				}
				outage := test.azure.status != 0
				if errors.Is(err, privatelink.ErrTemporary) != outage || errors.As(err, new(*azcore.ResponseError)) != outage {
					t.Errorf("got %v; want it to match the last response: %t", err, outage)
				}
			})
		})
	}
}

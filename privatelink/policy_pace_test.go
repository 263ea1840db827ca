package privatelink_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// distantAzure delays each request by 50 ms.
type distantAzure struct{ *simulator.Simulator }

func (a distantAzure) Do(req *http.Request) (*http.Response, error) {
	time.Sleep(50 * time.Millisecond)
	return a.Simulator.Do(req)
}

// Azure's limit allows 250 reads at once and 25 per second after that, so 1,200 reads need 38 seconds.
func TestReadsArePaced(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	for name, test := range map[string]struct {
		limited                 bool
		clients, readers, reads int
		within                  time.Duration
	}{
		"no limit":           {false, 1, 16, 25, 25 * 50 * time.Millisecond},
		"within the budget":  {true, 1, 16, 10, 10 * 50 * time.Millisecond},
		"steady readers":     {true, 1, 16, 75, 42 * time.Second},
		"all at once":        {true, 1, 1200, 1, 42 * time.Second},
		"shared with others": {true, 3, 16, 25, time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sim := simulator.ForTest(t, &simulator.Options{ThrottleAzure: test.limited})
				subnet, err := privatelink.ParseSubnetID(sim.AddVirtualNetwork(simulator.VirtualNetwork{}))
				if err != nil {
					t.Fatal(err)
				}
				var options privatelink.ClientOptions
				options.Transport = distantAzure{sim}
				var running sync.WaitGroup
				start := time.Now()
				for range test.clients {
					client, err := privatelink.NewClient(sim.Credential(), &options)
					if err != nil {
						t.Fatal(err)
					}
					for range test.readers {
						running.Go(func() {
							for range test.reads {
								if _, err := client.NewListPrivateEndpointsPager(subnet.SubscriptionID, nil).NextPage(t.Context()); err != nil {
									t.Error(err)
								}
							}
						})
					}
				}
				running.Wait()
				if took := time.Since(start); took > test.within {
					t.Errorf("the reads took %v, want at most %v", took, test.within)
				}
			})
		})
	}
}

// reportedBudget is an Azure that reports this number of remaining reads.
type reportedBudget string

func (b *reportedBudget) Do(req *http.Request) (*http.Response, error) {
	header := http.Header{"X-Ms-Ratelimit-Remaining-Subscription-Reads": {string(*b)}}
	return &http.Response{StatusCode: http.StatusOK, Request: req, Header: header, Body: io.NopCloser(strings.NewReader(`{"value":[]}`))}, nil
}

func TestPacingLeavesNothingReserved(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var budget reportedBudget
		client := newClient(&budget)
		// read sends reads one after the other, and compares their total duration.
		read := func(situation string, n int, timeout, want time.Duration, wantErr error) {
			start := time.Now()
			for range n {
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				_, err := client.NewListPrivateEndpointsPager(subscription, nil).NextPage(ctx)
				if cancel(); !errors.Is(err, wantErr) {
					t.Fatalf("%s: got %v, want %v", situation, err, wantErr)
				}
			}
			if took := time.Since(start); took != want {
				t.Errorf("%s: took %v, want %v", situation, took, want)
			}
		}
		const ms = time.Millisecond
		budget = "50"
		read("enough budget", 5, time.Minute, 0, nil)
		budget = "49"
		read("low budget", 5, time.Minute, 3*40*ms, nil)
		read("giving up", 10, ms, 10*ms, context.DeadlineExceeded)
		read("after others gave up", 1, time.Minute, 30*ms, nil)
		budget = ""
		read("no further report", 300, time.Minute, 10*time.Second, nil)
	})
}

package endpoint_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const formerOwner, nextOwner = "portal/payments", "portal/finance"

// cloudsOfFormerOwner returns clouds with n working endpoints of the former owner.
func cloudsOfFormerOwner(t *testing.T, n int, options simulator.Options) *endpointtest.Clouds {
	options.JournalLimit = -1
	clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: options})
	clouds.Spec.Owner = formerOwner
	for i := range n {
		_, err := clouds.AddEndpoint(fmt.Sprint("e", i), simulator.EndpointStateActive)
		noError(t, err)
	}
	return clouds
}

func listOwned(t *testing.T, clouds *endpointtest.Clouds, owner string) []endpoint.Listed {
	listed, err := clouds.Client.List(t.Context(), &endpoint.ListOptions{SubscriptionID: clouds.Spec.ID().SubscriptionID, Owner: owner})
	noError(t, err)
	return listed
}

// Each call waits two minutes for stale reads of Azure. That wait must not use up TiDB Cloud's rate limit.
func TestConcurrentOwnerChangesFinishInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const endpoints, timeout = 80, 5 * time.Minute
		clouds := cloudsOfFormerOwner(t, endpoints, simulator.Options{})
		listed := listOwned(t, clouds, formerOwner)
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		var calls sync.WaitGroup
		var failed atomic.Int64
		for _, l := range listed {
			calls.Go(func() {
				if l.Endpoint.SetOwner(ctx, formerOwner, nextOwner, nil) != nil {
					failed.Add(1)
				}
			})
		}
		calls.Wait()
		if failed.Load() > 0 {
			t.Errorf("%d of %d calls failed within %v", failed.Load(), endpoints, timeout)
		}
	})
}

// The handle that the CLI prints must not combine a new read of Azure with an outdated registration.
func TestSetOwnerShowsTheCurrentRegistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := cloudsOfFormerOwner(t, 0, simulator.Options{})
		_, err := clouds.AddEndpoint("orders", simulator.EndpointStateDiscovered)
		noError(t, err)
		e, other := listOwned(t, clouds, formerOwner)[0].Endpoint, listOwned(t, clouds, formerOwner)[0].Endpoint
		var calls sync.WaitGroup
		defer calls.Wait()
		calls.Go(func() { time.Sleep(25 * time.Second); _ = other.Accept(t.Context(), nil) })
		noError(t, e.SetOwner(t.Context(), formerOwner, nextOwner, nil))
		if e.Status() == endpoint.StatusDiscovered {
			t.Errorf("the status is still %v", e.Status())
		}
	})
}

// Only the registration tells an endpoint from a successor with the same custom network interface name.
func TestSetOwnerNoticesASuccessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := cloudsOfFormerOwner(t, 0, simulator.Options{})
		spec := clouds.Spec
		spec.CustomNetworkInterfaceName = "orders-nic"
		e, err := clouds.Client.Connect(t.Context(), spec, nil)
		noError(t, err)
		other, err := clouds.NewClient()
		noError(t, err)
		var calls sync.WaitGroup
		defer calls.Wait()
		calls.Go(func() {
			time.Sleep(25 * time.Second)
			spec.Owner = nextOwner
			_ = other.Disconnect(t.Context(), spec, nil)
			_, _ = other.Connect(t.Context(), spec, nil)
		})
		if err := e.SetOwner(t.Context(), formerOwner, nextOwner, nil); err == nil {
			t.Error("SetOwner succeeds although its endpoint was deleted")
		}
	})
}

func TestLongAzureListHasPages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const endpoints = 1001
		clouds := cloudsOfFormerOwner(t, endpoints, simulator.Options{})
		seen, entries, pages := map[string]bool{}, 0, 0
		for pager := clouds.Azure.NewListPrivateEndpointsPager(clouds.Spec.ID().SubscriptionID, nil); pager.More(); pages++ {
			page, err := pager.NextPage(t.Context())
			noError(t, err)
			for _, e := range page.PrivateEndpoints {
				seen[e.ID.Name] = true
				entries++
			}
		}
		if len(seen) != endpoints || entries != endpoints || pages != 2 {
			t.Errorf("got %d entries with %d names on %d pages, want %d on 2", entries, len(seen), pages, endpoints)
		}
	})
}

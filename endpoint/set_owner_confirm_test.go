package endpoint_test

import (
	"context"
	"errors"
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
func cloudsOfFormerOwner(t *testing.T, n int) *endpointtest.Clouds {
	options := simulator.Options{JournalLimit: -1, Latency: 200 * time.Millisecond}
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
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const endpoints, timeout = 100, 3*time.Minute + 30*time.Second
		clouds := cloudsOfFormerOwner(t, endpoints)
		listed := listOwned(t, clouds, formerOwner)
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		start := time.Now()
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
		t.Logf("%d calls took %v", endpoints, time.Since(start))
		if failed.Load() > 0 {
			t.Errorf("%d of %d calls failed within %v", failed.Load(), endpoints, timeout)
		}
	})
}

// The handle that the CLI prints must not combine a new read of Azure with an outdated registration.
func TestSetOwnerShowsTheCurrentRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := cloudsOfFormerOwner(t, 0)
		_, err := clouds.AddEndpoint("orders", simulator.EndpointStateDiscovered)
		noError(t, err)
		e, other := listOwned(t, clouds, formerOwner)[0].Endpoint, listOwned(t, clouds, formerOwner)[0].Endpoint
		var calls sync.WaitGroup
		defer calls.Wait()
		calls.Go(func() { time.Sleep(25 * time.Second); _ = other.Accept(t.Context(), nil) })
		noError(t, e.SetOwner(t.Context(), formerOwner, nextOwner, nil))
		if e.Status() != endpoint.StatusPending {
			t.Errorf("got the status %v, want Pending", e.Status())
		}
	})
}

// Only the registration tells an endpoint from a successor with the same custom network interface name.
func TestSetOwnerNoticesASuccessor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := cloudsOfFormerOwner(t, 0)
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
		if err := e.SetOwner(t.Context(), formerOwner, nextOwner, nil); !errors.Is(err, endpoint.ErrMismatch) {
			t.Errorf("got %v, want ErrMismatch", err)
		}
	})
}

func TestListedEndpointIsDeletedForTheListsOwner(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := cloudsOfFormerOwner(t, 2)
		listed := listOwned(t, clouds, formerOwner)
		noError(t, listOwned(t, clouds, formerOwner)[1].Endpoint.SetOwner(t.Context(), formerOwner, "", nil))
		noError(t, listed[0].Endpoint.Delete(t.Context(), nil))
		if err := listed[1].Endpoint.Delete(t.Context(), nil); !errors.Is(err, endpoint.ErrMismatch) {
			t.Errorf("got %v for the released endpoint, want ErrMismatch", err)
		}
		if left := clouds.Simulator.Snapshot().PrivateEndpoints; len(left) != 1 || left[0].ID != listed[1].Endpoint.Snapshot().ID.String() {
			t.Errorf("got %+v, want only the released endpoint", left)
		}
	})
}

// Only SetOwner may skip TiDB Cloud, and only after its change. Azure does not show a deletion that has just begun.
func TestOtherConfirmationsReadTheRegistration(t *testing.T) {
	t.Parallel()
	for name, call := range map[string]func(*testing.T, *endpointtest.Clouds, *endpoint.Endpoint) endpoint.Status{
		"SetOwner that changes nothing": func(t *testing.T, _ *endpointtest.Clouds, e *endpoint.Endpoint) endpoint.Status {
			noError(t, e.SetOwner(t.Context(), nextOwner, formerOwner, nil))
			return e.Status()
		},
		"Connect that adopts": func(t *testing.T, clouds *endpointtest.Clouds, e *endpoint.Endpoint) endpoint.Status {
			spec := e.FullSpec()
			spec.Owner, spec.AdoptFrom = nextOwner, formerOwner
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
			defer cancel()
			if _, err := clouds.Client.Connect(ctx, spec, nil); !errors.Is(err, endpoint.ErrInterrupted) {
				t.Errorf("got %v, want a timeout while Connect waits for the deletion", err)
			}
			noError(t, e.Refresh(t.Context(), nil))
			return e.Status()
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Durations: simulator.Durations{ConnectionDeletion: time.Hour}}})
				clouds.Spec.Owner = formerOwner
				_, err := clouds.AddEndpoint("orders", simulator.EndpointStateActive)
				noError(t, err)
				e := listOwned(t, clouds, formerOwner)[0].Endpoint
				c := e.Snapshot().Connection
				time.AfterFunc(time.Minute, func() {
					if _, err := clouds.TiDB.BeginDeletePrivateEndpointConnection(t.Context(), c.NodeGroup.Cluster, c.NodeGroup.ID, c.ID, nil); err != nil {
						t.Error(err)
					}
				})
				if got := call(t, clouds, e); got != endpoint.StatusDeleting {
					t.Errorf("got the status %v, want Deleting", got)
				}
			})
		})
	}
}

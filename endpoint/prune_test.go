package endpoint_test

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const pruner, neighbor = "portal/payments", "portal/interns"

// portal is an application that stores the names of the endpoints that it wants.
type portal struct {
	*endpointtest.Clouds
	t     *testing.T
	mu    sync.Mutex
	names []string
}

// withPortal runs a test with working endpoints: kept-0 and so on are stored, and old-0 and so on are not.
func withPortal(t *testing.T, kept, old int, test func(*testing.T, *portal)) {
	synctest.Test(t, func(t *testing.T) {
		options := simulator.Options{Seed: 1, Latency: 200 * time.Millisecond, JournalLimit: -1, Record: true}
		p := &portal{Clouds: endpointtest.ForTest(t, &endpointtest.Options{Simulator: options}), t: t}
		for i := range kept {
			p.store(p.add(fmt.Sprint("kept-", i), pruner, simulator.EndpointStateActive))
		}
		for i := range old {
			p.add(fmt.Sprint("old-", i), pruner, simulator.EndpointStateActive)
		}
		test(t, p)
	})
}

func (p *portal) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *portal) add(name, owner string, state simulator.EndpointState) string {
	p.Spec.Owner = owner
	_, err := p.AddEndpoint(name, state)
	p.check(err)
	return name
}

func (p *portal) store(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.names = append(p.names, name)
}

func (p *portal) spec(name string) endpoint.Spec {
	spec := p.Spec
	spec.EndpointID.Name, spec.Owner = name, pruner
	return spec
}

func (p *portal) wanted(context.Context) (specs []endpoint.Spec, _ error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, name := range p.names {
		specs = append(specs, p.spec(name))
	}
	return specs, nil
}

func (p *portal) prune(ctx context.Context, options *endpoint.PruneOptions) ([]endpoint.PruneResult, error) {
	return p.Client.Prune(ctx, pruner, p.Spec.ID().SubscriptionID, p.wanted, options)
}

// pruneBeside calls Prune, and runs other with a second client at the same time.
func (p *portal) pruneBeside(other func(*endpoint.Client)) error {
	client, err := p.NewClient()
	p.check(err)
	var calls sync.WaitGroup
	defer calls.Wait()
	calls.Go(func() { other(client) })
	_, err = p.prune(p.t.Context(), nil)
	return err
}

// left returns the sorted names of the private endpoints.
func (p *portal) left() (names []string) {
	for _, e := range p.Simulator.Snapshot().PrivateEndpoints {
		names = append(names, path.Base(e.ID))
	}
	slices.Sort(names)
	return names
}

func (p *portal) wantLeft(want ...string) {
	p.t.Helper()
	if slices.Sort(want); !slices.Equal(p.left(), want) {
		p.t.Errorf("got the endpoints %v, want %v", p.left(), want)
	}
}

// awaitDeletion returns when Azure has fewer than n private endpoints.
func (p *portal) awaitDeletion(n int) {
	for end := time.Now().Add(time.Hour); len(p.left()) >= n && time.Now().Before(end); {
		time.Sleep(time.Second)
	}
}

func TestPruneDeletesOnlyTheOwnersUnwantedEndpoints(t *testing.T) {
	withPortal(t, 2, 1, func(t *testing.T, p *portal) {
		p.store(strings.ToUpper(p.add("orders", pruner, simulator.EndpointStateActive)))
		p.add("declined", strings.ToUpper(pruner), simulator.EndpointStateRejected)
		p.add("theirs", neighbor, simulator.EndpointStateActive)
		p.add("unowned", "", simulator.EndpointStateActive)
		if results, err := p.prune(t.Context(), &endpoint.PruneOptions{DryRun: true}); err != nil || len(results) != 2 || len(p.left()) != 7 {
			t.Fatalf("the preview gives %d results and %v, and leaves %v", len(results), err, p.left())
		}
		if results, err := p.prune(t.Context(), nil); err != nil || len(results) != 2 {
			t.Errorf("got %d results and %v, want 2 and nil", len(results), err)
		}
		p.wantLeft("kept-0", "kept-1", "orders", "theirs", "unowned")
	})
}

func TestPruneKeepsAnEndpointThatIsConnectedWhileItLists(t *testing.T) {
	withPortal(t, 1, 1, func(t *testing.T, p *portal) {
		p.check(p.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Status: 429, RetryAfter: time.Minute}))
		p.check(p.pruneBeside(func(other *endpoint.Client) {
			time.Sleep(5 * time.Second)
			p.store("tenant")
			if _, err := other.Connect(t.Context(), p.spec("tenant"), nil); err != nil {
				t.Error(err)
			}
		}))
		p.wantLeft("kept-0", "tenant")
	})
}

// After an interrupted change of the owner, reads can still show the former owner.
func TestPruneOutwaitsAStaleOwner(t *testing.T) {
	withPortal(t, 1, 1, func(t *testing.T, p *portal) {
		found, err := p.Client.Get(t.Context(), p.spec("old-0"), nil)
		p.check(err)
		time.Sleep(time.Hour)
		p.check(p.Simulator.SetReadLag(simulator.ReadLag{Azure: 100 * time.Second, Steady: true}))
		ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
		defer cancel()
		_ = found.Endpoint.SetOwner(ctx, pruner, neighbor, nil)
		_, _ = p.prune(t.Context(), nil)
		p.wantLeft("kept-0", "old-0")
	})
}

func TestPruneLimitsItsDeletions(t *testing.T) {
	for _, test := range []struct {
		kept, old int
		limit     *int
		deletes   bool
	}{{0, 1, nil, false}, {2, 3, nil, false}, {2, 2, nil, true}, {4, 2, new(1), false}, {4, 1, new(0), false}, {0, 3, new(3), true}, {0, 3, new(20), false}, {1, 3, new(20), true}} {
		withPortal(t, test.kept, test.old, func(t *testing.T, p *portal) {
			_, err := p.prune(t.Context(), &endpoint.PruneOptions{MaxDeletions: test.limit})
			if left := len(p.left()); test.deletes && (err != nil || left != test.kept) || !test.deletes && (err == nil || left != test.kept+test.old) {
				t.Errorf("%+v: got %v and %d endpoints", test, err, left)
			}
		})
	}
}

func TestPruneDeletesNothingOnBadInput(t *testing.T) {
	withPortal(t, 3, 1, func(t *testing.T, p *portal) {
		p.add("unowned", "", simulator.EndpointStateActive)
		p.add("listed", "fleetfile/shop", simulator.EndpointStateActive)
		before, subscription, many := p.left(), p.Spec.ID().SubscriptionID, &endpoint.PruneOptions{MaxDeletions: new(100)}
		for _, owner := range []string{"", "fleetfile/shop", "FleetFile/shop"} {
			if _, err := p.Client.Prune(t.Context(), owner, subscription, p.wanted, many); !errors.Is(err, endpoint.ErrInvalidArgument) {
				t.Errorf("the owner %q gives %v, want ErrInvalidArgument", owner, err)
			}
		}
		var onlyName endpoint.Spec
		onlyName.EndpointID.Name = "old-0"
		for _, invalid := range []endpoint.Spec{{}, onlyName, p.spec("old-0 ")} {
			wanted := func(ctx context.Context) ([]endpoint.Spec, error) {
				specs, _ := p.wanted(ctx)
				return append(specs, invalid), nil
			}
			if _, err := p.Client.Prune(t.Context(), pruner, subscription, wanted, many); !errors.Is(err, endpoint.ErrInvalidArgument) {
				t.Errorf("the ID %+v gives %v, want ErrInvalidArgument", invalid.EndpointID, err)
			}
		}
		down := errors.New("the database is down")
		if _, err := p.Client.Prune(t.Context(), pruner, subscription, func(context.Context) ([]endpoint.Spec, error) { return nil, down }, many); !errors.Is(err, down) {
			t.Errorf("got %v, want the error of wanted", err)
		}
		p.wantLeft(before...)
	})
}

func TestPruneDeletesNothingAfterAnIncompleteList(t *testing.T) {
	withPortal(t, 2, 1, func(t *testing.T, p *portal) {
		untraceable := map[string]string{"tidbprivatelink-fleet": pruner}
		_, err := p.Simulator.AddEndpoint(simulator.Endpoint{Name: "odd", SubnetID: p.Spec.SubnetID.String(), State: simulator.EndpointStateCreating, Tags: untraceable})
		p.check(err)
		if _, err := p.prune(t.Context(), nil); err == nil || len(p.left()) != 4 {
			t.Errorf("got %v and the endpoints %v, want an error and all four", err, p.left())
		}
	})
}

func TestPruneContinuesAfterAFailedDeletion(t *testing.T) {
	withPortal(t, 3, 3, func(t *testing.T, p *portal) {
		_, err := p.Simulator.AddLock(p.spec("old-0").ID().String(), simulator.LockLevelReadOnly)
		p.check(err)
		if _, err := p.prune(t.Context(), nil); !errors.Is(err, endpoint.CodeLocked) {
			t.Errorf("got %v, want CodeLocked", err)
		}
		p.wantLeft("kept-0", "kept-1", "kept-2", "old-0")
	})
}

// The next call reports the lock again, but not the registration.
func TestPruneReportsTheDeletionThatFailedHalfway(t *testing.T) {
	withPortal(t, 2, 2, func(t *testing.T, p *portal) {
		_, err := p.Simulator.AddLock(p.spec("old-0").ID().String(), "")
		p.check(err)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		time.AfterFunc(p.Client.ConfirmAfter()+8*time.Second, cancel)
		if _, err := p.prune(ctx, nil); !strings.Contains(fmt.Sprint(err), "old-1") || !strings.Contains(fmt.Sprint(err), "Client.Disconnect") {
			t.Errorf("got %v, want the advice to disconnect old-1", err)
		}
	})
}

// Of the endpoints that become wanted during a long deletion, some can still be kept, and the others are reported.
func TestPruneNoticesEndpointsThatBecomeWanted(t *testing.T) {
	const n = 120
	withPortal(t, n, n, func(t *testing.T, p *portal) {
		err := p.pruneBeside(func(*endpoint.Client) {
			p.awaitDeletion(2 * n)
			for i := range n {
				p.store(fmt.Sprint("old-", i))
			}
		})
		if left := len(p.left()); left < n+n/2 || err == nil {
			t.Errorf("got %d endpoints and %v, want at least %d and an error", left, err, n+n/2)
		}
	})
}

func TestInterruptedPruneLeavesFewRegistrations(t *testing.T) {
	const n = 300
	withPortal(t, n, n, func(t *testing.T, p *portal) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go func() { p.awaitDeletion(2 * n); time.Sleep(5 * time.Second); cancel() }()
		_, err := p.prune(ctx, nil)
		time.Sleep(time.Hour)
		if orphans := len(p.Simulator.Snapshot().Connections) - len(p.left()); !errors.Is(err, endpoint.ErrInterrupted) || orphans > 50 {
			t.Errorf("got %v and %d orphaned registrations, want ErrInterrupted and at most 50", err, orphans)
		}
	})
}

func TestPruneStopsIfRegistrationsCannotBeDeleted(t *testing.T) {
	const n = 110
	withPortal(t, n, n, func(t *testing.T, p *portal) {
		p.check(p.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: "DELETE", Status: 503, For: 10 * time.Hour}))
		_, err := p.prune(t.Context(), nil)
		if orphans := len(p.Simulator.Snapshot().Connections) - len(p.left()); err == nil || orphans > 50 {
			t.Errorf("got %v and %d orphaned registrations, want an error and at most 50", err, orphans)
		}
	})
}

func TestPruneStartsNothingJustBeforeItsDeadline(t *testing.T) {
	withPortal(t, 1, 1, func(t *testing.T, p *portal) {
		ctx, cancel := context.WithTimeout(t.Context(), p.Client.ConfirmAfter()+8*time.Second)
		defer cancel()
		if _, err := p.prune(ctx, nil); !errors.Is(err, endpoint.ErrInterrupted) || !errors.Is(err, context.DeadlineExceeded) || endpoint.CodeOf(err) != endpoint.CodeTimeout {
			t.Errorf("got %v, want a timeout", err)
		}
		time.Sleep(time.Hour)
		p.wantLeft("kept-0", "old-0")
	})
}

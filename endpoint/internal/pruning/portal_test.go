package pruning_test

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

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const owner, neighbor = "portal/payments", "portal/interns"

// portal is an application that stores the names of the endpoints that it wants.
type portal struct {
	*endpointtest.Clouds
	t     *testing.T
	mu    sync.Mutex
	names []string
	reads int
	// beforeRead is called with the number of each read of the records, beginning at 1. Its error fails the read.
	beforeRead func(n int) error
}

// run runs a subtest with working endpoints. It stores kept-000 and so on, but not old-000 and so on.
func run(t *testing.T, name string, kept, old int, test func(*testing.T, *portal)) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			options := simulator.Options{Seed: 1, Latency: 200 * time.Millisecond, JournalLimit: -1, Record: true}
			p := &portal{Clouds: fixture.ForTest(t, &endpointtest.Options{Simulator: options}), t: t}
			for _, name := range numbered("kept", 0, kept) {
				p.store(p.add(name, owner, simulator.EndpointStateActive))
			}
			for _, name := range numbered("old", 0, old) {
				p.add(name, owner, simulator.EndpointStateActive)
			}
			test(t, p)
		})
	})
}

func numbered(prefix string, from, to int) (names []string) {
	for i := from; i < to; i++ {
		names = append(names, fmt.Sprintf("%s-%03d", prefix, i))
	}
	return names
}

func (p *portal) add(name, owner string, state simulator.EndpointState) string {
	p.t.Helper()
	p.Spec.Owner = owner
	_, err := p.AddEndpoint(name, state)
	fixture.Check(p.t, err)
	return name
}

func (p *portal) lock(name string) {
	p.t.Helper()
	_, err := p.Simulator.AddLock(p.spec(name).ID().String(), simulator.LockLevelCanNotDelete)
	fixture.Check(p.t, err)
}

func (p *portal) inject(fault simulator.Fault) {
	p.t.Helper()
	fixture.Check(p.t, p.Simulator.InjectFault(fault))
}

func (p *portal) store(names ...string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.names = append(p.names, names...)
}

// storeAtRead stores names just before the nth read of the records.
func (p *portal) storeAtRead(n int, names ...string) {
	p.atRead(n, func() { p.store(names...) })
}

func (p *portal) atRead(n int, do func()) {
	p.beforeRead = func(read int) error {
		if read == n {
			do()
		}
		return nil
	}
}

func (p *portal) spec(name string) endpoint.Spec {
	spec := p.Spec
	spec.EndpointID.Name, spec.Owner = name, owner
	return spec
}

func (p *portal) wanted(context.Context) (specs []endpoint.Spec, _ error) {
	if p.reads++; p.beforeRead != nil {
		if err := p.beforeRead(p.reads); err != nil {
			return nil, err
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, name := range p.names {
		specs = append(specs, p.spec(name))
	}
	return specs, nil
}

func (p *portal) prune(ctx context.Context, options *endpoint.PruneOptions) ([]endpoint.PruneResult, error) {
	return p.Client.Prune(ctx, owner, p.Spec.ID().SubscriptionID, p.wanted, options)
}

// wantLeft compares the names of the private endpoints, after every operation has ended.
func (p *portal) wantLeft(want ...[]string) {
	p.t.Helper()
	time.Sleep(time.Hour)
	var got []string
	for _, e := range p.Simulator.Snapshot().PrivateEndpoints {
		got = append(got, path.Base(e.ID))
	}
	if diff := cmp.Diff(slices.Sorted(slices.Values(slices.Concat(want...))), slices.Sorted(slices.Values(got))); diff != "" {
		p.t.Errorf("private endpoints (-want +got):\n%s", diff)
	}
}

// orphans returns how many more registrations than private endpoints exist.
func (p *portal) orphans() int {
	now := p.Simulator.Snapshot()
	return len(now.Connections) - len(now.PrivateEndpoints)
}

// wantResults compares results with lines such as "old-000 azure tidbcloud", which end with the error's code, if any.
func wantResults(t *testing.T, results []endpoint.PruneResult, want ...string) {
	t.Helper()
	var got []string
	for _, r := range results {
		line := r.Spec.EndpointID.Name
		if r.Deleted.PrivateEndpoint {
			line += " azure"
		}
		if r.Deleted.Registration {
			line += " tidbcloud"
		}
		got = append(got, strings.TrimSpace(line+" "+string(endpoint.CodeOf(r.Err))))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("results (-want +got):\n%s", diff)
	}
}

// wantError checks that err matches target and contains each text.
func wantError(t *testing.T, err, target error, texts ...string) {
	t.Helper()
	if !errors.Is(err, target) {
		t.Fatalf("got %v, want %v", err, target)
	}
	for _, text := range texts {
		if !strings.Contains(err.Error(), text) {
			t.Errorf("the error lacks %q: %v", text, err)
		}
	}
}

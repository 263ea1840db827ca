package differential

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestPruneByOwner lets two applications prune while they connect, drop and hand over endpoints, with faults, stale
// reads and deadlines. Nothing that is wanted may be deleted. After a nil error, no private endpoint may remain that
// was unwanted when the call began.
func TestPruneByOwner(t *testing.T) {
	testsize.SkipIfShort(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	counts := map[string]int{}
	for seed := *first; seed < *first+*count; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newPortals(t, seed, counts)
				for range 3 {
					p.round()
				}
				for _, owner := range portalOwners {
					if err := p.prune(owner, time.Hour); err != nil {
						t.Errorf("without a fault, pruning for %s fails: %v", owner, err)
					}
				}
			})
		})
	}
	t.Log(counts)
	if *count >= 10 && len(counts) < 5 {
		t.Error("the scenarios did not exercise creations, handovers, deletions, and calls that succeed and fail")
	}
}

var portalOwners = []string{"portal/a", "portal/b"}

// portals is one scenario.
type portals struct {
	*endpointtest.Clouds // its clients do not prune
	t                    *testing.T
	random               *rand.Rand

	mu      sync.Mutex
	records map[string][]string // the names that each owner wants
	dropped map[string]string   // the owner of each name that nobody wants any more
	counts  map[string]int
	names   int
}

func newPortals(t *testing.T, seed uint64, counts map[string]int) *portals {
	p := &portals{t: t, random: rand.New(rand.NewPCG(seed, 0)), records: map[string][]string{}, dropped: map[string]string{}, counts: counts}
	p.Clouds = must(endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{
		Seed: seed, JournalLimit: *journal, Record: true, Latency: 200 * time.Millisecond, Durations: simulator.Durations{Acceptance: 90 * time.Second},
	}}))
	for i := range 8 {
		spec := p.spec(p.newName(), portalOwners[i%2])
		p.store(spec)
		tags := ownertag.For(spec.Owner, spec.NodeGroup.Cluster, "").AddTo(nil)
		must(p.Simulator.AddEndpoint(simulator.Endpoint{Name: spec.EndpointID.Name, SubnetID: spec.SubnetID.String(), Tags: tags}))
	}
	time.Sleep(time.Hour)
	must(0, p.Simulator.SetReadLag(simulator.ReadLag{Azure: pick(p.random, 0, 20*time.Second, 100*time.Second), Steady: seed%2 == 0}))
	return p
}

func (p *portals) newName() string {
	p.names++
	return fmt.Sprint("pe", p.names)
}

func (p *portals) spec(name, owner string) endpoint.Spec {
	spec := p.Spec
	spec.EndpointID.Name, spec.Owner = name, owner
	return spec
}

func (p *portals) locked(do func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	do()
}

func (p *portals) store(spec endpoint.Spec) {
	p.locked(func() { p.records[spec.Owner] = append(p.records[spec.Owner], spec.EndpointID.Name) })
}

func (p *portals) forget(name, owner string) {
	p.locked(func() {
		p.records[owner] = slices.DeleteFunc(p.records[owner], func(n string) bool { return n == name })
	})
}

// round runs a call of Prune for each owner, beside a creation and a handover.
func (p *portals) round() {
	defer time.Sleep(10 * time.Minute)
	var actions []func()
	for i, owner := range portalOwners {
		names := slices.Clone(p.records[owner])
		p.random.Shuffle(len(names), func(a, b int) { names[a], names[b] = names[b], names[a] })
		if len(names) > 0 && p.wanters(names[0]) == 1 && p.random.IntN(2) == 0 {
			p.forget(names[0], owner)
			p.dropped[names[0]] = owner
		}
		if patience := pick(p.random, 15*time.Second, time.Hour); len(names) > 1 && p.random.IntN(2) == 0 {
			actions = append(actions, func() { p.handOver(names[1], owner, portalOwners[1-i], patience) })
		}
		if p.random.IntN(2) == 0 {
			spec := p.spec(p.newName(), owner)
			actions = append(actions, func() { p.connect(spec) })
		}
		timeout := pick(p.random, time.Hour, time.Hour, time.Duration(30+p.random.IntN(300))*time.Second)
		actions = append(actions, func() { _ = p.prune(owner, timeout) }) // prune checks its result
	}
	defer p.trouble()()
	var running sync.WaitGroup
	defer running.Wait()
	for _, action := range actions {
		delay := time.Duration(p.random.IntN(pick(p.random, 3000, 150000))) * time.Millisecond
		running.Go(func() { time.Sleep(delay); action() })
	}
}

// trouble may start a fault, and returns the function that ends it.
func (p *portals) trouble() (end func()) {
	cloud, skip := pick(p.random, "azure", "tidbcloud"), p.random.IntN(8)
	switch p.random.IntN(6) {
	case 0:
		must(0, p.Simulator.InjectFault(simulator.Fault{Cloud: cloud, Status: http.StatusServiceUnavailable, Skip: skip, Times: 1 + p.random.IntN(12)}))
	case 1:
		must(0, p.Simulator.InjectFault(simulator.Fault{Cloud: cloud, Status: http.StatusTooManyRequests, Skip: skip, RetryAfter: time.Minute}))
	case 2:
		must(0, p.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodGet, Path: "privateEndpoints/*", Status: http.StatusNotFound, Code: "ResourceNotFound", Skip: skip}))
	case 3:
		if lock, err := p.Simulator.AddLock(p.spec(fmt.Sprint("pe", 1+p.random.IntN(p.names)), "").ID().String(), ""); err == nil {
			return func() { must(0, p.Simulator.RemoveLock(lock)) }
		}
	}
	return p.Simulator.ClearFaults
}

// connect stores the spec first, as the manual requires. The endpoint stays wanted if the call fails.
func (p *portals) connect(spec endpoint.Spec) {
	p.store(spec)
	if _, err := p.Client.Connect(context.Background(), spec, nil); err == nil {
		p.locked(func() { p.counts["creations"]++ })
	}
}

// handOver leaves the endpoint in the records of both owners unless SetOwner succeeds.
func (p *portals) handOver(name, from, to string, timeout time.Duration) {
	if p.wanters(name) != 1 {
		return // an earlier handover is unfinished
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	p.store(p.spec(name, to))
	found, err := p.Client.Get(ctx, p.spec(name, from), nil)
	if err == nil && found.Endpoint.SetOwner(ctx, from, to, nil) == nil {
		p.forget(name, from)
		p.locked(func() { p.counts["handovers"]++ })
	}
}

// wanters returns the number of owners that want a name.
func (p *portals) wanters(name string) (n int) {
	p.locked(func() {
		for _, names := range p.records {
			if slices.Contains(names, name) {
				n++
			}
		}
	})
	return n
}

// prune calls Prune in a new process, and checks a nil error.
func (p *portals) prune(owner string, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	client := must(endpoint.NewClientWithCredentials(p.AzureCredential, p.TiDBCredential, &endpoint.ClientOptions{Transport: p}))
	wanted := func(context.Context) ([]endpoint.Spec, error) {
		specs := []endpoint.Spec{p.spec("planned", owner)} // an empty list would need an exact limit
		p.locked(func() {
			for _, name := range p.records[owner] {
				specs = append(specs, p.spec(name, owner))
			}
		})
		return specs, nil
	}
	_, err := client.Prune(ctx, owner, p.Spec.ID().SubscriptionID, wanted, &endpoint.PruneOptions{MaxDeletions: new(20)})
	p.locked(func() { p.counts[fmt.Sprint("calls with an error: ", err != nil)]++ })
	if err != nil {
		return err
	}
	for _, e := range p.Simulator.Snapshot().PrivateEndpoints {
		if name := path.Base(e.ID); p.dropped[name] == owner {
			p.t.Errorf("Prune returned nil for %s, but %s remains\n%s", owner, name, p.Simulator.Journal())
		}
	}
	return nil
}

// Do sends a request of Prune, and checks that it deletes nothing that is wanted.
func (p *portals) Do(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodDelete {
		return p.Simulator.Do(r)
	}
	name := path.Base(r.URL.Path)
	for _, c := range p.Simulator.Snapshot().Connections {
		if c.ID == name {
			name = path.Base(c.EndpointID)
		}
	}
	if p.wanters(name) > 0 {
		p.t.Errorf("%s is wanted, but was deleted: %s\n%s", name, r.URL.Path, p.Simulator.Journal())
	}
	if strings.HasPrefix(r.URL.Path, "/subscriptions/") {
		p.locked(func() { p.counts["deletions"]++ })
	}
	return p.Simulator.Do(r)
}

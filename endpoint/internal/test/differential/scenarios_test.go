package differential

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

var (
	first   = flag.Uint64("first", 1, "the first seed")
	count   = flag.Uint64("seeds", 10, "the number of seeds")
	small   = flag.Int("shrink", 0, "reduce the scripts of so many failures of each class")
	journal = flag.Int("journal", -1, "print so many entries of the journal of a driver that fails")
)

func TestScenarios(t *testing.T) {
	testsize.SkipIfShort(t)
	// With one thread, a seed almost always runs the same way.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	defer debug.SetGCPercent(debug.SetGCPercent(800))
	classes, failed := map[string]int{}, 0
	for seed := *first; seed < *first+*count; seed++ {
		failures := judge(t, draw(seed))
		failed += min(1, len(failures))
		for class, f := range failures {
			s := draw(seed)
			if classes[class]++; classes[class] <= *small {
				s = shrink(s, func(s script) bool {
					again, fails := judge(t, s)[class]
					f = cmp.Or(again, f)
					return fails
				})
			}
			t.Errorf("-first %d -seeds 1: %s: round %d, %s\n%v\n%s", seed, class, f.round, f.detail, s, f.journal)
		}
	}
	t.Logf("%d of %d random scenarios failed", failed, *count)
}

// With FailFast, a call may report an error that would have passed. Every other check still applies.
func TestFailFast(t *testing.T) {
	testsize.SkipIfShort(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	failed := 0
	for seed := *first; seed < *first+*count; seed++ {
		s := draw(seed)
		s.Crowd = 0 // only fleets have queues
		var failures []failure
		synctest.Test(t, func(*testing.T) {
			w := newTestbed(s, "calls")
			w.failFast = true
			w.play()
			reported := slices.ContainsFunc(w.slots, func(s *slot) bool { return s.err != nil })
			failures = slices.DeleteFunc(w.failures, func(f failure) bool { return reported && f.class == "agreement: not ready, but it works" })
		})
		failed += min(1, len(failures))
		for _, f := range failures {
			t.Errorf("-first %d -seeds 1: %s: round %d, %s\n%v", seed, f.class, f.round, f.detail, s)
		}
	}
	t.Logf("%d of %d random scenarios with FailFast failed", failed, *count)
}

// withoutOverlap returns the script of a seed with distinct ranges and no owners, on which the cases below depend.
func withoutOverlap(seed uint64) script {
	s := drawWithoutOwners(seed)
	s.Overlap = false
	return s
}

// A fleet requires the recorded network interface only after a read has missed the endpoint.
func TestFleetOwnsARecreatedEndpointUntilAReadMissesIt(t *testing.T) {
	testsize.SkipIfShort(t)
	for _, seed := range []uint64{22, 286} {
		for class, f := range judge(t, withoutOverlap(seed)) {
			t.Errorf("seed %d: %s in round %d: %s", seed, class, f.round, f.detail)
		}
	}
}

// A claim to a failed creation expires while a neighbor's endpoint keeps its registration from being
// cleaned up. The fleet must not alternate between the cleanup and the new spec.
func TestExpiredClaimEnds(t *testing.T) {
	testsize.SkipIfShort(t)
	if f, failed := judge(t, withoutOverlap(5520))["progress: no end"]; failed {
		t.Errorf("round %d does not end: %s", f.round, f.detail)
	}
}

// The rate limit interrupts a removal whose cluster was not found. A reloaded fleet must not continue with
// the service that it read before the cluster was deleted.
func TestReloadedRemovalKeepsItsMissingService(t *testing.T) {
	for class, f := range judge(t, withoutOverlap(6010)) {
		t.Errorf("%s in round %d: %s", class, f.round, f.detail)
	}
}

// judge plays a script with each driver and returns its failures by class, up to the first that invalidates the rest.
func judge(t *testing.T, s script) map[string]failure {
	var failures []failure
	var outcomes [][][]outcome // by driver, round and name
	for i, name := range drivers {
		if s.Crowd > 0 && i >= 2 {
			break // only fleets have queues
		}
		if name == "finalizer" && !slices.ContainsFunc(s.Rounds, func(r round) bool { return r.has("remove") }) {
			break // it would repeat the previous driver
		}
		synctest.Test(t, func(*testing.T) {
			w := newTestbed(s, name)
			outcomes = append(outcomes, w.play())
			for _, f := range w.failures {
				f.journal = w.Simulator.Journal().String()
				failures = append(failures, f)
			}
		})
	}
	failures, classes := append(failures, compare(outcomes)...), map[string]failure{}
	slices.SortStableFunc(failures, func(a, b failure) int { return a.round - b.round })
	for _, f := range failures {
		if classes[f.class] = cmp.Or(classes[f.class], f); f.invalidates() {
			break
		}
	}
	return classes
}

func (w *testbed) play() (outcomes [][]outcome) {
	d := newDriver(w)
	for w.at, w.round = range w.Rounds {
		events := slices.Clone(w.round.Events)
		for name := 2; name < len(w.slots); name++ {
			if w.at == 0 {
				events = append(events, event{Kind: "set", Name: name})
			} else if w.at == len(w.Rounds)-1 {
				events = append(events, event{Kind: "remove", Name: name})
			}
		}
		var racing []event
		for _, e := range events {
			if e.Kind == "set" || e.Kind == "remove" {
				w.order(d, e)
			}
		}
		for _, e := range events {
			if e.At > 0 {
				racing = append(racing, e)
			} else if slices.Contains(interferences, e.Kind) {
				w.interfere(e)
				time.Sleep(10 * time.Minute)
			}
		}
		for _, s := range w.slots {
			s.tagged = w.tags(s.name)["creator"] != ""
		}
		w.pass(d, events, racing)
		if len(racing) > 0 && !w.round.has("stop") {
			w.pass(d, nil, nil) // what the program was told may be out of date
		}
		if w.inspect(); slices.ContainsFunc(w.failures, failure.invalidates) {
			break
		}
		outcomes = append(outcomes, w.outcomes())
	}
	return outcomes
}

// order gives an order to the driver, and notes what it means by the documentation of Set and Remove.
func (w *testbed) order(d driver, e event) {
	s, now := w.slots[e.Name], w.truth(e.Name)
	switch {
	case d.order(e) != nil:
		s.loose = true // a fleet may reject a spec
	case e.Kind == "remove" && s.old == nil:
		s.old, s.want, s.cut = s.want, nil, false
	case e.Kind == "remove":
		s.want = nil
	default:
		if s.old != nil && (!s.cut || now.exists()) && !now.fits(s.had) {
			s.loose = true // it is not documented whether there is a removal to take back
		} else if !s.cut && !s.unfinished && now.fits(&e.Want) {
			s.old = nil
		}
		s.want = &e.Want
	}
}

// pass lets the program work. It starts again after a crash, and a few times after transient errors.
func (w *testbed) pass(d driver, events, racing []event) {
	defer time.Sleep(10 * time.Minute)
	var others sync.WaitGroup
	defer others.Wait()
	for _, e := range racing {
		others.Go(func() { time.Sleep(e.At); w.interfere(e) })
		for _, s := range w.slots {
			s.loose = s.loose || s.name == e.Name || slices.Contains([]string{"pause", "resume", "delete-cluster"}, e.Kind)
		}
	}
	time.Sleep(90 * time.Second) // some of them are a little ahead
	limit := 3 * time.Hour
	w.sent, w.crashIn = 0, 0
	for _, e := range events {
		defer w.trouble(e)()
		if e.Kind == "stop" {
			limit = time.Duration(1+e.N*e.N*2) * time.Second
		}
	}
	whole, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	w.tooMany = cancel
	for _, s := range w.slots {
		t, next := w.truth(s.name), cmp.Or(s.old, s.want)
		// The spec has moved on, and so has the endpoint. A fleet knows more of that than a single call.
		moved := s.had != nil && next != nil && !next.sameEndpoint(s.had) && !t.fits(s.had)
		// A process that has not seen the old endpoint cannot tell a new endpoint at the same address from a stale read.
		unknowable := t.madeAgain() && t.listed[t.target].PrivateIPAddress == t.PrivateIPAddress && (w.blocking() || s.hadID != t.listed[t.target].ID)
		// A creation continues if an outage has kept the API key from being checked.
		unchecked := w.round.has("reader") && w.round.has("unavailable")
		// A blocking call repeats a handover that a fleet and Reconcile have finished.
		repeated := t.adoptable(s.want) && s.want.Ownership == s.asked
		w.locked(func() {
			s.loose, s.listed = s.loose || moved || unknowable || unchecked || repeated, t.exists() && t.listed[t.target].State != ""
		})
	}
	for range 4 {
		var process context.Context
		process, w.crash = context.WithCancel(whole)
		for _, s := range w.slots {
			s.err, s.host = nil, ""
		}
		d.work(process)
		again := process.Err() != nil || slices.ContainsFunc(w.slots, func(s *slot) bool { return errors.Is(s.err, endpoint.ErrTemporary) })
		if w.crash(); !again || !sleep(whole, 30*time.Second) {
			break
		}
	}
	stopped := w.round.has("stop")
	if whole.Err() != nil && !stopped {
		w.fail("progress: no end", "%d requests", w.sent)
	}
	for _, s := range w.slots {
		s.loose, s.unfinished = s.loose || stopped, stopped
		if s.want != nil {
			s.asked = s.want.Ownership
		}
	}
	w.crashIn = 0
}

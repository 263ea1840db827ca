package search

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

type fetcher = func() (string, error)

var errDenied = errors.New("denied")

func newGroup() *Group { return NewGroup(pipeline.Clock{}) }

// responding returns the fetch function of the other search.
func responding(delay time.Duration, err error) fetcher {
	return func() (string, error) {
		time.Sleep(delay)
		return "other", err
	}
}

// startRead starts a read in the background, and returns when it has ended or is blocked.
func startRead(t *testing.T, s *Search, key int, fetch fetcher) {
	var read sync.WaitGroup
	t.Cleanup(read.Wait)
	read.Go(func() {
		defer func() { _ = recover() }()
		_, _ = Read(t.Context(), s, key, fetch)
	})
	synctest.Wait()
}

// wantRead reads a key with a fetch function that returns "own" at once, and checks the result and the wait.
func wantRead(t *testing.T, s *Search, key int, want string, wait time.Duration) {
	t.Helper()
	start := time.Now()
	got, err := Read(t.Context(), s, key, func() (string, error) { return "own", nil })
	if waited := time.Since(start); got != want || err != nil || waited != wait {
		t.Errorf("key %d: got %q and %v after %v, want %q after %v", key, got, err, waited, want, wait)
	}
}

func TestWhichReadsAreShared(t *testing.T) {
	t.Parallel()
	const almostASecond = time.Second - time.Millisecond // so that a response never coincides with a poll
	panicking := func() (string, error) {
		time.Sleep(almostASecond)
		panic("faulty transport")
	}
	for name, test := range map[string]struct {
		other    fetcher
		otherKey int
		earlier  bool          // the other read begins before the search
		age      time.Duration // of the other read when the search needs it
		want     string
		wait     time.Duration
	}{
		"finished":                      {other: responding(0, nil), want: "other"},
		"in progress":                   {other: responding(almostASecond, nil), want: "other", wait: time.Second},
		"another key":                   {other: responding(0, nil), otherKey: 1, want: "own"},
		"finished before the search":    {other: responding(0, nil), earlier: true, want: "own"},
		"in progress before the search": {other: responding(almostASecond, nil), earlier: true, want: "own"},
		"almost expired":                {other: responding(0, nil), age: 5*time.Second - 1, want: "other"},
		"expired since its start":       {other: responding(4*time.Second, nil), age: 5 * time.Second, want: "own"},
		"failed":                        {other: responding(0, errDenied), want: "own"},
		"failing":                       {other: responding(almostASecond, errDenied), want: "own", wait: time.Second},
		"canceled":                      {other: responding(almostASecond, context.Canceled), want: "own", wait: time.Second},
		"panicking":                     {other: panicking, want: "own", wait: time.Second},
		"hanging":                       {other: responding(time.Hour, nil), want: "own", wait: 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := newGroup()
				s := g.Begin()
				startRead(t, g.Begin(), test.otherKey, test.other)
				if test.earlier {
					s = g.Begin()
				}
				time.Sleep(test.age)
				wantRead(t, s, 0, test.want, test.wait)
			})
		})
	}
}

func TestSearchStopsSharingAfterTenWastedSeconds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := newGroup()
		s := g.Begin()
		for key, wait := range []time.Duration{5 * time.Second, 5 * time.Second, 0} {
			startRead(t, g.Begin(), key, responding(time.Hour, nil))
			wantRead(t, s, key, "own", wait)
		}
	})
}

func TestWaitingSearchKeepsItsDeadline(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g, start := newGroup(), time.Now()
		s := g.Begin()
		startRead(t, g.Begin(), 0, responding(time.Hour, nil))
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := Read(ctx, s, 0, func() (string, error) { return "", ctx.Err() })
		if waited := time.Since(start); !errors.Is(err, context.DeadlineExceeded) || waited != time.Second {
			t.Errorf("got %v after %v, want the deadline after 1s", err, waited)
		}
	})
}

func TestReadIsFreedWhenItsSearchesHaveEnded(t *testing.T) {
	t.Parallel()
	type list [1024]byte
	g := newGroup()
	first, second := g.Begin(), g.Begin()
	value, err := Read(t.Context(), first, 0, func() (*list, error) { return new(list), nil })
	read := weak.Make(value)
	later := g.Begin() // a busy controller always has a running search
	first.End()
	second.End()
	if runtime.GC(); err != nil || read.Value() != nil {
		t.Errorf("got %v, or the read is still in memory", err)
	}
	if later.End(); len(g.running) != 0 {
		t.Errorf("%d searches remain", len(g.running))
	}
}

func TestHangingReadOutsideABubbleDoesNotBlockIt(t *testing.T) {
	t.Parallel()
	g := newGroup()
	inside, outside := g.Begin(), g.Begin()
	started, release := make(chan struct{}), make(chan struct{})
	var hanging sync.WaitGroup
	hanging.Go(func() {
		_, _ = Read(t.Context(), outside, 0, func() (string, error) {
			close(started)
			<-release
			return "other", nil
		})
	})
	<-started
	synctest.Test(t, func(t *testing.T) { wantRead(t, inside, 0, "own", 0) })
	close(release)
	hanging.Wait()
}

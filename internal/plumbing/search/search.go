// Package search lets concurrent searches of all projects share their requests. Otherwise they can use up
// TiDB Cloud's rate limit together before any of them has finished, and do so again every minute.
//
// It is not a cache. A search decides whether an endpoint may be deleted, so it uses another search's read
// only if that read began after the search did, is recent, and has succeeded.
package search

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

const (
	// maxAge is how long after its start other searches may use a read, or wait for it.
	maxAge = 5 * time.Second
	// maxWasted is the total wait for failed or slow reads after which a search stops sharing.
	maxWasted = 10 * time.Second
	// pollInterval is how often a search checks whether a read has ended. It cannot wait on a channel,
	// because a channel from another synctest bubble crashes the process.
	pollInterval = 10 * time.Millisecond
)

// Group contains the running searches of one client. It is safe for concurrent use. It is not generic, because every
// importer of a client would have to compile its methods.
type Group struct {
	clock pipeline.Clock

	mu      sync.Mutex
	running map[*Search]bool
}

// NewGroup returns a group without searches.
func NewGroup(clock pipeline.Clock) *Group {
	return &Group{clock: clock, running: map[*Search]bool{}}
}

// Search is a series of reads by one goroutine.
type Search struct {
	group *Group
	// offered contains the latest reads that began during this search. The group stores no reads, so a search
	// cannot find an earlier read, and no read outlives the searches. It is guarded by group.mu.
	offered map[any]*sharedRead
	wasted  time.Duration // spent waiting for reads that failed or expired
}

// sharedRead is one call of a fetch function.
type sharedRead struct {
	began     time.Time
	ended     atomic.Bool // the fields below are set
	succeeded bool
	value     any
}

// Begin starts a search. The caller must call [Search.End].
func (g *Group) Begin() *Search {
	s := &Search{group: g, offered: map[any]*sharedRead{}}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.running[s] = true
	return s
}

// End removes the search from its group.
func (s *Search) End() {
	s.group.mu.Lock()
	defer s.group.mu.Unlock()
	delete(s.group.running, s)
}

// Read returns the result of fetch, or of another search's read with the same key. A nil Search always calls fetch.
//
// The fetch function must not use a cache, and the caller must not modify the result. Errors are never shared,
// because they can come from the other call's context, budget or permissions.
func Read[V any](ctx context.Context, s *Search, key any, fetch func() (V, error)) (V, error) {
	if s == nil {
		return fetch()
	}
	for ctx.Err() == nil && s.wasted < s.group.clock.Real(maxWasted) {
		read, isNew := s.join(key)
		if isNew {
			return complete(read, fetch)
		}
		start := time.Now()
		if s.wait(ctx, read) {
			return read.value.(V), nil
		}
		s.wasted += time.Since(start)
	}
	return fetch() // it also reports an ended context in the caller's usual way
}

// join returns a usable read that was offered to the search. If there is none, it offers a new read to all
// running searches, and the caller must complete it.
func (s *Search) join(key any) (_ *sharedRead, isNew bool) {
	s.group.mu.Lock()
	defer s.group.mu.Unlock()
	if read := s.offered[key]; read != nil && s.usable(read) {
		return read, false
	}
	read := &sharedRead{began: time.Now()}
	for running := range s.group.running {
		running.offered[key] = read
	}
	return read, true
}

// wait reports whether a read succeeds before it expires or ctx ends.
func (s *Search) wait(ctx context.Context, read *sharedRead) bool {
	for s.usable(read) {
		if read.ended.Load() {
			return read.succeeded
		}
		if pipeline.Sleep(ctx, s.group.clock.Real(pollInterval)) != nil {
			return false
		}
	}
	return false
}

// usable reports whether a read has neither failed nor expired.
func (s *Search) usable(read *sharedRead) bool {
	failed := read.ended.Load() && !read.succeeded
	age := time.Since(read.began).Abs() // each synctest bubble has a separate clock
	return !failed && age < s.group.clock.Real(maxAge)
}

// complete calls fetch and stores its result in r. A panic counts as a failure.
func complete[V any](r *sharedRead, fetch func() (V, error)) (V, error) {
	defer r.ended.Store(true)
	value, err := fetch()
	r.value, r.succeeded = value, err == nil
	return value, err
}

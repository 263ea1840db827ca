package runner

import (
	"cmp"
	"maps"
	"sync"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

// attemptStore lets a later run of the same client read why a resumable run's operation has failed. An operation's
// URL is too long to be saved. The store only affects messages, and is safe for concurrent use.
type attemptStore struct {
	mu      sync.Mutex
	last    map[string]storedAttempt // by endpoint ID in lower case
	sweepAt int                      // the size at which abandoned attempts are dropped
}

type storedAttempt struct {
	*attempt
	repeated int       // see [decide.Changes]
	followed time.Time // when the client last knew that no later attempt was sent
}

// put stores an endpoint's attempt. It drops those that no run has continued for [decide.ResumeWithin].
func (s *attemptStore) put(key string, a storedAttempt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.last == nil {
		s.last = map[string]storedAttempt{}
	}
	if s.last[key] = a; len(s.last) >= s.sweepAt {
		maps.DeleteFunc(s.last, func(_ string, a storedAttempt) bool { return time.Since(a.followed) >= decide.ResumeWithin })
		s.sweepAt = 2 * len(s.last) // keeps the total cost linear
	}
}

// take removes and returns an endpoint's attempt, or the zero value.
func (s *attemptStore) take(key string) storedAttempt {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.last[key]
	delete(s.last, key)
	return a
}

// rememberAttempt replaces the endpoint's stored attempt with the change that the run has just sent.
func (r *Run) rememberAttempt() {
	r.takeAttempt()
	r.storeAttempt(r.attempt)
}

// followAttempt keeps the stored attempt valid while the run waits for its outcome, and drops it when the run has
// reached its goal.
func (r *Run) followAttempt() {
	switch r.state.Action {
	case model.ActionWaitForEndpoint, model.ActionConfirm:
		r.storeAttempt(r.takeAttempt())
	case model.ActionNone:
		r.takeAttempt()
	}
}

// storeAttempt stores a, which may be nil, as the run's last attempt.
func (r *Run) storeAttempt(a *attempt) {
	if r.resumable && a != nil {
		r.client.attempts.Load().put(r.spec.Key(), storedAttempt{a, r.state.Repeated, time.Now()})
	}
}

// takeAttempt removes the stored attempt, and returns it if it is still the run's last one. Another client may have
// sent a later attempt, which can fail for another reason. That attempt is either a further repetition, or follows a
// whole confirmation that this client has missed.
func (r *Run) takeAttempt() *attempt {
	if !r.resumable {
		return nil
	}
	a := r.client.attempts.Load().take(r.spec.Key())
	unchangedSince := cmp.Or(r.state.Doubt.Since, time.Now())
	if a.repeated != r.state.Repeated || unchangedSince.Sub(a.followed) >= r.client.ConfirmAfter() {
		return nil
	}
	return a.attempt
}

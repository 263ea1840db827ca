package pipeline

import (
	"context"
	"slices"
	"sync"
)

// TurnQueue lets callers proceed one at a time, in their order of arrival. An idle queue has no
// channel, so a client can be used in one synctest bubble after another.
type TurnQueue struct {
	mu      sync.Mutex
	callers []chan struct{} // the first caller has the turn
}

// Wait blocks until it is the caller's turn. Unless it fails, the caller must call release once.
func (q *TurnQueue) Wait(ctx context.Context) (release func(), err error) {
	turn := make(chan struct{})
	release = func() { q.leave(turn) }
	if first := q.enter(turn); first {
		return release, nil
	}
	select {
	case <-turn:
		return release, nil
	case <-ctx.Done():
		release()
		return nil, ctx.Err()
	}
}

func (q *TurnQueue) enter(turn chan struct{}) (first bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.callers = append(q.callers, turn)
	return len(q.callers) == 1
}

// leave removes a caller. If that caller had the turn, the next caller gets it.
func (q *TurnQueue) leave(turn chan struct{}) {
	q.mu.Lock()
	defer q.mu.Unlock()
	i := slices.Index(q.callers, turn)
	q.callers = slices.Delete(q.callers, i, i+1)
	if i == 0 && len(q.callers) > 0 {
		close(q.callers[0])
	}
}

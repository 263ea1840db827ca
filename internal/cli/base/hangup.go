package base

import (
	"context"
	"os"
	"sync"

	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
)

// hangupGuard interrupts a command on SIGHUP, unless the command has started to change something.
// Nobody would be left to resume it, so it must not stop between the two clouds.
type hangupGuard struct {
	mu       sync.Mutex
	changing bool // a change, or the validation that precedes one, has been sent
	changed  bool // a change has been sent
}

// beginChange must be called before each request that can change something or validates a change.
func (g *hangupGuard) beginChange(validation bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.changing = true
	g.changed = g.changed || !validation
}

// mayHaveChanged reports whether the command has sent a request that can change something.
func (g *hangupGuard) mayHaveChanged() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.changed
}

// watch returns a context that a hangup before the first change cancels, and a function that
// releases it.
func (g *hangupGuard) watch(parent context.Context, hangup <-chan os.Signal) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(parent)
	go func() {
		select {
		case <-ctx.Done():
		case <-hangup:
			g.mu.Lock()
			defer g.mu.Unlock()
			if !g.changing {
				cancel(problem.ErrInterrupted)
			}
		}
	}()
	return ctx, func() { cancel(nil) }
}

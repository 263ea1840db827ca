package main

import (
	"context"
	"os"
	"os/signal"
	"sync"
	"syscall"
)

// surviveTerminal keeps the process alive when its terminal or a pipe is closed, and returns the
// channel that reports SIGHUP. The signals are caught rather than ignored, because child processes
// such as az would inherit that.
func surviveTerminal() <-chan os.Signal {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // writes now fail with EPIPE
	hangup := make(chan os.Signal, 1)
	if !signal.Ignored(syscall.SIGHUP) { // as under nohup
		signal.Notify(hangup, syscall.SIGHUP)
	}
	return hangup
}

// hangupGuard interrupts a command on SIGHUP, unless the command has started to change something.
// Nobody would be left to resume it, so it must not stop between the two clouds.
type hangupGuard struct {
	mu       sync.Mutex
	changing bool
}

// beginChange must be called before each request that can change something.
func (g *hangupGuard) beginChange() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.changing = true
}

// mayHaveChanged reports whether the command has sent a request that can change something.
func (g *hangupGuard) mayHaveChanged() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.changing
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
				cancel(errInterrupted)
			}
		}
	}()
	return ctx, func() { cancel(nil) }
}

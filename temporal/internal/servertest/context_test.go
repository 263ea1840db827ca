package servertest

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"go.temporal.io/api/serviceerror"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// The errors of the SDK do not wrap the context's error, unlike those of its test environment.
func TestCallsReportTheEndOfTheirContext(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	w.leaveWaiting(ctx, "no worker is polling")
	w.interruptCalls(ctx, "without a worker")
	w.server.stop()
	w.interruptCalls(ctx, "without a server")
}

// interruptCalls checks each kind of call with a cancellation and with a deadline. No call may get a response.
func (w *world) interruptCalls(ctx context.Context, situation string) {
	const patience = time.Second
	check := func(name string, err, ended error, code endpoint.Code) {
		if got := endpoint.CodeOf(err); got != code || !errors.Is(err, ended) || !errors.Is(err, endpoint.ErrInterrupted) {
			w.t.Errorf("%s %s: got %v with the code %q, want %q and a match for %v", name, situation, err, got, code, ended)
		}
		if !errors.As(err, new(serviceerror.ServiceError)) {
			w.t.Errorf("%s %s: %v has lost the SDK's error", name, situation, err)
		}
	}
	var calls sync.WaitGroup
	for name, call := range map[string]func(context.Context) error{
		"first Set": func(ctx context.Context) error { return w.fleets.Set(ctx, "new") },
		"Set":       func(ctx context.Context) error { return w.fleets.Set(ctx, key) },
		"Pause":     func(ctx context.Context) error { return w.fleets.Pause(ctx, key) },
		"Status":    func(ctx context.Context) error { _, err := w.fleets.Status(ctx, key); return err },
	} {
		calls.Go(func() {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			time.AfterFunc(patience, cancel)
			check(name, call(ctx), context.Canceled, endpoint.CodeCanceled)
		})
		calls.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, patience)
			defer cancel()
			check(name, call(ctx), context.DeadlineExceeded, endpoint.CodeTimeout)
		})
	}
	calls.Wait()
}

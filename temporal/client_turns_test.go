package temporal

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.temporal.io/api/serviceerror"
	"go.temporal.io/sdk/client"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// gated is a server that completes no Update until its gate is closed.
type gated struct {
	client.Client
	gate     chan struct{}
	received *atomic.Int32
	err      error
}

func newGated() *gated { return &gated{gate: make(chan struct{}), received: new(atomic.Int32)} }

func (s gated) UpdateWorkflow(ctx context.Context, _ client.UpdateWorkflowOptions) (client.WorkflowUpdateHandle, error) {
	if ctx.Err() != nil {
		return nil, serviceerror.NewCanceled("canceled")
	}
	s.received.Add(1)
	<-s.gate
	return completedUpdate{}, s.err
}

func TestConcurrentCallsTakeTurns(t *testing.T) {
	t.Parallel()
	const calls = 100
	for name, test := range map[string]struct {
		call    func(ctx context.Context, s *gated, i int) error
		waiting int32
	}{
		"a client for each call": {waiting: 3, call: func(ctx context.Context, s *gated, i int) error {
			fleets, one := NewClient(s, "fleets", nil), spec(fmt.Sprint("tenant-", i))
			switch i % 4 {
			case 0:
				return fleets.Remove(ctx, "production", one.ID())
			case 1:
				return fleets.Release(ctx, "production", one.ID())
			case 2:
				return fleets.LookNow(ctx, "production")
			}
			return fleets.Set(ctx, "production", one)
		}},
		"ten keys": {waiting: 30, call: func(ctx context.Context, s *gated, i int) error {
			return NewClient(s, "fleets", nil).Set(ctx, fmt.Sprint("key-", i%10))
		}},
		"a connection for each call": {waiting: calls, call: func(ctx context.Context, s *gated, _ int) error {
			return NewClient(new(*s), "fleets", nil).Set(ctx, "production")
		}},
		"stubs that are equal values": {waiting: calls, call: func(ctx context.Context, s *gated, _ int) error {
			return NewClient(*s, "fleets", nil).Set(ctx, "production")
		}},
		"two pauses": {waiting: 5, call: func(ctx context.Context, s *gated, i int) error {
			if i < 2 {
				return NewClient(s, "fleets", nil).Pause(ctx, "production")
			}
			return NewClient(s, "fleets", nil).Set(ctx, "production")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server, problems := newGated(), make([]error, calls)
				var wg sync.WaitGroup
				for i := range calls {
					wg.Go(func() { problems[i] = test.call(t.Context(), server, i) })
				}
				synctest.Wait()
				if got := server.received.Load(); got != test.waiting {
					t.Errorf("%d Updates wait in Temporal, want %d", got, test.waiting)
				}
				close(server.gate)
				wg.Wait()
				if err := errors.Join(problems...); err != nil || server.received.Load() != calls {
					t.Errorf("Temporal received %d of %d Updates: %v", server.received.Load(), calls, err)
				}
			})
		})
	}
}

// A canceled call stops waiting, and frees no turn of another call. A finished call leaves nothing behind.
func TestCanceledCallLeavesTheTurns(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		server := newGated()
		fleets := NewClient(server, "fleets", nil)
		var wg sync.WaitGroup
		for range maxSending + 1 {
			wg.Go(func() { _ = fleets.Set(t.Context(), "production") })
		}
		synctest.Wait()
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		err := fleets.Set(ctx, "production")
		synctest.Wait()
		if !errors.Is(err, context.Canceled) || server.received.Load() != maxSending {
			t.Errorf("got the error %v and %d Updates, want a cancellation and %d", err, server.received.Load(), maxSending)
		}
		close(server.gate)
		wg.Wait()
		turns.mu.Lock()
		defer turns.mu.Unlock()
		if turns.routes[fleets.routeTo("production")] != nil {
			t.Error("the table still has the connection")
		}
	})
}

func TestConcurrentCallsReportAStuckWorkflowTogether(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		server, start := newGated(), time.Now()
		server.err = serviceerror.NewWorkflowNotReady("the task has failed")
		close(server.gate)
		var wg sync.WaitGroup
		for range 10 {
			wg.Go(func() {
				err := NewClient(server, "fleets", nil).Set(t.Context(), "production")
				if took := time.Since(start); endpoint.CodeOf(err) != endpoint.CodeNotReady || took != retryFor {
					t.Errorf("got %v after %v, want NotReady after %v", err, took, retryFor)
				}
			})
		}
		wg.Wait()
	})
}

package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

const (
	// defaultConfirmAfter is the default of endpoint.ClientOptions.ConfirmAfter.
	defaultConfirmAfter = 2 * time.Minute
	// patience is how long the client waits for a discovery, and when it reports an operation as overdue.
	patience = 10 * time.Minute
	// pollsPerConfirmation gives one poll every 10 seconds by default.
	pollsPerConfirmation = 12
)

// confirmation returns the time by which the client expects reads to lag at most.
func (s *settings) confirmation() time.Duration { return cmp.Or(s.confirmAfter, defaultConfirmAfter) }

// sleep returns an inconclusive error if the step times out, because the check has not waited as long as it must.
func sleep(ctx context.Context, d time.Duration) error {
	if err := pipeline.Sleep(ctx, d); err != nil {
		return inconclusiveError{err}
	}
	return nil
}

func (s *stage) pause(ctx context.Context) error {
	return sleep(ctx, s.settings.confirmation()/pollsPerConfirmation)
}

// eventually polls an endpoint until it meets the condition, and returns its last state.
func (s *stage) eventually(ctx context.Context, name string, limit time.Duration, condition func(state) bool) (state, error) {
	for began := time.Now(); ; {
		current, err := s.readState(ctx, name)
		if err == nil && condition(current) {
			return current, nil
		}
		if time.Since(began) >= limit {
			return current, cmp.Or(err, fmt.Errorf("after %v, %v", since(began), current))
		}
		if err := s.pause(ctx); err != nil {
			return current, err
		}
	}
}

// consistently checks that an endpoint meets the condition for as long as a stale read could hide a change.
func (s *stage) consistently(ctx context.Context, name string, condition func(state) bool) error {
	for polls := 0; ; polls++ {
		current, err := s.readState(ctx, name)
		if err == nil && !condition(current) {
			return errors.New(current.String())
		}
		if polls == pollsPerConfirmation {
			return err
		}
		if err := s.pause(ctx); err != nil {
			return err
		}
	}
}

// pastLag repeats an attempt for as long as a stale read could explain its failure.
func (s *stage) pastLag(ctx context.Context, attempt func() error) error {
	for polls := 0; ; polls++ {
		if err := attempt(); err == nil || polls == pollsPerConfirmation {
			return err
		}
		if err := s.pause(ctx); err != nil {
			return err
		}
	}
}

// repeatedIfRead keeps a stale read from ending the run that is meant to measure it.
func repeatedIfRead(q request, do func(context.Context, *stage) error) func(context.Context, *stage) error {
	if q.method != http.MethodGet {
		return do
	}
	return func(ctx context.Context, s *stage) error {
		return s.pastLag(ctx, func() error { return do(ctx, s) })
	}
}

func since(began time.Time) time.Duration { return time.Since(began).Round(time.Second) }

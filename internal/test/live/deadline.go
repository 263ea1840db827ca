package live

import (
	"context"
	"errors"
	"time"
)

const (
	// stepTimeout keeps a wait that never ends from using up the time for the other steps.
	stepTimeout = 30 * time.Minute
	// removal is how long the cleanup may take.
	removal = 30 * time.Minute
	// reserve is the time for the cleanup, the recording and the report.
	reserve = removal + 5*time.Minute
)

var (
	errStepTimeout = errors.New("the step timed out")
	errOutOfTime   = errors.New("the run stopped early, to clean up and report before the timeout of go test")
)

// estimate returns the expected duration of the steps. It is their duration against the simulator, with a margin.
func (s *settings) estimate() time.Duration {
	if s.withTiDBCloud() {
		return 90 * time.Minute
	}
	return 20 * time.Minute
}

// timeForSteps returns how long the steps may take if go test ends the process at the deadline, which is zero for
// none. A run must also end before another run considers its resources abandoned.
func timeForSteps(deadline time.Time) time.Duration {
	if deadline.IsZero() {
		return abandoned - reserve
	}
	return min(time.Until(deadline), abandoned) - reserve
}

// run runs a step with a timeout. If the run has stopped, the error contains the reason.
func (s *stage) run(ctx context.Context, step step) error {
	if ctx.Err() != nil {
		return stopped(ctx)
	}
	limited, cancel := context.WithTimeoutCause(ctx, stepTimeout, errStepTimeout)
	defer cancel()
	err := step.do(limited, s)
	if err != nil && ctx.Err() != nil {
		return stopped(ctx)
	}
	return err
}

func stopped(ctx context.Context) error {
	if errors.Is(context.Cause(ctx), errOutOfTime) {
		return errOutOfTime
	}
	return ctx.Err()
}

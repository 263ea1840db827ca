package live

import (
	"context"
	"errors"
	"slices"
)

// experiments are groups of steps. A failed step ends only its own group. The most important come first, in case
// the run has to stop early.
var experiments = [][]step{everydayCalls, approvals, ownService, deletionAndAlias, conditionalRequests, fourSteps}

// suite is all steps in their order.
var suite = slices.Concat(setUp, slices.Concat(experiments...), measurements, tearDown)

// playSuite runs as much of the suite as it can.
func (s *stage) playSuite(ctx context.Context) error {
	if err := s.play(ctx, setUp); err != nil {
		return err
	}
	var failed error
	for _, steps := range experiments {
		if failed = errors.Join(failed, s.play(ctx, steps)); ctx.Err() != nil {
			break
		}
	}
	// The measurements so far are worth reporting even if the run has stopped.
	if failed = errors.Join(failed, s.play(context.WithoutCancel(ctx), measurements)); failed != nil {
		return failed
	}
	return s.play(ctx, tearDown)
}

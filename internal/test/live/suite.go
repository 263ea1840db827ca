package live

import (
	"context"
	"errors"
	"slices"
)

// experiments are groups of steps. A failed step ends only its own group. The most important come first, in case
// the run has to stop early.
var experiments = [][]step{everydayCalls, approvals, fourSteps, ownService, deletionAndAlias, conditionalRequests, otherRegion}

// suite is all steps in their order.
var suite = slices.Concat(setUp, slices.Concat(experiments...), measurements, tearDown)

// playSuite runs as much of the suite as it can. It calls checkRecording after each step.
func (s *stage) playSuite(ctx context.Context, checkRecording func() error) error {
	s.afterStep = func() error {
		if checkRecording() != nil {
			return errors.New("the run stopped, because its recording cannot be written") // the final check reports why
		}
		return nil
	}
	if err := s.play(ctx, setUp); err != nil {
		return err
	}
	// From here on, the verdicts are worth more than a new start, and the user can still interrupt the run.
	s.afterStep = func() error {
		if err := checkRecording(); err != nil {
			s.log("warning: the run continues for its verdicts, but %v", err)
		}
		return nil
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

package endpoint

import (
	"context"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// finish takes steps until the goal is reached. The first read of a wait is sent at once, because its
// response may have a Retry-After.
func (r *run) finish(ctx context.Context) error {
	if !r.Started {
		if err := r.step(ctx); err != nil {
			return err
		}
	} else if err := r.choose(); err != nil {
		return err
	}
	for r.Action != ActionNone {
		var err error
		if r.blind() || r.Action == ActionConfirm || r.Action == r.Awaited {
			err = pipeline.Sleep(ctx, r.pause)
		}
		if err == nil {
			err = r.step(ctx)
		}
		switch {
		case err != nil && ctx.Err() != nil && !r.Action.Changes():
			return r.withLeftovers(r.interrupted(r.Action, ctx.Err()))
		case err != nil:
			return r.withLeftovers(asError(r.Action.String(), r.resource(), err))
		}
	}
	return nil
}

// step reads or makes one change, and decides what comes next.
func (r *run) step(ctx context.Context) error {
	r.sparesOwnerTags = ownertag.Spared(ctx)
	if r.slots != nil {
		select {
		case r.slots <- struct{}{}:
			defer func() { <-r.slots }()
		case <-ctx.Done():
			return asError(r.Action.String(), r.spec.EndpointID.String(), ctx.Err())
		}
	}
	var err error
	switch {
	case !r.Started:
		err = r.heed(ctx, r.start)
	case r.Action.Changes():
		var attempted bool
		if attempted, err = r.change(ctx); !attempted {
			return err
		}
	default:
		err = r.heed(ctx, func(ctx context.Context) error { return r.lookAfter(ctx, r.Action) })
	}
	if err != nil {
		return err
	}
	return r.choose()
}

// heed calls send and records the outcome of its requests. The step counts as a read unless send makes a change.
func (r *run) heed(ctx context.Context, send func(context.Context) error) error {
	r.outcome = outcome{looked: true, oldest: time.Now()}
	err := send(policy.WithCaptureResponse(ctx, &r.reply))
	r.outcome.hint, r.reply = pipeline.RetryAfter(r.reply), nil
	return err
}

// choose decides on the next action.
func (r *run) choose() (err error) {
	s := seen{outcome: r.outcome, at: time.Now()}
	if !r.blind() {
		r.observe()
		if r.Action != ActionWaitForService { // that wait does not read the endpoint
			r.decided = s.at
		}
		if s.situation = r.situation(); s.retired() {
			r.endpoint.doubtIfDeleted(s.deletedAt)
		}
	}
	r.memory, r.pause, err = next(r.goal, r.spec, r.client.timing(), r.memory, s)
	if err == nil && r.Action == ActionNone && !r.blind() && !r.goal.plans {
		if r.goal.keeps {
			r.endpoint.identify(false)
		}
		if warning := r.tagWarning(); warning != "" {
			r.tell(StepTags, r.resource(), "different", warning)
		}
	}
	return err
}

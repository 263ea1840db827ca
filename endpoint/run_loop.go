package endpoint

import (
	"context"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// finish takes steps until the goal is reached. The first look of a wait comes at once: its reply may
// say when the next is due.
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
			return r.interrupted(r.Action, ctx.Err())
		case err != nil:
			return r.broken(asError(r.Action.String(), r.resource(), err))
		}
	}
	return nil
}

// step looks or acts once and decides what comes next.
func (r *run) step(ctx context.Context) error {
	if r.slots != nil {
		select {
		case r.slots <- struct{}{}:
			defer func() { <-r.slots }()
		case <-ctx.Done():
			return asError(r.Action.String(), r.spec.EndpointID.String(), ctx.Err())
		}
	}
	if err := r.heed(ctx, r.advance); err != nil {
		return err
	}
	return r.choose()
}

// heed keeps the outcome of the requests of send, which is a look unless it acts.
func (r *run) heed(ctx context.Context, send func(context.Context) error) error {
	r.outcome = outcome{looked: true}
	err := send(policy.WithCaptureResponse(ctx, &r.reply))
	r.outcome.hint, r.reply = pipeline.RetryAfter(r.reply), nil
	return err
}

// advance looks or acts once.
func (r *run) advance(ctx context.Context) error {
	switch {
	case !r.Started:
		return r.start(ctx)
	case r.rechecks():
		err := r.tolerate(ctx, r.recheck(ctx))
		if err == nil && !r.blind() {
			r.Unsure = false
		}
		return err
	case r.Action.Changes():
		r.Awaited = "" // what follows is another wait
		return r.act(ctx, r.Action)
	}
	return r.lookAfter(ctx, r.Action)
}

// choose decides on the next action.
func (r *run) choose() (err error) {
	s := seen{outcome: r.outcome, at: time.Now()}
	if !r.blind() {
		if endpoint := r.endpoint.Snapshot(); endpoint.healthy() {
			r.client.seen.register(endpoint)
		}
		if r.Action != ActionWaitForService { // whose look does not show the endpoint
			r.decided = s.at
		}
		s.situation = r.situation()
	}
	r.memory, r.pause, err = next(r.goal, r.spec, r.client.timing(), r.memory, s)
	return err
}

// decidedFor is how long a decision to delete or repair is acted on without another look.
const decidedFor = 10 * time.Second

// late reports whether the action is a deletion or a repair that was decided too long ago,
// such as before a cloud asked to wait or in another process: somebody else may have
// repaired the endpoint since. A creation looks by itself.
func (r *run) late() bool {
	switch r.Action {
	case ActionUnregister, ActionDeleteEndpoint:
	case ActionCreateEndpoint:
		if r.endpoint.Snapshot().ProvisioningState == "" {
			return false
		}
	default:
		return false
	}
	return time.Since(r.decided) > decidedFor
}

// rechecks reports whether the next step reads both clouds before a change, in place of making it.
func (r *run) rechecks() bool { return r.Started && r.Action.Changes() && (r.Unsure || r.late()) }

// recheck reads what shows whether the action was carried out already, or is still right.
func (r *run) recheck(ctx context.Context) error {
	late := r.late()
	if late || r.Action == ActionAccept || r.Action == ActionUnregister {
		if err := r.source.recheckConnection(ctx, r.endpoint, late); err != nil {
			return err
		}
	}
	return r.refreshAzure(ctx)
}

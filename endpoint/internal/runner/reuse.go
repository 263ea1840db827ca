package runner

import (
	"context"
	"errors"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// finishCreation is [Run.proceed] for CreateEndpoint. Confirming an endpoint that a hurried call would return is
// optional. It may take half of the remaining time, and if it fails, the call returns that endpoint too.
func (r *Run) finishCreation(ctx context.Context) error {
	limited, cancel := pipeline.Share(ctx, 2)
	defer cancel()
	for confirming := r.reusable(); confirming && r.state.Action != model.ActionNone; {
		err := r.advance(limited)
		confirming = r.reusable() || r.inconclusive(err)
		switch {
		case err == nil:
		case confirming && ctx.Err() == nil:
			r.endpoint.Identify(false)
			return nil
		case ctx.Err() != nil, pipeline.Ended(limited) == nil:
			return r.explain(ctx, err)
		}
	}
	return r.proceed(ctx)
}

// reusable reports whether a hurried CreateEndpoint would return the endpoint at once.
func (r *Run) reusable() bool {
	now := r.Situation()
	action, err := decide.CreatingInHurry().Decide(r.spec, now)
	return action == model.ActionNone && err == nil && !now.Retired()
}

// inconclusive reports whether the last step, which has returned err, got no usable response and does not
// contradict earlier reads of Azure. Even a step that fails may have read somebody else's endpoint.
func (r *Run) inconclusive(err error) bool {
	now := r.Situation()
	fromProxy := r.notFound != nil && !errors.Is(r.notFound, failure.ErrNotFound)
	unanswered := fromProxy || r.state.ReadFailed() || errs.RequestFailed(err)
	provisioned := now.Endpoint.ProvisioningState == privatelink.ProvisioningStateSucceeded
	return unanswered && provisioned && now.Verdict(r.spec).Mismatch(errs.OpCreate, now.Endpoint.ID) == nil
}

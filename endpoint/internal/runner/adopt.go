package runner

import (
	"context"
	"errors"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// finishCreation is [Run.finish] for CreateEndpoint. Confirming an endpoint that a hurried call would return is
// optional. It may take half of the remaining time, and if it fails, the call returns that endpoint too.
func (r *Run) finishCreation(ctx context.Context) error {
	if err := r.choose(); err != nil {
		return err
	}
	limited, cancel := pipeline.Share(ctx, 2)
	defer cancel()
	for confirming := r.adoptable(); confirming && r.state.Action != model.ActionNone; confirming = r.adoptable() || r.inconclusive() {
		err := r.advance(limited)
		switch {
		case err != nil && ctx.Err() != nil:
			return r.explain(ctx, err)
		case err != nil:
			r.endpoint.Identify(false)
			return nil
		}
	}
	return r.proceed(ctx)
}

// adoptable reports whether a hurried CreateEndpoint would return the endpoint at once.
func (r *Run) adoptable() bool {
	now := r.Situation()
	action, err := decide.CreatingInHurry().Decide(r.spec, now)
	return action == model.ActionNone && err == nil && !now.Retired()
}

// inconclusive reports whether the last read got no usable response, and does not contradict earlier reads of Azure.
func (r *Run) inconclusive() bool {
	fromProxy := r.notFound != nil && !errors.Is(r.notFound, failure.ErrNotFound)
	return (fromProxy || r.state.ReadFailed()) && r.endpoint.Snapshot().ProvisioningState == privatelink.ProvisioningStateSucceeded
}

package runner

import (
	"context"
	"errors"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// finishCreation is [Run.finish] for CreateEndpoint. Confirming an endpoint that a hurried call would return is
// optional. It may take half of the remaining time, and if it fails, the call returns that endpoint too.
func (r *Run) finishCreation(ctx context.Context) error {
	if err := r.choose(); err != nil {
		return err
	}
	limited, cancel := pipeline.Share(ctx, 2)
	defer cancel()
	for confirming := r.notFound == nil && r.adoptable(); confirming && r.state.Action != model.ActionNone; {
		err := r.advance(limited)
		confirming = r.adoptable() // even a failed step may have read another endpoint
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

// adoptable reports whether a hurried CreateEndpoint would return the endpoint that was last read.
func (r *Run) adoptable() bool {
	now := r.Situation()
	if !errors.Is(now.NotFound, failure.ErrNotFound) {
		now.NotFound = nil // a proxy's response contradicts nothing
	}
	action, err := decide.CreatingInHurry().Decide(r.spec, now)
	return action == model.ActionNone && err == nil && !now.Retired()
}

package prune

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// batchSize is the number of endpoints that are deleted together. They share their reads of TiDB
// Cloud, and an interruption can leave at most this many registrations behind.
const batchSize = 50

// Delete deletes the targets of a plan from both clouds, and yields the index and result of every
// target. A target that has an error is skipped. If the context ends, the error of a deletion that was
// in progress says what may remain. Concurrency limits the requests to each cloud; 0 is the default.
func (f Fleet) Delete(ctx context.Context, targets []Target, concurrency int) iter.Seq2[int, error] {
	return func(yield func(int, error) bool) {
		next := 0
		for batch := range slices.Chunk(targets, batchSize) {
			for _, err := range f.deleteBatch(ctx, batch, concurrency) {
				if !yield(next, err) {
					return
				}
				next++
			}
		}
	}
}

func (f Fleet) deleteBatch(ctx context.Context, batch []Target, concurrency int) []error {
	var removal endpoint.Fleet
	errs, index := make([]error, len(batch)), map[string]int{}
	for i, target := range batch {
		if errs[i] = f.checkTarget(ctx, target); errs[i] != nil {
			continue
		}
		if errs[i] = removal.Set(target.Spec); errs[i] == nil {
			removal.Remove(target.Spec.EndpointID)
			index[key(target.Spec.EndpointID)] = i
		}
	}
	stopped := f.finish(ownertag.NewContext(ctx, f.Name), &removal, concurrency)
	for _, m := range removal.Members() { // deleted endpoints have left the fleet
		i := index[key(m.Spec.EndpointID)]
		if errs[i] = m.Err; m.Err == nil {
			errs[i] = failure.Advise(&endpoint.Error{
				Op: "delete endpoint", Resource: m.Spec.EndpointID.String(), Err: stopped,
				Found: "the deletion did not finish, so its registration may remain in TiDB Cloud",
			}, "delete the endpoint again[ with {Client.Disconnect}]")
		}
	}
	return errs
}

// checkTarget returns the reason to skip a target, if any.
func (f Fleet) checkTarget(ctx context.Context, target Target) error {
	if err := cmp.Or(target.Err, ctx.Err()); err != nil {
		return err
	}
	return target.instance.CheckNotRecreated(ctx, f.Azure)
}

// finish steps a fleet until no member has work left.
func (f Fleet) finish(ctx context.Context, removal *endpoint.Fleet, concurrency int) error {
	for {
		step, err := f.Client.StepFleet(ctx, removal, &endpoint.StepFleetOptions{Concurrency: concurrency})
		if err != nil || step.Next.IsZero() {
			return err
		}
		if err := pipeline.Sleep(ctx, time.Until(step.Next)); err != nil {
			return err
		}
	}
}

package fleetfile

import (
	"context"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetrun"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// ApplyOptions are the optional settings of [Plan.Apply].
type ApplyOptions struct {
	// Progress is called as each entry or deletion finishes, by the goroutine that called Apply. It is called
	// again for an entry that is adopted, or fails the check before the deletions. For the steps of each endpoint, use
	// [endpoint.WithProgress].
	Progress func(Item)
}

// Result is what [Plan.Apply] did.
type Result struct {
	// Entries and Deletions correspond to the items of the plan. An item without an error has been
	// connected or deleted.
	Entries, Deletions []Item
	// Warnings contains the plan's warnings about endpoints, and any new warnings.
	Warnings []string
}

// Apply connects the entries as they are in the clouds now, and then deletes the planned endpoints. A failed
// entry does not stop the other entries, but it prevents all deletions. Deletions start no sooner than the
// client's ConfirmAfter after [NewPlan], in case a read was stale. Some must then confirm a read for as long
// again. If the context's deadline leaves no time for these waits, Apply changes nothing and returns an error
// that matches [endpoint.ErrInvalidArgument].
//
// The error joins the errors of the items, and reports a repeated problem once. The result is valid even
// then. Nothing is rolled back. A plan can be applied only once, so make a new plan to resume.
//
// After the context's deadline, Apply starts nothing new, but finishes the deletions in progress, because a new
// plan could not find their registrations. That takes at most about 4 minutes, plus 1 for every 1,500
// planned deletions after the first 1,500. Apply stops at once if the context is canceled, and warns of what remains.
func (p *Plan) Apply(ctx context.Context, options *ApplyOptions) (Result, error) {
	run := p.run.Swap(nil)
	if run == nil {
		return Result{}, failure.InvalidArgument("plan", "", "it has been applied, or did not come from NewPlan", "call NewPlan")
	}
	var progress fleetrun.Progress
	if options != nil && options.Progress != nil {
		progress.Done = func(item fleetrun.Item) { options.Progress(finished(item)) }
		progress.Broken = progress.Done
	}
	entries, deletions, err := run.Apply(ctx, progress)
	for _, items := range [][]fleetrun.Item{entries, deletions} {
		for i := range items {
			items[i].Err = errs.Comparable(items[i].Err) // before joining, so that errors.Is finds an item's Err
		}
	}
	if err == nil {
		_, err = fleetrun.Failures(slices.Concat(entries, deletions))
		err = run.WithOutage(err)
	}
	return Result{itemsOf(entries, finished), itemsOf(deletions, finished), textsOf(run.Warnings())}, pipeline.Interrupted(ctx, err)
}

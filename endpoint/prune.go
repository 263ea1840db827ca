package endpoint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

const opPrune = "prune endpoints of"

// pruneBatch bounds the deletions that rest on one call of wanted, and the registrations that an interruption leaves.
const pruneBatch = 50

// PruneOptions are the optional settings of [Client.Prune].
type PruneOptions struct {
	// ResourceGroupName and ClusterIDs narrow the scope, as in [ListOptions].
	ResourceGroupName string
	ClusterIDs        []string
	// MaxDeletions replaces the default limit, which is half of the owner's endpoints in the scope. If nothing is
	// wanted, it must be exactly their number, so that a job's usual limit does not let an empty database delete them.
	MaxDeletions *int
	// DryRun returns the unwanted endpoints at once, even with the error that they exceed the limit.
	DryRun bool
}

// PruneResult is the result of one unwanted endpoint of [Client.Prune].
type PruneResult struct {
	// Spec is the endpoint's [Endpoint.FullSpec].
	Spec Spec
	// Deleted is what the call has deleted, even if Err is set.
	Deleted Deleted
	// Err is the error of the deletion. It matches [CodeConflict] if the endpoint became wanted too late to be kept.
	Err error
}

// Prune deletes an owner's endpoints in a subscription, except those that wanted returns. It compares only [Spec.ID],
// in any letter case. The owner must not be "" or a fleet file.
//
// wanted must read your current records. Add an endpoint to them before you connect it or take it over, and remove it
// only after its replacement works or its new owner is set. Prune calls wanted after [Client.List], waits
// [ClientOptions].ConfirmAfter for stale reads, and calls wanted again before and after each batch of 50 deletions.
//
// Prune deletes nothing if the list is incomplete, or if the unwanted endpoints exceed [PruneOptions].MaxDeletions,
// which gives [ErrInvalidArgument]. It starts no batch if wanted has failed or returned an invalid ID, if the deadline
// is less than ConfirmAfter away, or if a deletion has failed halfway. Such a deletion can leave a registration, which
// has no owner, so the next Prune misses it. Pass its result's Spec to [Client.Disconnect], or run [Client.Audit].
//
// Each deletion that was attempted has a result. The error is nil only if none has failed and none remains. It reports
// only one failed deletion, so log the results too.
func (c *Client) Prune(ctx context.Context, owner, subscriptionID string, wanted func(context.Context) ([]Spec, error), options *PruneOptions) (_ []PruneResult, err error) {
	ctx, end := c.engine.StartSpan(ctx, "Client.Prune")
	defer end(&err)
	o := cmp.Or(options, &PruneOptions{})
	switch err := c.engine.RequireAzure("prune endpoints"); {
	case err != nil:
		return nil, err
	case owner == "" || ownertag.IsFile(owner):
		return nil, failure.InvalidArgument("owner", owner, "only a program's own endpoints can be pruned", "specify your program's owner, or prune with the fleet file")
	case wanted == nil:
		return nil, failure.InvalidArgument("wanted", "", "the function is nil", "pass a function that returns the endpoints to keep")
	}
	listed, err := c.List(ctx, &ListOptions{Owner: owner, SubscriptionID: subscriptionID, ResourceGroupName: o.ResourceGroupName, ClusterIDs: o.ClusterIDs})
	if err != nil {
		return nil, err
	}
	keep, err := wantedKeys(ctx, owner, wanted) // after List, so that it has every endpoint that was added in the meantime
	if err != nil {
		return nil, err
	}
	var unwanted []*Endpoint
	owned := map[string]bool{} // List has an entry for each registration
	for _, l := range listed {
		key := inventory.Key(l.Endpoint.in().ID)
		if !keep[key] && !owned[key] {
			unwanted = append(unwanted, l.Endpoint)
		}
		owned[key] = true
	}
	if n, limit := len(unwanted), *cmp.Or(o.MaxDeletions, new(len(owned)/2)); n > 0 && (n > limit || len(keep) == 0 && n != limit) {
		err = &Error{
			Op: opPrune, Resource: owner, Err: ErrInvalidArgument,
			Found:  fmt.Sprintf("%d of its %d endpoints are unwanted, which is too many, so nothing was deleted", n, len(owned)),
			Remedy: "pass PruneOptions.DryRun to review them. Only if your records are complete and current, set PruneOptions.MaxDeletions to their number for one call",
		}
	}
	switch {
	case o.DryRun:
		return each(unwanted, func(e *Endpoint) PruneResult { return PruneResult{Spec: e.FullSpec()} }), err
	case err != nil, len(unwanted) == 0:
		return nil, err
	}
	return c.deleteUnwanted(ctx, owner, unwanted, wanted)
}

// deleteUnwanted deletes the endpoints that are still unwanted when their batch starts.
func (c *Client) deleteUnwanted(ctx context.Context, owner string, unwanted []*Endpoint, wanted func(context.Context) ([]Spec, error)) (results []PruneResult, failed error) {
	_ = pipeline.Sleep(ctx, c.ConfirmAfter()) // wantedKeys reports an ended context
	for checked, halfDone := 0, false; ; {
		keep, err := wantedKeys(ctx, owner, wanted)
		for ; checked < len(results); checked++ {
			r := &results[checked]
			if r.Err == nil && keep[inventory.Key(r.Spec.ID())] {
				r.Err = errs.Comparable(&Error{
					Op: errs.OpDisconnect, Resource: r.Spec.ID().String(), Err: CodeConflict,
					Found: "it became wanted after its deletion had started, and was deleted", Remedy: "connect it again",
				})
			}
			if r.Err != nil && (failed == nil || r.Deleted.PrivateEndpoint) { // the next call would repeat any other failure
				failed = r.Err
			}
		}
		if ctx.Err() != nil && errors.Is(failed, ErrInterrupted) {
			return results, failed // a joined error would not name the call that finishes the deletion
		}
		unwanted = slices.DeleteFunc(unwanted, func(e *Endpoint) bool { return keep[inventory.Key(e.in().ID)] })
		if err != nil || halfDone || len(unwanted) == 0 {
			return results, errs.JoinProblems(opPrune, owner, failed, err)
		}
		if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < c.ConfirmAfter() {
			return results, errs.JoinProblems(opPrune, owner, failed, &Error{
				Op: opPrune, Resource: owner, Err: errors.Join(ErrInterrupted, context.DeadlineExceeded),
				Found: "the deadline is too near to start more deletions", Remedy: "call again with a longer timeout",
			})
		}
		batch := unwanted[:min(len(unwanted), pruneBatch)]
		unwanted = unwanted[len(batch):]
		// Unlike FullSpec, RemovalSpec does not describe a successor that has another network interface.
		for r := range c.DisconnectAll(ctx, each(batch, func(e *Endpoint) Spec { return outSpec(e.in().RemovalSpec()) }), nil) {
			results = append(results, PruneResult{batch[r.Index].FullSpec(), r.Deleted, r.Err})
			halfDone = halfDone || r.Err != nil && r.Deleted.PrivateEndpoint // each further batch could orphan its registrations
		}
	}
}

// wantedKeys returns the wanted endpoints by [inventory.Key]. An invalid ID is an error, because it would keep nothing.
func wantedKeys(ctx context.Context, owner string, wanted func(context.Context) ([]Spec, error)) (map[string]bool, error) {
	if err := ctx.Err(); err != nil {
		return nil, errs.AsError(opPrune, owner, err)
	}
	specs, err := wanted(ctx)
	keep := make(map[string]bool, len(specs))
	for _, spec := range specs {
		err = cmp.Or(err, errs.Wrap("check endpoint", spec.EndpointID.Name, spec.ID().Validate()))
		keep[inventory.Key(spec.ID())] = true
	}
	return keep, errs.Wrap("get wanted endpoints of", owner, err)
}

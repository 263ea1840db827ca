package main

import (
	"context"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// waitForCurrentReads waits until both clouds show every change that preceded the run, such as a
// handover or a rejected connection. It does not wait if that could make the deletions time out.
func (r *fleetRun) waitForCurrentReads(ctx context.Context) {
	span := r.session.real(confirmAfter)
	wait := span - time.Since(r.started)
	if wait <= 0 {
		return
	}
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < wait+span {
		r.warnings = append(r.warnings, "--timeout was too short to rule out stale reads of the ownership tags and connection states; use 5 minutes or more")
		return
	}
	r.session.progress.say("confirm", "waiting up to 2 minutes before deleting, to rule out stale reads")
	_ = pipeline.Sleep(ctx, wait) // if the context has ended, every deletion is skipped with its error
}

// recheck returns the errors of the members that are no longer connected, by index. Connecting accepts
// a single read, which may be stale or hours old, and any member may replace an endpoint to be deleted.
// If the context ends, recheck returns nil, because every deletion is then skipped.
func (r *fleetRun) recheck(ctx context.Context) map[int]error {
	_, entries := r.readable()
	broken := r.unconnected(ctx, entries)
	if len(broken) > 0 && ctx.Err() == nil { // a read can be older than a connection that this run has made
		r.session.progress.say("confirm", "could not confirm that all listed endpoints are still connected; checking again in 2 minutes")
		_ = pipeline.Sleep(ctx, r.session.real(confirmAfter))
		broken = r.unconnected(ctx, entries) // any member may have broken during the wait
	}
	if ctx.Err() != nil {
		return nil
	}
	return broken
}

// unconnected reads the members with the given indexes once, and returns an error for each member
// that is not connected, is about to lose its cluster, or cannot be read.
func (r *fleetRun) unconnected(ctx context.Context, entries []int) map[int]error {
	var specs []endpoint.Spec
	for _, i := range entries {
		spec := r.members[i].Spec
		spec.UpdateTags = false // outdated tags do not affect the connection
		specs = append(specs, spec)
	}
	errs := map[int]error{}
	for result := range r.session.client.PlanAll(ctx, specs, &endpoint.PlanAllOptions{Concurrency: r.options.concurrency}) {
		if i, p := entries[result.Index], result.Plan; result.Err != nil {
			errs[i] = result.Err
		} else if state := p.Service.ClusterState; state == tidbcloud.ClusterStateDeleting || state == tidbcloud.ClusterStateDeleted {
			errs[i] = &endpoint.Error{
				Op: "check endpoint", Resource: p.Endpoint.ID.String(), Err: endpoint.ErrNotFound,
				Found: "its cluster " + p.Service.NodeGroup.Cluster + " is " + string(state), Remedy: "use another cluster for the entry, or remove the entry",
			}
		} else if len(p.Actions) > 0 {
			errs[i] = &endpoint.Error{
				Op: "check endpoint", Resource: p.Endpoint.ID.String(), Err: endpoint.CodeNotReady,
				Found: "it is no longer connected, and its state is " + stateAt(p.Service, p.Endpoint), Remedy: "run the command again to reconnect the endpoint",
			}
		}
	}
	return errs
}

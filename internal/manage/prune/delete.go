package prune

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/effects"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// A working endpoint is deleted from Azure first, and its ownership tags disappear with it. Its registration
// then waits for TiDB Cloud's rate limit. These limits bound the registrations that a stopped run leaves.
const (
	// usualOpen keeps TiDB Cloud's rate limit busy while the next deletions are prepared.
	usualOpen = 400
	// openShare raises usualOpen to a fraction of a larger plan. Each group of new deletions needs a list of
	// all registrations, so a fixed size would make the requests grow quadratically.
	openShare = 4
	// minOpen deletions start whatever the deadline. Their registrations fit in the grace period.
	minOpen = 50
	// safePerMinute is a cautious estimate of the deletions per minute, of TiDB Cloud's 100 requests.
	safePerMinute = 60
)

// Minute returns the real time in which a minute passes for the clouds. A client on an accelerated clock
// has a shorter ConfirmAfter than the default of 2 minutes.
func (f Fleet) Minute() time.Duration { return max(1, min(time.Minute, f.Client.ConfirmAfter()/2)) }

// Delete deletes the targets of a plan from both clouds, and yields the index and result of every target
// as it finishes. A target that has an error is skipped.
//
// Unless guard is nil, it runs once, as the last step before the first deletion. Its error becomes the error
// of every target that has none. A guard that waits must call checkTargets to refresh the earlier checks.
//
// After the context's deadline, Delete can take another minute to delete the registrations of the private
// endpoints that it has deleted. It stops at once if the context is canceled.
func (f Fleet) Delete(ctx context.Context, targets []Target, guard func(checkTargets func()) error) iter.Seq2[int, error] {
	return func(yield func(int, error) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		ctx, record := effects.NewContext(ctx)
		wanted := true
		d := &deletion{Fleet: f, targets: slices.Clone(targets), record: record}
		d.Client = f.asOwner()
		d.report = func(i int, err error) {
			if wanted = wanted && yield(i, err); !wanted {
				cancel()
			}
		}
		d.run(ctx, guard)
	}
}

// deletion is one call of [Fleet.Delete]. It feeds the targets to one [endpoint.Fleet], whose members share
// their reads and the rate limits.
type deletion struct {
	Fleet
	targets []Target
	record  *effects.Record
	report  func(i int, err error)

	scheduler       endpoint.Fleet
	waiting, active []int // indexes of targets
}

func (d *deletion) run(ctx context.Context, guard func(checkTargets func()) error) {
	var skipped []int
	for i, target := range d.targets {
		if target.Err == nil {
			d.waiting = append(d.waiting, i)
		} else {
			skipped = append(skipped, i)
		}
	}
	// Each node group in a step costs requests to TiDB Cloud.
	slices.SortStableFunc(d.waiting, func(i, j int) int {
		a, b := d.targets[i].Spec.NodeGroup, d.targets[j].Spec.NodeGroup
		return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.ID, b.ID))
	})
	first := d.next(ctx)
	var stopped error
	if guard != nil {
		stopped = guard(func() { d.check(ctx, first) })
	}
	for _, i := range skipped {
		d.report(i, d.targets[i].Err)
	}
	if stopped == nil {
		stopped = d.schedule(ctx, first)
	}
	for _, i := range d.waiting {
		d.report(i, stopped)
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		d.finishRegistrations(ctx)
	}
	for _, i := range d.active {
		d.report(i, failure.Advise(&endpoint.Error{
			Op: "delete endpoint", Resource: d.targets[i].Spec.EndpointID.String(), Err: stopped,
			Found: "the deletion did not finish, so its registration may remain in TiDB Cloud",
		}, "delete the endpoint again[ with {Client.Disconnect}]"))
	}
}

// schedule starts the checked targets, and then steps the scheduler and adds targets until none is left.
func (d *deletion) schedule(ctx context.Context, checked []int) error {
	for ctx.Err() == nil {
		if err := d.start(checked); err != nil {
			return err
		}
		step, err := d.Client.StepFleet(ctx, &d.scheduler, &endpoint.StepFleetOptions{Concurrency: d.Concurrency})
		if d.collect(); err != nil || len(d.waiting)+len(d.active) == 0 {
			return err
		}
		if checked = d.next(ctx); len(checked) == 0 {
			_ = pipeline.Sleep(ctx, time.Until(step.Next))
		}
	}
	return ctx.Err()
}

// next checks and returns the first waiting targets, as many as may start now.
func (d *deletion) next(ctx context.Context) []int {
	capacity, open := max(usualOpen, len(d.targets)/openShare), 0
	if deadline, ok := ctx.Deadline(); ok {
		const overhead = 2 // minutes, for the reads and for Azure
		capacity = int(min(float64(capacity), (float64(time.Until(deadline))/float64(d.Minute())-overhead)*safePerMinute))
	}
	for _, i := range d.active {
		if d.record.Of(d.targets[i].Spec.EndpointID).Registration != effects.Deleted {
			open++
		}
	}
	// New members need a new list of all registrations, so they start in large groups.
	if capacity = max(capacity, minOpen); open > capacity/2 {
		return nil
	}
	next := d.waiting[:min(len(d.waiting), capacity-open)]
	d.check(ctx, next)
	return next
}

// check reads targets by ID, and sets the error of those that are not the endpoints of the plan.
func (d *deletion) check(ctx context.Context, indexes []int) {
	concurrently(len(indexes), d.Concurrency, func(k int) {
		if target := &d.targets[indexes[k]]; !errors.Is(target.Err, endpoint.ErrMismatch) { // a stale read can show the old endpoint again
			target.Err = target.checkNotRecreated(ctx, d.Client.Azure())
		}
	})
}

// start passes the targets that next has returned to the scheduler. It sets them together, because each call
// of Set checks all members.
func (d *deletion) start(checked []int) error {
	d.waiting = d.waiting[len(checked):]
	var specs []endpoint.Spec
	var ids []privatelink.PrivateEndpointID
	for _, i := range checked {
		spec := d.targets[i].Spec
		if err := cmp.Or(d.targets[i].Err, new(endpoint.Fleet).Check(spec)); err != nil {
			d.report(i, err)
		} else {
			specs, ids, d.active = append(specs, spec), append(ids, spec.EndpointID), append(d.active, i)
		}
	}
	if len(specs) == 0 {
		return nil
	}
	err := d.scheduler.Set(specs...)
	d.scheduler.Remove(ids...)
	return err
}

// collect reports the deletions that have finished or failed.
func (d *deletion) collect() {
	d.active = slices.DeleteFunc(d.active, func(i int) bool {
		id := d.targets[i].Spec.EndpointID
		m, remains := d.scheduler.Member(id) // a deleted endpoint has left the scheduler
		if remains && m.Err == nil {
			return false
		}
		d.scheduler.Release(id)
		d.report(i, m.Err)
		return true
	})
}

// finishRegistrations deletes the registrations whose private endpoint Azure has agreed to delete, without
// waiting for Azure. Another run could not prove that they are the fleet's. If Azure's operation fails, the
// endpoint keeps its tags, so another run deletes it.
func (d *deletion) finishRegistrations(expired context.Context) {
	const margin = 10 * time.Second // after one window of the rate limit
	ctx, cancel := context.WithTimeout(context.WithoutCancel(expired), d.Minute()+margin)
	defer cancel()
	members := d.scheduler.Members()
	concurrently(len(members), d.Concurrency, func(k int) {
		id, c := members[k].Spec.EndpointID, members[k].Endpoint.Connection
		did := d.record.Of(id)
		if !did.MayHaveDeleted() || did.Registration == effects.Deleted || c.ID == "" || !lasting(tidbcloud.EndpointState(c.Status)) {
			return
		}
		if did.PrivateEndpoint != effects.Deleted { // the response was lost
			e, err := inventory.Get(ctx, d.Client.Azure(), id)
			if !errors.Is(err, endpoint.ErrNotFound) && e.ProvisioningState != privatelink.ProvisioningStateDeleting {
				return
			}
		}
		if _, err := d.Client.TiDB().BeginDeletePrivateEndpointConnection(ctx, c.NodeGroup.Cluster, c.NodeGroup.ID, c.ID, nil); err == nil {
			d.record.Note(id, func(e *effects.Endpoint) { e.PrivateEndpoint, e.Registration = effects.Deleted, effects.Deleted })
		}
	})
}

package endpoint

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// change checks that the decided change is permitted and still right, and then sends it. If a new
// read changes the decision, attempted is false and r.Action is the new action.
//
// The read and the change belong to one step. Otherwise a change that waits in a long queue would be
// too old again whenever its turn came.
func (r *run) change(ctx context.Context) (attempted bool, err error) {
	action, authorizes := r.Action, r.needsAuthorization()
	if authorizes {
		if err := r.heed(ctx, r.authorize); err != nil {
			return true, r.refused(ctx, action, err)
		}
		if r.ReadOnly {
			return false, r.choose()
		}
	}
	if r.rechecks() {
		if err := r.heed(ctx, func(ctx context.Context) error { return r.tolerate(ctx, r.recheck(ctx)) }); err != nil {
			return false, err
		}
		r.Unsure = r.Unsure && r.blind()
		if err := r.choose(); err != nil || r.blind() || r.Action != action {
			return false, err
		}
		if !authorizes && r.needsAuthorization() {
			return false, nil // the endpoint was registered in the meantime
		}
	}
	if r.outdatedRead() {
		checked, checkedAt := r.endpoint.Snapshot(), r.azureRead
		if err := r.heed(ctx, func(ctx context.Context) error { return r.tolerate(ctx, r.endpoint.readAzure(ctx, addressSkipped)) }); err != nil {
			return false, err
		}
		// A successor with the same custom interface name looks the same in this read.
		reusable := !uniqueInterface(checked.NetworkInterfaceID) && time.Since(checkedAt) > r.client.confirmAfter()
		if r.blind() || reusable || !sameInAzure(checked, r.endpoint.Snapshot()) {
			err := r.choose()
			r.decided = time.Time{} // the read was partial, so read everything before the next change
			return false, err
		}
	}
	if err := r.requireOwnerTag(ctx); err != nil {
		return true, err
	}
	r.Awaited = "" // what follows is another wait
	return true, r.heed(ctx, func(ctx context.Context) error { return r.act(ctx, action) })
}

// needsAuthorization reports whether the next change in Azure would leave half of a connection if the
// API key could not make the change in TiDB Cloud that follows it.
func (r *run) needsAuthorization() bool {
	if !r.Started || r.ServiceGone || r.Action != ActionDeleteEndpoint && r.Action != ActionCreateEndpoint {
		return false
	}
	e := r.endpoint.Snapshot()
	unlisted := r.goal.removes && e.ProvisioningState != "" && !r.Begun.unregister && !r.ReadOnly // a stale list may omit its registration
	return r.Unchecked || unlisted || !e.Connection.Status.Acceptable()
}

// authorize returns an error unless TiDB Cloud confirms that the API key may change registrations. A
// key that may register an endpoint may also delete the registration (assumed), and TiDB Cloud can
// validate the former without doing it.
func (r *run) authorize(ctx context.Context) error {
	e := r.endpoint.Snapshot()
	refusal, err := r.validate(ctx, cmp.Or(e.PrivateIPAddress, e.Connection.PrivateIPAddress, r.spec.PrivateIPAddress, anyAddress(nil)))
	if r.ReadOnly = errors.Is(refusal, ErrPermission) && r.goal.removes && e.Connection.Status.Acceptable(); r.ReadOnly {
		return nil
	}
	if errors.Is(refusal, ErrPermission) || r.Unchecked && exhausted(refusal) {
		err = refusal // any other rejection comes after the role check
	}
	r.Unchecked = r.Unchecked && err != nil
	if r.goal.removes {
		return wrap(opDisconnect, e.ID.String(), err)
	}
	return err
}

// startsReplacement reports whether the next change is the first deletion of a replacement.
func (r *run) startsReplacement() bool {
	return r.goal.keeps && (!r.Replacing || !r.Begun.remove && !r.Begun.unregister) && (r.Action == ActionDeleteEndpoint || r.Action == ActionUnregister)
}

// decidedFor is how long a decision to delete or repair remains valid without another read.
const decidedFor = 10 * time.Second

// delayedFor is how long a rate limit or a sign-in may delay a change without another read. It is well
// below the time that must pass before a name is reused.
const delayedFor = time.Minute

// promptly returns a context for a change in Azure, which is sent once and only while its read is recent.
func promptly(ctx context.Context) context.Context {
	return pipeline.SendBy(pipeline.Once(ctx), time.Now().Add(delayedFor))
}

// late reports whether the change was decided too long ago, for example before a rate limit or in
// another process. Somebody may have repaired or re-created the endpoint since.
func (r *run) late() bool {
	e, age := r.endpoint.Snapshot(), time.Since(r.decided)
	switch {
	case r.startsReplacement():
		return true // even the last read of the confirmation may have been delayed between the two clouds
	case r.Action == ActionAccept:
		return age > delayedFor // registrations routinely wait for the rate limit
	case r.Action == ActionCreateEndpoint && e.ProvisioningState == "":
		return false // beginCreate reads the endpoint itself
	case r.Action == ActionUnregister && e.onlyRegistered() && r.situation().orphaned():
		return false // nothing can revive the registration of an endpoint that this run has deleted
	}
	return age > decidedFor
}

// outdatedRead reports whether the change would delete or repair a private endpoint that was read too
// long ago, because later requests were throttled or slow. Somebody may have reused its name since.
func (r *run) outdatedRead() bool {
	repairs := r.Action == ActionCreateEndpoint && r.endpoint.Snapshot().ProvisioningState != ""
	return (repairs || r.Action == ActionDeleteEndpoint) && !r.hidden && time.Since(r.azureRead) > decidedFor
}

// sameInAzure reports whether two reads show the same private endpoint. The second need not show its
// IP address.
func sameInAzure(before, after EndpointSnapshot) bool {
	after.PrivateIPAddress = cmp.Or(after.PrivateIPAddress, before.PrivateIPAddress)
	return before == after
}

// rechecks reports whether the next step reads the endpoint before it makes its change.
func (r *run) rechecks() bool {
	return r.Started && r.Action.Changes() && (r.Unsure || r.blind() || r.late())
}

// recheck reads whether the change was already made, or is still right.
func (r *run) recheck(ctx context.Context) error {
	if r.startsReplacement() {
		// A cluster that was paused in the meantime could not accept the new endpoint.
		if _, err := cached(r.source.reads(), clusterKey(r.service.group), func() (any, error) { return nil, r.service.refreshCluster(ctx) }); err != nil {
			return wrap("read cluster", r.service.group.Cluster, err)
		}
	}
	late, before := r.late(), r.endpoint.Snapshot()
	if err := r.refreshAzure(ctx); err != nil {
		return err
	}
	// TiDB Cloud allows few requests. An acceptance, a requested deletion or a change that keeps the
	// connection up stays right as long as Azure shows the same endpoint.
	unchanged := r.endpoint.Snapshot() == before && !r.blind()
	if r.spec.PrivateIPAddress != "" && before.PrivateIPAddress == "" && !uniqueInterface(before.NetworkInterfaceID) {
		unchanged = false // only the registration can tell the endpoint from a successor
	}
	stillRight := unchanged && (r.Action == ActionAccept || r.Action == ActionDeleteEndpoint && r.goal.removes || r.Action.info().whileReady)
	lost := r.Unsure && (r.Action == ActionAccept || r.Action == ActionUnregister)
	if r.ServiceGone || !lost && (stillRight || !late && !r.blind()) {
		return nil
	}
	return r.recheckConnection(ctx, late && !stillRight)
}

// recheckConnection reads the registration. For a removal, a deleted cluster has none.
func (r *run) recheckConnection(ctx context.Context, late bool) error {
	err := r.source.recheckConnection(ctx, r.endpoint, late)
	if !r.goal.keeps && errors.Is(err, ErrNotFound) {
		r.endpoint.setConnection()
		return nil
	}
	return err
}

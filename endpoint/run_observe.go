package endpoint

import (
	"cmp"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// observe updates the history from the last read.
func (r *run) observe() {
	now := r.situation()
	e := now.endpoint
	switch {
	case now.verdict(r.spec).ready:
		r.pair(pair(e))
	case r.endpoint.succeedsRegistered(), r.goal.keeps && e.onlyRegistered() && e.Connection.Status == StatusFailed:
		r.pair(pairing{Registration: e.Connection.ID, Gone: true})
	case r.Paired.Registration != e.Connection.ID && (!r.resumable || r.source == source(r.client)): // a saved fleet has its own history
		r.Paired = cmp.Or(r.client.seen.pairing(e.Connection.ID), r.Paired)
	}
	mayBeNewer := e.ConnectionStatus == privatelink.ConnectionStatusPending && e.Connection.Status == StatusActive
	if e.NetworkInterfaceID != "" && e.Connection.Status.registered() && !mayBeNewer && r.Paired.Registration != e.Connection.ID {
		r.pair(pair(e)) // a replacement must not delete a successor that appears later
	}
	if r.goal.registrationOnly && !r.goal.removes && (e.alive() || e.Connection.Status.registered()) {
		r.Unproven = true // a later read that misses the endpoint must not end the confirmation
	}
	if r.outcome.looked {
		r.observeDeletions(now)
	}
}

// observeDeletions updates what the run knows about its deletions, and ends a replacement that they no longer belong to.
func (r *run) observeDeletions(now situation) {
	e, replacing := now.endpoint, r.goal.keeps && r.Replacing
	if replacing && r.foundSuccessor(e) {
		r.changes, r.Deleted = changes{Replaced: r.Replaced}, tried{} // deleting it would be another replacement
		return
	}
	if !now.retired() {
		// A deletion with an unknown outcome was not carried out if its target is still there when reads
		// can no longer be stale. A newer endpoint with the same name is not that target.
		newer := r.Paired.outdated(e) || r.Checked != "" && r.Checked != interfaceKey(e)
		if !r.Begun.remove && e.ProvisioningState != "" && e.ProvisioningState != privatelink.ProvisioningStateDeleting && !newer {
			r.Deleted.remove = false
		}
		if !r.Begun.unregister && e.Connection.Status.registered() && (r.Orphaned == "" || r.Orphaned == e.Connection.ID) {
			r.Deleted.unregister = false
		}
	}
	if replacing && r.Deleted == (tried{}) && !r.Begun.remove && !r.Begun.unregister {
		r.Replacing, r.Replaced = false, r.Replaced-1 // nothing was deleted, so the current spec decides again
	}
}

// foundSuccessor reports whether a read shows a registration or a dead private endpoint other than the one
// that the run may have deleted.
func (r *run) foundSuccessor(e EndpointSnapshot) bool {
	deleted := r.Deleted != tried{} && r.Checked != ""
	switch {
	case e.ProvisioningState == "":
		return false
	case deleted && dead(e.ConnectionStatus) && e.NetworkInterfaceID != "" && interfaceKey(e) != r.Checked:
		return true
	}
	current := e.Connection.Status.registered() && r.deletedAt(EndpointSnapshot{Connection: e.Connection}).IsZero()
	return current && (r.Begun.unregister && !r.Begun.remove || deleted && e.Connection.ID != r.Orphaned)
}

// pair records a pairing for this run and for later calls of its client.
func (r *run) pair(p pairing) {
	if p.Registration == "" {
		return
	}
	r.Paired = p
	r.client.seen.remember(p)
}

package endpoint

import (
	"cmp"
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// withLeftovers adds to the error that ends a removal or a replacement what remains in each cloud.
func (r *run) withLeftovers(err error) error {
	var typed *Error
	if r.endpoint == nil || !errors.As(err, &typed) {
		return err
	}
	deleting := r.attempts(ActionDeleteEndpoint) || r.attempts(ActionUnregister)
	if !r.goal.removes && (!r.goal.keeps || !r.replacing() && !deleting) {
		return err
	}
	e := r.endpoint.Snapshot()
	if !r.Started {
		e = r.last // the first read is incomplete
	}
	left, halfway := r.leftovers(e)
	if !halfway && (errors.Is(err, ErrMismatch) || !deleting && !r.Begun.remove) {
		return err
	}
	told := *typed
	told.Found += "; " + left
	if !halfway || errors.Is(err, ErrMismatch) {
		return &told
	}
	first := failure.AdviceOf(told.Remedy, told.Advice)
	if told.RemedyIn(nil) == "" {
		first = "wait a minute" // the remedy was only to call again
	}
	if r.goal.keeps {
		return advise(&told, first+"; then connect the endpoint again, or remove what remains[ with {Client.Disconnect}] if you no longer need it")
	}
	return advise(&told, first+"; then delete the endpoint again[ with {Client.Disconnect}]")
}

// attempts reports whether the run is about to make a change, or is pausing before it retries the change.
func (r *run) attempts(action Action) bool {
	return r.Action == action || r.Refused.Conclusion == string(action)
}

// replacing reports whether a run that connects may have deleted something and has not replaced it yet.
// A run that follows a failure or a changed spec knows that only from its history.
func (r *run) replacing() bool {
	return r.Replacing || r.Deleted != tried{} && !r.Begun.create && !r.Begun.accept
}

// withNote adds a clause to what an error reports.
func withNote(err error, note string) error {
	var typed *Error
	if !errors.As(err, &typed) {
		return err
	}
	extended := *typed
	extended.Found += "; " + note
	return &extended
}

// deletionFailed reports whether an accepted deletion is known to have had no effect. A read that
// still shows the endpoint may be stale.
func (r *run) deletionFailed(e EndpointSnapshot) bool {
	confirmed := r.Doubt.confirmed(r.client.confirmAfter(), time.Now())
	return confirmed && r.Action == ActionNone || r.failure != nil || r.Failure != nil || e.ProvisioningState == privatelink.ProvisioningStateFailed
}

// leftovers describes what remains of the endpoint, and reports whether one side is or may be gone
// while the other remains.
func (r *run) leftovers(e EndpointSnapshot) (left string, halfway bool) {
	connection := e.Connection
	deleted := r.Deleted.remove || r.Begun.remove
	gone := e.ProvisioningState == "" && (deleted || r.Shown || r.attempts(ActionUnregister) || !r.Started && connection.ID != "")
	registration := "TiDB Cloud still has its registration " + connection.ID
	switch {
	case connection.Status == StatusDeleting:
		registration = "TiDB Cloud is still deleting its registration " + connection.ID
	case connection.Status.Acceptable():
		registration = ""
	}
	// Without a service, a failed read leaves an empty snapshot.
	absent := !r.ServiceGone && (!r.Started || r.Doubt.confirmed(r.client.confirmAfter(), time.Now()))
	proven := r.Begun.remove && !r.Unproven || !r.Begun.remove && absent
	successor := r.Paired.outdated(e)
	if r.Begun.remove {
		successor = r.Checked != "" && r.Checked != interfaceKey(EndpointSnapshot{}) && r.Checked != interfaceKey(e) && e.NetworkInterfaceID != ""
	}
	switch {
	case gone && !proven:
		return "the last read did not show the private endpoint, but it may remain in Azure, and " + cmp.Or(registration, "no registration was listed"), registration != "" || deleted
	case gone && registration == "":
		return "the private endpoint has been deleted in Azure, and no registration was listed", false
	case gone, deleted && e.ProvisioningState == privatelink.ProvisioningStateDeleting && registration != "":
		left = "the private endpoint has been deleted in Azure, but " + registration
		if !gone {
			left = "Azure has started to delete the private endpoint, but " + registration
		}
		if connection.Host != "" && connection.Status != StatusDeleting {
			left += ", so " + connection.Host + " points to " + connection.PrivateIPAddress + ", which Azure may assign to another machine"
		}
		return left, true
	case r.Deleted.remove && successor:
		return "the private endpoint has been deleted and then re-created in Azure, and " + cmp.Or(registration, "no registration was listed"), true
	case r.Deleted.remove && !r.Begun.remove && registration != "":
		return "it is unknown whether the private endpoint has been deleted in Azure, and " + registration, true
	case deleted && (!r.Begun.remove || e.ProvisioningState == privatelink.ProvisioningStateDeleting):
		return "no registration was listed, but the private endpoint may remain in Azure", true
	case r.Deleted.unregister && !r.Begun.unregister && registration == "" && e.ProvisioningState != "":
		return "its registration with TiDB Cloud may have been deleted, but the private endpoint remains in Azure", true
	case r.Deleted.unregister && !connection.Status.registered() && e.ProvisioningState == "":
		return "its registration with TiDB Cloud has already been deleted, and the last read did not show the private endpoint", false
	case r.Deleted.unregister && connection.Status == StatusDeleting:
		return registration + ", and the private endpoint remains in Azure", true
	case r.Deleted.unregister && !connection.Status.registered():
		return "its registration with TiDB Cloud has already been deleted, but the private endpoint remains in Azure", true
	case r.Deleted.unregister && !r.Begun.unregister:
		return "the private endpoint remains in Azure, and it is unknown whether TiDB Cloud has deleted registration " + connection.ID, true
	case r.Begun.remove && r.Deleted.remove && !r.deletionFailed(e):
		return "Azure has accepted the deletion, so the private endpoint may be gone, and " + cmp.Or(registration, "no registration was listed"), true
	case r.Deleted == tried{} && !r.deletedAt(e).IsZero():
		return "an earlier call may have deleted the private endpoint or its registration, and " + cmp.Or(registration, "no registration was listed"), true
	case judge(r.spec, r.service.Snapshot(), e, r.Paired).ready:
		return "nothing was deleted, and the connection still works", false
	}
	return "nothing was deleted", false
}

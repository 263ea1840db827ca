package runner

import (
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
)

// tagsForExisting returns the tags that an existing private endpoint should have. Somebody may have
// handed it over to another named fleet, and writing the ownership tags would take it back.
func (r *Run) tagsForExisting() map[string]string {
	if _, tags := r.endpoint.Tagged(); r.client.fleet == nil || r.client.fleet.Adopts(tags) {
		return r.spec.Tags
	}
	return ownertag.Without(r.spec.Tags)
}

// tagsForNew returns the tags of a new private endpoint. If the run has deleted its predecessor, it has the
// same owner, or none.
func (r *Run) tagsForNew() map[string]string {
	// A controller cannot tell that the result of a call was lost, so any call may have deleted a broken endpoint.
	mayHaveDeleted := r.state.Deleted.Remove || r.caller == model.CallerController && r.state.Former != nil
	if owner := r.state.Owner; r.replaced || mayHaveDeleted && owner != (ownertag.Owner{}) {
		return owner.AddTo(r.tagsForExisting())
	}
	return r.spec.Tags
}

// rememberOwner saves the owner while a replacement may follow, in case the step that deletes the endpoint is lost.
func (r *Run) rememberOwner() {
	switch _, tags := r.endpoint.Tagged(); {
	case r.state.Action == model.ActionNone:
		r.state.NoteOwner(ownertag.Owner{})
	case tags != nil && r.mayReplace() && !r.state.Deleted.Remove:
		r.state.NoteOwner(ownertag.OwnerOf(tags))
	}
}

// sparesOwned reports whether the run must keep an endpoint with these tags if a fleet file owns it. A blocking call
// selects its endpoint explicitly, and [Run.checkFleetPolicy] guards the deletions of a fleet file.
func (r *Run) sparesOwned(tags map[string]string) bool {
	return r.resumable && r.client.fleet == nil && !ownertag.Owns(r.fleetName, tags)
}

// checkFleetPolicy returns an error if the run removes an endpoint for a named fleet, and must not continue.
func (r *Run) checkFleetPolicy() error {
	if r.client.fleet == nil || !r.goal.Removes() {
		return nil
	}
	select {
	case <-r.client.fleet.Stop:
		if !r.state.Changed() {
			return &failure.Error{Op: errs.OpDisconnect, Resource: r.Resource(), Found: "the fleet was stopped", Err: failure.CodeCanceled}
		}
	default:
	}
	return r.requireOwnerTag()
}

// requireOwnerTag returns an error if the client's fleet no longer owns the endpoint.
func (r *Run) requireOwnerTag() error {
	e, tags := r.endpoint.Tagged()
	if e.ProvisioningState == "" || ownertag.Owns(r.client.fleet.Fleet, tags) {
		return nil
	}
	return &failure.Error{
		Op: errs.OpDisconnect, Origin: failure.OriginAzure, Resource: e.ID.String(), Err: failure.ErrMismatch,
		Found:  "its " + ownertag.Fleet + " tag changed after the plan was made, so the private endpoint was not deleted",
		Remedy: "the endpoint may belong to somebody else and be in use, so restore the tag only if the fleet should own it",
	}
}

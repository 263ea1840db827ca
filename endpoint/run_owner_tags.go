package endpoint

import (
	"context"
	"maps"

	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
)

// tagsForExisting returns the tags that an existing private endpoint should have. Somebody may have
// handed it over to another named fleet, and writing the ownership tags would take it back.
func (r *run) tagsForExisting() map[string]string {
	if !r.sparesOwnerTags {
		return r.spec.Tags
	}
	tags := maps.Clone(r.spec.Tags)
	maps.DeleteFunc(tags, func(name, _ string) bool { return ownertag.Reserved(name) })
	return tags
}

// keepOwnerTags notes the ownership tags of an endpoint that the run may have deleted, so that its
// successor has the same owner, or none. It also reports them to the CLI, in case the replacement fails.
func (r *run) keepOwnerTags(ctx context.Context) {
	e := r.endpoint
	e.mu.Lock()
	defer e.mu.Unlock()
	if _, ok := ownertag.FromContext(ctx); !ok || !r.goal.keeps || e.snapshot.ProvisioningState == "" {
		return
	}
	ownertag.NoteReplaced(ctx, e.id.String(), e.tags)
	r.successorTags = map[string]string{}
	maps.Copy(r.successorTags, r.tagsForExisting())
	for name, value := range e.tags {
		if ownertag.Reserved(name) && ownertag.Value(r.successorTags, name) == "" {
			r.successorTags[name] = value
		}
	}
}

// requireOwnerTag returns an error if a named fleet is about to remove an endpoint that it no longer owns.
func (r *run) requireOwnerTag(ctx context.Context) error {
	fleet, _ := ownertag.FromContext(ctx)
	e := r.endpoint
	e.mu.Lock()
	defer e.mu.Unlock()
	if fleet == "" || !r.goal.removes || e.snapshot.ProvisioningState == "" || ownertag.Owns(fleet, e.tags) {
		return nil
	}
	return &Error{
		Op: opDisconnect, Origin: OriginAzure, Resource: e.id.String(), Err: ErrMismatch,
		Found:  "its " + ownertag.Fleet + " tag changed after the plan was made, so the private endpoint was not deleted",
		Remedy: "if the fleet should own the endpoint, restore the tag",
	}
}

package decide

import (
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
)

// needsHandover reports whether the next change must give the endpoint the spec's owner. A broken endpoint that
// cannot be retagged changes its owner only by being replaced.
func (s Situation) needsHandover(spec model.Spec) bool {
	onlyReplaceable := s.stage() == stageUnusable && s.Endpoint.RejectsTags()
	return s.Endpoint.HandoverDue(spec) && !onlyReplaceable
}

// releasesFromWrongOwner reports whether a release names another owner than the endpoint's. A spec without an owner
// describes any owner's endpoint, so such a release would otherwise succeed.
func (s Situation) releasesFromWrongOwner(spec model.Spec) bool {
	return spec.AdoptFrom != "" && s.inAzure() && !spec.BeforeHandover(s.Endpoint).ActsFor(s.Endpoint.Owner)
}

// decideHandover returns the next action that changes the endpoint's owner.
func decideHandover(spec model.Spec, now Situation) (model.Action, error) {
	e := now.Endpoint
	cause, remedy := e.TagObstacle()
	switch {
	case cause == "" && !now.Begun.Has(model.ActionUpdateTags):
		return model.ActionUpdateTags, nil
	case cause == "":
		cause, remedy = "its tags were just updated", "check whether another tool or an Azure Policy assignment overrides the ownership tags"
	case now.stage() == stageUnfinished && spec.Owner != "":
		return model.ActionCreateEndpoint, nil // the repair writes the tags
	case !e.ProvisioningFailed():
		return model.ActionWaitForEndpoint, nil
	}
	return model.ActionNone, &failure.Error{
		Op: "change owner of", Origin: failure.OriginAzure, Resource: e.ID.String(), Err: failure.ErrMismatch,
		Found: "the owner of the private endpoint is still " + e.OwnerText() + ", and " + cause, Remedy: remedy,
	}
}

// endsHandover reports whether the run has changed the endpoint's owner, and is about to return or to accept the
// endpoint. An acceptance makes the run forget that change, and can take less time than reads lag.
func (p proposal) endsHandover() bool {
	ends := p.action == model.ActionNone || p.action == model.ActionAccept
	return ends && p.goal.Keeps() && p.HandsOver && p.Begun.Has(model.ActionUpdateTags)
}

// NoteHandover records that the endpoint has had the owner that the spec asks for.
func (h *History) NoteHandover(spec model.Spec) { h.HandedOver = spec.Handover() }

// ExpectHandover forgets a finished handover, unless the spec still asks for it.
func (h *History) ExpectHandover(spec model.Spec) {
	if h.HandedOver != spec.Handover() {
		h.HandedOver = ""
	}
}

// ForgetOwner drops the owner that an earlier release saved for a replacement.
func (h *History) ForgetOwner() { h.FormerOwner = ownertag.Tags{} }

// Wanted returns what is left to do of a spec that connects. A finished handover is not repeated, because it would
// undo a later one, or take a stranger's successor. A run for which an earlier release has saved an owner acts for that
// owner, because a lost step may have begun a replacement.
func (s State) Wanted(spec model.Spec) model.Spec {
	if s.HandedOver != "" {
		spec.Adopt, spec.AdoptFrom = false, ""
	}
	if s.FormerOwner.Fleet != "" {
		spec.Tags = s.FormerOwner.AddTo(spec.Tags)
	}
	return spec
}

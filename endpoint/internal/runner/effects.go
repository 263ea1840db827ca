package runner

import (
	"net/http"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/effects"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// noteEffect records an attempt at a change, and whether a cloud has accepted it.
func (r *Run) noteEffect(action model.Action, accepted bool) {
	r.effects.Note(r.endpoint.ID, func(o *effects.Endpoint) {
		o.ChangeTried = true
		switch action {
		case model.ActionAccept:
			o.Registered = accepted
		case model.ActionUnregister, model.ActionDeleteEndpoint:
			o.SawDeletion = true
		}
	})
}

// noteDeletion records the outcome of a DELETE request. A retry that finds nothing does not undo the
// record of an earlier request.
func (r *Run) noteDeletion(action model.Action, outcome effects.Deletion) {
	if outcome == effects.NotDeleted {
		return
	}
	r.effects.Note(r.endpoint.ID, func(o *effects.Endpoint) {
		if action == model.ActionDeleteEndpoint {
			o.PrivateEndpoint = max(o.PrivateEndpoint, outcome)
		} else {
			o.Registration = max(o.Registration, outcome)
		}
		o.Created = false
		o.Registered = false
	})
}

// noteDeletionInProgress records that the last read shows a deletion, whoever started it.
func (r *Run) noteDeletionInProgress(e model.EndpointSnapshot) {
	if e.ProvisioningState == privatelink.ProvisioningStateDeleting || e.Connection.Status == model.StatusDeleting {
		r.effects.Note(e.ID, func(o *effects.Endpoint) { o.SawDeletion = true })
	}
}

// azureOutcome classifies the result of a DELETE request to Azure. missing means that it found nothing.
func azureOutcome(missing bool, err error) effects.Deletion {
	switch {
	case missing, errs.Rejected(err):
		return effects.NotDeleted
	case err != nil:
		return effects.MaybeDeleted
	}
	return effects.Deleted
}

// acceptsDeletion reports whether resp is the success of a DELETE request. A nil error from package
// tidbcloud does not show that, because it also follows a retry that finds nothing.
func acceptsDeletion(resp *http.Response) bool {
	if resp == nil || resp.Request == nil {
		return false
	}
	return resp.Request.Method == http.MethodDelete && resp.StatusCode < http.StatusMultipleChoices
}

// noteLostSettings records the settings of the private endpoint that a later call would not know.
func (r *Run) noteLostSettings(former *model.Inherited) {
	r.effects.Note(r.endpoint.ID, func(e *effects.Endpoint) {
		if former != nil && e.Inherited.IsZero() { // a second replacement deletes only what the run has created
			e.Inherited = effects.Settings{Interface: former.Interface, Message: former.Message, Tags: former.Tags}
		}
	})
}

package decide

import (
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// skipWait returns what Unregister with NoWait does instead of an action. Only a deletion is a success, because
// "nothing to delete" would need a confirmation.
func (s Situation) skipWait(action model.Action) (model.Action, error) {
	switch {
	case action == model.ActionWaitForUnregistration:
		return model.ActionNone, nil
	case action != model.ActionNone:
		return action, nil
	case !s.listed():
		return model.ActionNone, s.statusError(errs.OpDisconnect, failure.CodeNotFound,
			"check the resource ID, the cluster and the node group. If the endpoint has just been accepted, the list may be stale, so try again in a few minutes")
	}
	return model.ActionNone, s.requireRecorded(errs.OpDisconnect)
}

// endsWithoutWait reports whether Unregister with NoWait has its result.
func (p proposal) endsWithoutWait() bool {
	return p.goal.noWait && (p.fails || p.Endpoint.Connection.Status == model.StatusDeleting)
}

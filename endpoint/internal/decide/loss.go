package decide

import (
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// Loss describes the settings that a replacement could not keep, and how to keep them.
type Loss struct {
	Found  string
	Remedy failure.Advice
}

// requireNoLoss returns an error for a deletion that belongs to a replacement which would lose a setting.
func (s Situation) requireNoLoss(action model.Action) error {
	keepsEndpoint := action == model.ActionUnregister && (s.Replacing || s.Defect() == model.DefectOutdated)
	if s.Loss == (Loss{}) || !action.Deletes() || keepsEndpoint {
		return nil
	}
	return failure.Advise(&failure.Error{
		Op: errs.OpConnect, Origin: failure.OriginAzure, Resource: s.Endpoint.ID.String(), Err: failure.ErrUnusable,
		Found: "the endpoint is broken, but was not replaced, because " + s.Loss.Found,
	}, s.Loss.Remedy)
}

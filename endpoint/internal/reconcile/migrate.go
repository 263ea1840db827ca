package reconcile

import (
	"encoding/json"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

// migrate converts the result of a release that kept most of its state in the exported fields.
func (r Result) migrate(confirmAfter time.Duration) reconcileState {
	var old struct {
		decide.History
		Repeated         int
		Unchecked, Named bool
	}
	if json.Unmarshal([]byte(r.State), &old) != nil {
		old.History, old.Repeated, old.Unchecked, old.Named = decide.History{}, 0, false, false
	}
	changes, recreated := decide.MigrateChanges(r.Begun, old.Repeated)
	if recreated && r.State == "" {
		old.Pair(model.Pairing{Registration: r.Endpoint.Connection.ID, Gone: true})
	}
	var doubt, refused decide.Doubt
	switch {
	case r.Action != model.ActionConfirm:
	case r.Refused == "":
		doubt = decide.Doubt{Conclusion: decide.ConclusionOf(r.Message), Since: r.Since, Looks: r.Looks}
	default:
		refused = decide.Doubt{Conclusion: string(r.Refused), Since: r.Since, Looks: r.Looks}
		if r.Looks > 0 && (!r.Looked.IsZero() || time.Since(r.Since) < decide.ConfirmReads*decide.MaxRetryAfter) {
			// The rejected change had been confirmed, and stays so until a read shows something else.
			doubt = decide.Doubt{Conclusion: r.Refused.String(), Since: r.Since.Add(-confirmAfter), Looks: decide.ConfirmReads}
		}
	}
	m := decide.Memory{
		Started: !r.Since.IsZero(), RoleUnchecked: old.Unchecked, Action: r.Action, Awaited: r.Action, Since: r.Since,
		Held:    r.Action == model.ActionWaitForService && r.Service.Ready(), // there is no other reason to wait for it then
		Changes: changes, Doubt: doubt, Refused: refused,
	}
	r.State = ""
	return reconcileState{Result: r, Memory: m, History: old.History, Named: old.Named}
}

package decide

import "github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"

// Marks is what an audit has found safe to delete.
type Marks struct {
	Azure, TiDBCloud bool
	// Alias means that the private endpoint connects by an alias.
	Alias bool
}

// next returns the next action of a removal that is limited to the marked sides.
func (m Marks) next(spec model.Spec, now Situation) (model.Action, error) {
	if !m.TiDBCloud || now.Endpoint.Connection.Status.Acceptable() {
		now.Endpoint.Connection = model.Connection{} // a DISCOVERED entry disappears with its endpoint
	}
	if !m.Azure || !now.inAzure() {
		return decideUnregister(spec, now)
	}
	action, err := Removal(spec, now)
	if action == model.ActionUnregister && m.Alias {
		action = model.ActionDeleteEndpoint // after an interruption, only the registration could prove whose endpoint it is
	}
	return action, err
}

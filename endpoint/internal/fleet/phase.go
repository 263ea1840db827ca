package fleet

import (
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// phase is how far a removal may have gone, whether it is under way or canceled.
type phase int

const (
	intact  phase = iota // nothing was deleted
	exposed              // the removal was saved, so a step whose result is lost may have begun it
	touched              // something may have been deleted; no single read undoes this, because it may be stale
	halfway              // the private endpoint is gone, and only the registration is left
)

// reach advances the phase if the condition holds.
func (p *phase) reach(next phase, condition bool) {
	if condition {
		*p = max(*p, next)
	}
}

// leaving reports whether the deletion of a member has begun and is under way. A step whose result
// was lost may have begun it, so what the clouds show counts too.
func (m *member) leaving() bool {
	switch {
	case m.Resting:
		return false
	case m.Removing:
		return m.Cleanup || m.mayHaveDeleted()
	}
	return m.State().MidReplacement() || m.canceledTooLate() || m.needsCleanup()
}

// needsCleanup reports whether a member that connects has a registration to delete at a former node group.
func (m *member) needsCleanup() bool {
	if len(m.owned.Elsewhere(m.Spec())) == 0 {
		return false
	}
	return len(m.owned) > 1 || m.owned[0].Cleanup || m.snapshot().ProvisioningState == ""
}

// mayHaveDeleted reports whether a removal may have deleted something.
func (m *member) mayHaveDeleted() bool {
	e := m.snapshot()
	shown := e.ProvisioningState == privatelink.ProvisioningStateDeleting || e.Connection.Status == model.StatusDeleting || e.OnlyRegistered()
	recorded := m.phase >= touched || m.State().Changed()
	return recorded || m.Started() && shown
}

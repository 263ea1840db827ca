package endpoint

import (
	"maps"
	"time"
)

// resume allows for whatever a step whose result is lost may have done to a member.
func (f *fleet) resume(m *member, now time.Time) {
	m.Unsure = !m.Resting && m.Started
	if t := m.TakenBack; t != nil && t.Saved {
		t.Begun = true
	}
	last := m.snapshot()
	defect := judge(Spec{}, ServiceSnapshot{}, last, m.Paired).defect
	removes := m.Removing && !m.Cleanup && !m.rejectedRemoval()
	// A member that has not started may have had another spec in the lost step.
	replaces := defect != defectNone && !m.Resting && !m.Removing && (!m.Started || m.Replaced < m.spec.MaxReplacements)
	if !removes && !replaces {
		return
	}
	m.Touched = removes
	if m.Ready && replaces {
		m.Ready, m.Lost = false, now
	}
	if removes || defect != defectMissing && defect != defectOutdated { // those two are repaired without a deletion in Azure
		m.Deleted.remove = true
	}
	if dead(last.ConnectionStatus) && last.Connection.Status.registered() {
		m.Deleted.unregister = true // such a registration is deleted first
	}
	m.retire(last.Connection.ID)
	maps.Copy(f.retired, m.retired)
	if m.Resting {
		f.restart(m, now) // the lost step may have retried the removal, so its error may be out of date
	}
}

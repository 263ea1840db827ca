package decide

import (
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// ObserveDeletions updates what the run knows about its deletions, and ends a replacement that they no longer belong to.
// Set retired if the client has just tried to delete the registration that the read shows.
func (s *State) ObserveDeletions(g Goal, now Situation, retired bool) {
	e := now.Endpoint
	replacing := g.Keeps() && s.Replacing
	if replacing && s.foundSuccessor(e, retired) {
		// Deleting it would be another replacement.
		s.Changes = Changes{Replaced: s.Replaced}
		s.Deleted = ActionSet{}
		return
	}
	if !now.Retired() {
		s.forgetIneffectiveDeletions(e)
	}
	deleting := s.Deleted != ActionSet{} || s.Begun.Remove || s.Begun.Unregister
	if replacing && !deleting {
		// Nothing was deleted, so the current spec decides again.
		s.Replacing = false
		s.Replaced--
	}
}

// forgetIneffectiveDeletions forgets each deletion with an unknown outcome whose target is still there.
// The read must be too late to be stale.
func (s *State) forgetIneffectiveDeletions(e model.EndpointSnapshot) {
	remains := e.ProvisioningState != "" && e.ProvisioningState != privatelink.ProvisioningStateDeleting
	sameInterface := s.Checked == "" || s.Checked == InterfaceKey(e)
	sameEndpoint := sameInterface && !s.Paired.Outdated(e)
	if !s.Begun.Remove && remains && sameEndpoint {
		s.Deleted.Remove = false
	}
	sameRegistration := s.Orphaned == "" || s.Orphaned == e.Connection.ID
	if !s.Begun.Unregister && e.Connection.Status.Registered() && sameRegistration {
		s.Deleted.Unregister = false
	}
}

// foundSuccessor reports whether a read shows a registration or a dead private endpoint other than the one
// that the run may have deleted.
func (s *State) foundSuccessor(e model.EndpointSnapshot, retired bool) bool {
	deleted := s.Deleted != ActionSet{} && s.Checked != ""
	otherInterface := e.NetworkInterfaceID != "" && InterfaceKey(e) != s.Checked
	switch {
	case e.ProvisioningState == "":
		return false
	case deleted && otherInterface && model.Dead(e.ConnectionStatus):
		return true
	case retired, !e.Connection.Status.Registered():
		return false
	case s.Begun.Unregister && !s.Begun.Remove:
		return true // registered again since the run deleted the registration
	}
	return deleted && e.Connection.ID != s.Orphaned
}

// ForgetDeletions forgets the deletions of a failed call if the clouds now have a successor of what
// was deleted. Otherwise the successor would look like a deletion without effect.
func (s *State) ForgetDeletions(before, now model.EndpointSnapshot) {
	if now.ProvisioningState != "" && now.NetworkInterfaceID != before.NetworkInterfaceID {
		s.Begun.Remove = false
	}
	if now.Connection.Status.Registered() && now.Connection.ID != before.Connection.ID {
		s.Begun.Unregister = false
	}
}

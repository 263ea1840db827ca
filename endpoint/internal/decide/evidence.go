package decide

import (
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// This file defines what a read proves, and what it leaves open.

// inAzure reports whether Azure shows a private endpoint.
func (s Situation) inAzure() bool { return s.Endpoint.ProvisioningState != "" }

// listed reports whether TiDB Cloud lists the endpoint, with any status.
func (s Situation) listed() bool { return s.Endpoint.Connection != model.Connection{} }

// approved reports whether Azure shows the connection as Approved.
func (s Situation) approved() bool {
	return s.Endpoint.ConnectionStatus == privatelink.ConnectionStatusApproved
}

// dead reports whether Azure shows a connection that can never be Approved again.
func (s Situation) dead() bool { return model.Dead(s.Endpoint.ConnectionStatus) }

// ready reports whether both clouds show a working endpoint.
func (s Situation) ready() bool { return s.Verdict(model.Spec{}).Ready }

// targetsService reports whether Azure shows a private endpoint that connects to the service.
func (s Situation) targetsService() bool { return s.Verdict(model.Spec{}).Targets }

// addressHidden reports whether the spec sets an IP address, and Azure shows none to compare it with.
func (s Situation) addressHidden() bool {
	return s.ComparesAddress && s.Endpoint.PrivateIPAddress == ""
}

// lacksAddressToAccept reports whether the endpoint has yet to be accepted, and Azure shows no IP address to accept it with.
func (s Situation) lacksAddressToAccept() bool {
	return s.Endpoint.Connection.Status.Acceptable() && s.Endpoint.PrivateIPAddress == ""
}

// showsRecorded reports whether TiDB Cloud lists the registration that the caller knows.
func (s Situation) showsRecorded() bool { return s.Endpoint.Connection.ID == s.Recorded }

// mayHideRegistration reports whether a list in which Unregister or Reject finds nothing to delete may be stale.
func (s Situation) mayHideRegistration() bool {
	if !s.MayBeRegistered || s.Begun.Unregister {
		return false
	}
	return !s.RecordedDeleted || s.DeletionInDoubt || s.Endpoint.Alive()
}

// clusterMissing reports whether the read has no list of registrations, because TiDB Cloud did not find
// the cluster, its node group or its service.
func (o Observation) clusterMissing() bool { return o.ServiceGone || o.NodeGroupMissing }

// LacksPrerequisite reports whether the run is about to reject a spec that refers to a missing resource,
// before anything has started. What an earlier read has shown is no typo, so it does not count.
func (g Goal) LacksPrerequisite(now Situation) bool {
	neverShown := now.NotFound != nil && !now.SubnetShown
	return g.Creates() && neverShown && now.untouched()
}

// recentlyChanged reports whether this run, or a call just before it, may have changed the endpoint.
func (s Situation) recentlyChanged() bool {
	return s.JustAccepted || s.Retired() || State{s.Memory, s.History}.Changed()
}

// incomplete reports whether the read lacks something that a cloud may not show yet, or is about to change.
func (g Goal) incomplete(now Situation) bool {
	e := now.Endpoint
	needsAddress := g.Keeps() || now.ComparesAddress
	switch {
	case now.NotFound != nil, !now.Service.Ready(), e.Connection.Status == model.StatusDeleting:
		return true
	case !now.inAzure():
		return now.Shown || e.Connection.Status != "" || !g.Creates()
	case needsAddress && e.PrivateIPAddress == "":
		return true
	}
	return now.oneCloudLags()
}

// oneCloudLags reports whether one cloud shows less progress on a live connection to the service than the other.
func (s Situation) oneCloudLags() bool {
	e := s.Endpoint
	if !e.Alive() || !model.Targets(e.ServiceID, e.ConnectionStatus, s.Service, true) {
		return false
	}
	switch e.Connection.Status {
	case "":
		return true
	case model.StatusDiscovered:
		return s.approved()
	case model.StatusActive:
		return !s.approved()
	}
	return false
}

// mayBeHidden reports whether Azure shows no private endpoint although there should be one.
func (s Situation) mayBeHidden() bool {
	if s.inAzure() {
		return false
	}
	vanished := s.Shown && !s.Begun.Remove && !s.Deleted.Remove
	return vanished || s.listed()
}

// showsOwnership reports whether Azure itself shows everything that the ownership check compares.
func (s Situation) showsOwnership() bool {
	if s.addressHidden() || s.Retired() {
		return false
	}
	return s.targetsService() && !model.AliasOf(s.Endpoint.ServiceID, s.Service)
}

// registrationSuperseded reports whether the run has created a successor of the registration's private endpoint.
func (s Situation) registrationSuperseded() bool {
	return s.Begun.Create && s.Paired.Gone && s.Defect() == model.DefectOutdated
}

// TrustsOperation reports whether the success of Azure's operation will prove the deletion that the run
// is about to send. The read must have shown the endpoint together with its own entry in TiDB Cloud.
func (g Goal) TrustsOperation(now Situation) bool {
	unregisteredAnother := now.Begun.Unregister && !now.unregistered()
	return now.Blocking && !g.incomplete(now) && !unregisteredAnother
}

// removalProven reports whether Azure has reported the success of the run's deletion, and the run has
// seen that there was no registration to delete.
func (s Situation) removalProven() bool {
	onlyDiscovered := s.Orphaned != "" && !s.JustAccepted // the entry has disappeared with the endpoint
	return s.Succeeded && !s.DeletionInDoubt && onlyDiscovered
}

// undiscovered reports whether a cloud has yet to notice the endpoint that the run has created. Either
// Azure does not show it, or TiDB Cloud has not acted on its acceptance.
func (s Situation) undiscovered() bool {
	if !s.Begun.Create || s.Replacing || s.NotFound != nil {
		return false
	}
	status := s.Endpoint.Connection.Status
	if !s.inAzure() {
		return status != model.StatusFailed
	}
	return s.Begun.Accept && !s.dead() && status.Acceptable()
}

// awaitsApproval reports whether only Azure has yet to act on an acceptance by this run or its client.
func (s Situation) awaitsApproval() bool {
	e := s.Endpoint
	accepted := s.Begun.Accept || s.ApprovalDue
	return accepted && e.Connection.Status == model.StatusActive && e.ConnectionStatus == privatelink.ConnectionStatusPending
}

// untouched reports whether neither cloud knows the endpoint, and the run has not started
// any change.
func (s Situation) untouched() bool {
	started := s.Begun != ActionSet{} || s.Replacing
	return !started && !s.inAzure() && !s.listed()
}

// Dangling reports whether TiDB Cloud shows a usable registration that has no private endpoint.
func (s Situation) Dangling() bool { return s.Defect() == model.DefectMissing }

// RegistrationOrphaned reports whether the run has deleted the private endpoint of the listed registration. Any
// other registration may belong to a successor that Azure does not show yet.
func (s Situation) RegistrationOrphaned() bool {
	return s.Begun.Remove && s.Endpoint.Connection.ID == s.Orphaned
}

// unregistered reports whether the run has deleted the registration of the private endpoint that it
// now reads. Earlier releases did not save which endpoint that was.
func (s Situation) unregistered() bool {
	return s.Begun.Unregister && (s.Checked == "" || s.Checked == InterfaceKey(s.Endpoint))
}

// unidentified reports whether only the recorded registration could show that the endpoint is still
// the caller's, and the last read did not show that registration.
func (s Situation) unidentified() bool {
	e := s.Endpoint
	if s.Recorded == "" || s.showsRecorded() || model.UniqueInterface(e.NetworkInterfaceID) {
		return false
	}
	// The run's own deletions explain why the registration is not shown.
	disconnected := s.unregistered() && !e.Connection.Status.Registered() && !e.Alive()
	return !disconnected && !s.RegistrationOrphaned()
}

// mayServeAnotherGroup reports whether the registration at this service may be a leftover, and the private
// endpoint may work for another node group. Only the target tells the two apart. One read of the service can
// be wrong about it, and a stale list can omit the registration at a service with the same alias name.
func (s Situation) mayServeAnotherGroup() bool {
	if s.ready() {
		return false
	}
	return s.approved() || model.AliasOf(s.Endpoint.ServiceID, s.Service)
}

// hasMessage reports whether an ACTIVE registration has a message. A working registration can have one
// (documented), so it is no evidence that the endpoint is gone. It matters only if the registration alone
// would have to prove ownership. See [Situation.showsOwnership].
func (s Situation) hasMessage() bool {
	return s.Endpoint.Connection.Status == model.StatusActive && s.Endpoint.Connection.Message != ""
}

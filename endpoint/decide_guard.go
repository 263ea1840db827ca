package endpoint

import (
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// decide returns the next action toward the goal. Runs and plans get every action from here, so
// every change passes the same two checks.
func (g goal) decide(spec Spec, now situation) (Action, error) {
	action, err := g.rules(spec, now)
	if err != nil || !action.Changes() {
		return action, err
	}
	if err := now.requireOwnership(g, spec, action); err != nil {
		return ActionNone, err
	}
	if err := now.requireProgress(action); err != nil {
		return ActionNone, err
	}
	return action, nil
}

// requireOwnership returns an error that matches ErrMismatch if the action would delete or repair a
// private endpoint that the spec does not describe, or delete the registration of such an endpoint.
func (s situation) requireOwnership(g goal, spec Spec, action Action) error {
	v := s.verdict(spec)
	reregistered := s.unidentified() && s.endpoint.Connection.Status.registered()
	if !v.exists && !reregistered || action == ActionAccept || g.registrationOnly {
		return nil
	}
	if err := v.mismatch(opConnect, s.endpoint.ID); err != nil && !g.removes {
		return err
	}
	e, group := s.endpoint, s.service.NodeGroup.String()
	// Without access to the network interface, only the registration shows a dynamic address. If TiDB
	// Cloud is done with it and the connection is still Pending, it may belong to a predecessor. So may
	// the registration of a dead connection, if TiDB Cloud reports a problem with it.
	leftover := e.ConnectionStatus == privatelink.ConnectionStatusPending && e.Connection.Status != StatusPending ||
		dead(e.ConnectionStatus) && (e.suspect() || e.Connection.Status == StatusFailed)
	repairs := action == ActionCreateEndpoint
	addressless := repairs && e.NetworkInterfaceID == "" // the creation failed before Azure assigned an address
	unverified := !addressless && spec.PrivateIPAddress != "" && e.PrivateIPAddress == "" &&
		(leftover || e.Connection.PrivateIPAddress != spec.PrivateIPAddress && (!s.unregistered() || e.alive()))
	hidden := s.ServiceGone && e.alive() // the API key may have lost access to a cluster that still exists
	if v.described() && !unverified && !reregistered && !hidden && s.elsewhere.ID == "" {
		return nil
	}
	found, _ := describe(v.differences())
	switch {
	case s.elsewhere.ID != "" && v.targets:
		found = "the alias " + e.ServiceID + " may refer to the endpoint service of " + s.elsewhere.NodeGroup.String() + ", where the endpoint is also registered"
	case s.elsewhere.ID != "":
		found = "cluster " + s.service.NodeGroup.Cluster + " or its node group was not found, and the endpoint is registered with " + s.elsewhere.NodeGroup.String()
	case reregistered && found == "":
		found = "the endpoint was registered again after it was last reconciled, so it may belong to somebody else"
	case unverified && found == "":
		found = "the IP address of the private endpoint cannot be read, so it cannot be compared with " + spec.PrivateIPAddress
	case len(v.ofSpec) > 0, s.service.identified() && (!s.ServiceGone || !v.targets):
	case s.ServiceGone && dead(e.ConnectionStatus):
		return nil // there is no service to compare with, and nobody can use the connection
	default:
		found = "the private endpoint is " + string(e.ConnectionStatus) + " and connects to " + e.ServiceID + ", which cannot be confirmed as the endpoint service of " + group
	}
	if repairs {
		return &Error{
			Op: opConnect, Origin: OriginAzure, Resource: e.ID.String(), Found: found + "; the private endpoint was not repaired", Err: ErrMismatch,
			Remedy: "check the cluster, the endpoint name and the IP address, and make sure that the credential has permission to read network interfaces",
		}
	}
	remedy := Advice("check the cluster, the subnet and the endpoint name; if nobody needs the private endpoint, delete it in Azure[ with {privatelink.Client.BeginDeletePrivateEndpoint}]")
	if found += "; the private endpoint was not deleted"; !e.Connection.Status.Acceptable() {
		found += ", and " + group + " still has registration " + e.Connection.ID
		remedy += ", and its registration in TiDB Cloud[ with {Endpoint.Unregister}]"
	}
	return advise(&Error{Op: opDisconnect, Origin: OriginAzure, Resource: e.ID.String(), Found: found, Err: ErrMismatch}, remedy)
}

// requireCleanedUp returns an error if a cleanup has left a registration that does not work, because
// it cannot tell whether a newer private endpoint needs it.
func (s situation) requireCleanedUp(spec Spec) error {
	c := s.endpoint.Connection
	if v := s.verdict(spec); !c.Status.registered() || v.targets && (c.Status == StatusPending || v.ready) {
		return nil
	}
	reason := "another private endpoint now has this ID"
	if s.recorded != "" && s.recorded != c.ID {
		reason = "it may belong to another private endpoint with this ID"
	}
	return advise(&Error{
		Op: opDisconnect, Origin: OriginTiDBCloud, Resource: s.endpoint.ID.String(), Err: ErrMismatch,
		Found: s.service.NodeGroup.String() + " still has registration " + c.ID + ", because " + reason,
	}, "if that endpoint does not need the registration, delete the registration in TiDB Cloud[ with {Endpoint.Unregister}]")
}

// maxRepeats is how often a run repeats an Azure operation that failed for an unknown reason.
const maxRepeats = 3

// requireProgress returns an error if the run has already made this change and it had no effect.
// Only an operation that Azure shows as failed is repeated, since most such failures are transient.
func (s situation) requireProgress(action Action) error {
	if !s.repeats(action) {
		return nil
	}
	e := s.endpoint
	const checkLog = "check the resource group's activity log in the Azure portal, then try again"
	fault := &Error{Op: opConnect, Origin: OriginAzure, Resource: e.ID.String(), Remedy: checkLog, Err: CodeChangeNotApplied}
	switch action {
	case ActionAccept:
		fault.Op, fault.Origin, fault.Remedy = opAccept, OriginTiDBCloud, "find out who is deleting the registration, then try again"
		fault.Found = "TiDB Cloud shows the endpoint as " + e.Connection.Status.String() + " after it was accepted"
		return fault
	case ActionUnregister:
		fault.Op, fault.Origin, fault.Remedy = opDisconnect, OriginTiDBCloud, "find out who is registering the endpoint again, then retry the deletion"
		fault.Found = "TiDB Cloud shows the endpoint as " + e.Connection.Status.String() + " although its registration was deleted"
		return fault
	case ActionDeleteEndpoint:
		fault.Op, fault.Found = opDisconnect, "the private endpoint is in provisioning state "+string(e.ProvisioningState)+" after the request to delete it"
	default:
		fault.Found = "the private endpoint is in provisioning state " + string(e.ProvisioningState) + " after the request to create it"
	}
	if s.Failure != nil && s.Failure.cause != nil {
		return s.Failure.load() // this process knows that the failure is permanent
	}
	switch e.ProvisioningState {
	case "":
		fault.Found = "the private endpoint was not found after it was created"
	case privatelink.ProvisioningStateFailed, privatelink.ProvisioningStateCanceled:
		if s.Repeated < maxRepeats {
			return nil
		}
		fault.Err = ErrTemporary
	}
	if s.Failure != nil {
		fault.Found += ": " + s.Failure.Found
		if s.Failure.Remedy != "" {
			return advise(fault, failure.AdviceOf(s.Failure.Remedy, s.Failure.Advice))
		}
	}
	return fault
}

// repeats reports whether the run has already made this change to the current endpoint.
func (s situation) repeats(action Action) bool {
	recreates := action == ActionCreateEndpoint && s.Replacing && s.endpoint.ProvisioningState == ""
	return s.Begun.has(action) && !recreates
}

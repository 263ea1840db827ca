package endpoint

import (
	"cmp"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// after returns the situation that is expected after an action.
func (s situation) after(action Action, spec Spec) situation {
	s.begin(action)
	if predict := action.info().predict; predict != nil {
		predict(&s, spec)
	}
	return s
}

func (s *situation) serviceActivated(Spec) {
	s.service.Status, s.service.ResourceID = ServiceStatusActive, cmp.Or(s.service.ResourceID, notKnown)
}

func (s *situation) creationStarted(spec Spec) {
	e := s.endpoint
	if s.dangling() {
		s.Paired = pairing{Registration: e.Connection.ID, Gone: true}
	}
	s.tagsOutdated = false
	s.endpoint = EndpointSnapshot{
		ID: e.ID, Region: s.service.Region, ProvisioningState: privatelink.ProvisioningStateUpdating,
		SubnetID: spec.SubnetID, PrivateIPAddress: spec.PrivateIPAddress, ServiceID: s.service.ResourceID,
		ConnectionStatus: privatelink.ConnectionStatusPending, Connection: e.Connection,
	}
}

func (s *situation) operationFinished(Spec) {
	e := &s.endpoint
	if e.ProvisioningState == privatelink.ProvisioningStateDeleting {
		*e = EndpointSnapshot{ID: e.ID, Connection: e.Connection}
		if e.Connection.Status == StatusDiscovered {
			e.Connection = Connection{} // nothing is left to discover
		}
		return
	}
	e.ProvisioningState = privatelink.ProvisioningStateSucceeded
	if e.PrivateIPAddress == "" && e.Connection.Status.Acceptable() {
		e.PrivateIPAddress = notKnown
	}
}

func (s *situation) acceptanceStarted(Spec) { s.endpoint.Connection.Status = StatusPending }

func (s *situation) acceptanceFinished(Spec) {
	e := &s.endpoint
	e.Connection.Status, e.Connection.PrivateIPAddress = StatusActive, e.PrivateIPAddress
	e.ConnectionStatus = privatelink.ConnectionStatusApproved
}

func (s *situation) unregistrationStarted(Spec) {
	s.Paired, s.endpoint.Connection.Status = pairing{}, StatusDeleting
}

func (s *situation) unregistrationFinished(spec Spec) {
	e := &s.endpoint
	e.Connection = Connection{}
	if e.ProvisioningState != "" && e.PrivateIPAddress == "" {
		e.PrivateIPAddress = cmp.Or(spec.PrivateIPAddress, notKnown)
	}
	if e.ConnectionStatus == privatelink.ConnectionStatusApproved {
		e.ConnectionStatus = privatelink.ConnectionStatusDisconnected
	}
}

func (s *situation) deletionStarted(Spec) {
	s.endpoint.ProvisioningState = privatelink.ProvisioningStateDeleting
}

func (s *situation) tagUpdateStarted(Spec) {
	s.tagsOutdated, s.endpoint.ProvisioningState = false, privatelink.ProvisioningStateUpdating
}

package model

import "github.com/tidb-azure/tidbprivatelink/privatelink"

// TagObstacle explains why the client sends no tags to the endpoint, or returns an empty cause.
//
// A write makes Azure provision a Failed endpoint again, which is also Microsoft's recovery from that state
// (documented). No source says that traffic continues meanwhile, so the user must decide. The remedy has a
// placeholder, because fleets group their messages by text.
func (s EndpointSnapshot) TagObstacle() (cause, remedy string) {
	if s.ProvisioningState == privatelink.ProvisioningStateSucceeded {
		return "", ""
	}
	remedy = "wait until Azure has finished its operation, then try again"
	if s.ProvisioningFailed() {
		remedy = `clear the state with "az network private-endpoint update --ids ENDPOINT_ID", which makes Azure provision the endpoint again, then retry`
	}
	return "tags are not updated while the provisioning state is " + string(s.ProvisioningState), remedy
}

// RejectsTags reports whether no wait lets the client update the endpoint's tags. Azure does not update a
// Disconnected endpoint (reported).
func (s EndpointSnapshot) RejectsTags() bool {
	return s.ProvisioningFailed() || s.ConnectionStatus == privatelink.ConnectionStatusDisconnected
}

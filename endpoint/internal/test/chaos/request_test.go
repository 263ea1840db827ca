package chaos

import "github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"

// chaosRequests returns all kinds, Azure's first.
func chaosRequests() []wire.Request {
	return []wire.Request{
		wire.GetToken, wire.GetEndpoint, wire.PutEndpoint, wire.DeleteEndpoint, wire.GetInterface, wire.GetOperation, wire.GetNetwork,
		wire.GetCluster, wire.GetService, wire.GetConnection, wire.ListGroup, wire.ListAll, wire.Register, wire.Validate, wire.Unregister,
	}
}

// sentBy reports whether a verb may send a request.
func sentBy(k wire.Request, verb string, connected bool) bool {
	switch k {
	case wire.ListAll:
		return verb == "ConnectAll" || verb == "StepFleet"
	case wire.GetOperation:
		return verb != "Reconcile" && verb != "StepFleet" // which look at the endpoint alone
	case wire.GetConnection:
		return verb != "StepFleet" // which lists
	case wire.PutEndpoint, wire.Register, wire.GetNetwork, wire.GetInterface:
		return verb != "Disconnect"
	case wire.Unregister, wire.DeleteEndpoint:
		return verb == "Disconnect" || connected
	}
	return true
}

package decide

import (
	"cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// PairingEvidence is what a read shows about the private endpoint that a registration was made for.
type PairingEvidence struct {
	Endpoint model.EndpointSnapshot
	// Ready means that the endpoint works and that the spec describes it.
	Ready bool
	// Successor means that the private endpoint is named as the replacement of the registered endpoint.
	Successor bool
	// Remembered is the pairing that another run of the client has learned for this registration, if any.
	Remembered model.Pairing
}

// NextPairing returns the pairing that follows a read. learned reports whether the read itself shows the
// pairing, so that other runs may rely on it. A pairing decides whether a registration is outdated, and
// therefore whether a replacement may delete it.
func (g Goal) NextPairing(current model.Pairing, read PairingEvidence) (_ model.Pairing, learned bool) {
	e := read.Endpoint
	failedAlone := g.Keeps() && e.OnlyRegistered() && e.Connection.Status == model.StatusFailed
	switch {
	case e.Connection.ID == "":
		return current, false
	case read.Ready:
		return model.Pair(e), true
	case read.Successor, failedAlone:
		return model.Pairing{Registration: e.Connection.ID, Gone: true}, true
	case current.Registration == e.Connection.ID:
		return current, false
	}
	mayBeNewer := e.ConnectionStatus == privatelink.ConnectionStatusPending && e.Connection.Status == model.StatusActive
	showsBoth := e.NetworkInterfaceID != "" && e.Connection.Status.Registered() && !mayBeNewer
	if showsBoth && read.Remembered == (model.Pairing{}) {
		return model.Pair(e), true // a replacement must not delete a successor that appears later
	}
	return cmp.Or(read.Remembered, current), false
}

package model

import (
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Pairing records which private endpoint a registration was made for. TiDB Cloud stores only the
// resource ID, which a re-created endpoint shares with its predecessor.
type Pairing struct {
	Registration string `json:",omitempty"` // its ID
	// Interface is the ID of the endpoint's network interface. Azure creates a new interface for
	// each endpoint.
	Interface string `json:",omitempty"`
	// Gone means that the registered endpoint no longer exists. This package has created a successor, or
	// has read a FAILED registration without an endpoint.
	Gone bool `json:",omitempty"`
}

// Pair returns the pairing of an endpoint with its current registration.
func Pair(e EndpointSnapshot) Pairing {
	return Pairing{Registration: e.Connection.ID, Interface: e.NetworkInterfaceID}
}

// UniqueInterface reports whether a network interface has a name that Azure generated, which contains
// a GUID (recorded). A re-created endpoint can have the same custom name as its predecessor.
func UniqueInterface(id string) bool {
	_, guid, _ := strings.Cut(failure.LastSegment(id), ".nic.")
	return len(guid) >= len("00000000-0000-0000-0000-000000000000")
}

// SuccessorName names the Azure connection of an endpoint that replaces a registration's missing
// endpoint. Any process can then tell from Azure alone that the registration is outdated.
func SuccessorName(registration string) string { return "after-" + registration }

// Outdated reports whether the private endpoint is provably newer than its registration. A Pending
// connection alone proves nothing, because the read may be older than the approval.
func (p Pairing) Outdated(e EndpointSnapshot) bool {
	status := e.Connection.Status
	switch {
	case e.ConnectionStatus != privatelink.ConnectionStatusPending, e.ProvisioningState == privatelink.ProvisioningStateDeleting, !status.Registered():
		return false
	case status != StatusPending && e.AddressesDiffer():
		return true
	case p.Registration != e.Connection.ID:
		return false
	case p.Gone || status == StatusPending:
		return p.Gone // a stale read before the acceptance may have shown the interface of a predecessor
	}
	return p.Interface != "" && e.NetworkInterfaceID != "" && !strings.EqualFold(p.Interface, e.NetworkInterfaceID)
}

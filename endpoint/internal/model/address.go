package model

import (
	"net/netip"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// CheckAddress returns an error if a private endpoint cannot have an IP address. It allows "".
func CheckAddress(address string) error {
	ip, _ := netip.ParseAddr(address) // an invalid address is not IPv4
	if address == "" || ip.Is4() && ip.IsGlobalUnicast() {
		return nil
	}
	return failure.InvalidArgument("private IP address", address, "it is not the IPv4 address of a private endpoint",
		`use the address on the endpoint's DNS configuration page, such as "10.0.0.4"`)
}

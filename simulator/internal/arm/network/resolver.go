package network

import (
	"net/netip"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
)

// azureResolver is the IP address of Azure's DNS resolver in every virtual network (documented).
const azureResolver = "168.63.129.16"

// ResolvesFrom returns the network whose private DNS zones resolve names for clients in vn.
// That is vn itself unless it has custom DNS servers. A custom server resolves private zones
// only by forwarding to Azure's resolver, which uses the zones of the server's network
// (documented). A server is assumed to forward if a network interface has its IP address. The
// result is nil if no server does.
func (vn *VirtualNetwork) ResolvesFrom(s *arm.State) *VirtualNetwork {
	if vn.dhcp == nil || len(vn.dhcp.DNSServers) == 0 {
		return vn
	}
	for _, server := range vn.dhcp.DNSServers {
		if server == azureResolver {
			return vn
		}
		address, err := netip.ParseAddr(server)
		if err != nil {
			continue
		}
		if owner, sn := vn.at(s, address); arm.Is[*networkInterface](owner) {
			return sn.network()
		}
	}
	return nil
}

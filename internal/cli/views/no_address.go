package views

import (
	"path"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// NoAddressWarning returns one warning about the Active registrations that have no IP address, or nil if there
// are none. They are not broken, because the user may have created the DNS record that TiDB Cloud cannot.
func NoAddressWarning(connections ...endpoint.Connection) []string {
	var names []string
	for _, c := range connections {
		if c.Status == endpoint.StatusActive && c.PrivateIPAddress == "" {
			names = append(names, path.Base(c.EndpointID))
		}
	}
	if names == nil {
		return nil
	}
	return []string{"TiDB Cloud has no DNS record for an endpoint that is registered without an IP address: " + strings.Join(names, ", ") +
		". Unless you have your own DNS record, disconnect the endpoint and register it with its IP address, which interrupts its traffic and changes its host name"}
}

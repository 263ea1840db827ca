package network

import (
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// newInterface returns the NIC of a new service. It draws no identifier, so that a seed gives the same
// identifiers with and without it.
func (pls *PrivateLinkService) newInterface(c *arm.Call) *networkInterface {
	name := pls.nicID[strings.LastIndexByte(pls.nicID, '/')+1:]
	guid := name[strings.LastIndexByte(name, '.')+1:]
	return &networkInterface{
		Type: networkInterfaces.Type, ID: pls.nicID, Key: kernel.Lower(pls.nicID), Name: name, Location: pls.Location, Group: pls.Group,
		Etag: `W/"` + guid + `"`, GUID: guid, ProvisioningState: "Succeeded", Kind: "Regular", Created: c.Now,
		service:  pls,
		settings: nicSettings{accelerationSent: true}, // recorded
	}
}

// updateInterface gives the NIC the IP configurations of the service, with their addresses (recorded).
func (pls *PrivateLinkService) updateInterface(s *arm.State) {
	nic := pls.nic
	nic.configs = nil
	for i, config := range pls.configs {
		next := ipConfiguration{name: config.name, id: nic.ID + "/ipConfigurations/" + config.name, heldAddress: pls.holding[i], static: config.static != ""}
		at := len(nic.configs)
		if config.primary {
			at = 0
		}
		nic.configs = slices.Insert(nic.configs, at, next)
	}
	if s.Resources[nic.Key] == nil {
		s.Add(nic)
		return
	}
	nic.Etag = pls.Etag
}

// errInterfaceOfService is assumed, by analogy with the errors for the NIC of a private endpoint.
func errInterfaceOfService(code string, nic *networkInterface) *arm.Error {
	return arm.ProviderError(400, code, "Network interface "+nic.ID+" cannot be changed or deleted because it belongs to private link service "+nic.service.ID+".")
}

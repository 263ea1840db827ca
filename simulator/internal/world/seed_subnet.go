package world

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/network"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/backdoor"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// SubnetArguments are those of simulator.Simulator.AddSubnet. The json tags are part of the state
// file format.
type SubnetArguments struct {
	NetworkID     string `json:"networkId"`
	Name          string `json:"name"`
	AddressPrefix string `json:"addressPrefix,omitzero"`
}

// addSubnet adds a subnet to a virtual network and returns its resource ID.
func (s *State) addSubnet(a SubnetArguments) (subnetID string, err error) {
	r := s.arm.Resources[kernel.Lower(strings.TrimSpace(a.NetworkID))]
	if r != nil && r.Base().Parent != nil {
		r = r.Base().Parent
	}
	vn, ok := r.(*network.VirtualNetwork)
	if !ok {
		return "", backdoor.Missing("virtual network", a.NetworkID, "add it first with AddVirtualNetwork")
	}
	if err := checkName("subnet", a.Name); err != nil {
		return "", err
	}
	if s.arm.Resources[kernel.Lower(vn.ID+"/subnets/"+a.Name)] != nil {
		return "", backdoor.Conflict("virtual network "+vn.Name+" already has a subnet named "+a.Name, "use another name")
	}
	var prefix netip.Prefix
	if a.AddressPrefix != "" {
		if prefix, err = parseSubnetPrefix(a.AddressPrefix); err != nil {
			return "", err
		}
	}
	if subnetID, err = vn.AddSubnet(s.arm, a.Name, prefix); err != nil {
		return "", backdoor.Conflict(err.Error(), "pass an unused address prefix")
	}
	return subnetID, nil
}

// parseSubnetPrefix applies Azure's rules for the address range of a subnet.
func parseSubnetPrefix(text string) (netip.Prefix, error) {
	prefix, err := netip.ParsePrefix(strings.TrimSpace(text))
	switch {
	case err != nil:
		return prefix, backdoor.Invalid(fmt.Sprintf("address prefix %q is not in CIDR notation", text), "pass a prefix such as 10.0.0.0/24")
	case prefix != prefix.Masked():
		return prefix, backdoor.Invalid(fmt.Sprintf("address prefix %s has host bits set", prefix), "pass "+prefix.Masked().String())
	case prefix.Addr().BitLen()-prefix.Bits() < 3:
		return prefix, backdoor.Invalid(fmt.Sprintf("address prefix %s is too small for a subnet", prefix), "pass a /29 or a larger range")
	}
	return prefix, nil
}

func checkName(kind, name string) error {
	if arm.ValidName(name) {
		return nil
	}
	return backdoor.Invalid(fmt.Sprintf("%q is not a valid %s name", name, kind), "use letters, digits, periods, hyphens and underscores")
}

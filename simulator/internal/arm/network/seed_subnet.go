package network

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
)

// SetAddressSpace replaces the address space of a network that AddVirtualNetwork has just added.
func (vn *VirtualNetwork) SetAddressSpace(prefix netip.Prefix) {
	vn.prefixes, vn.addressSpace = []netip.Prefix{prefix.Masked()}, []string{prefix.String()}
}

// AddSubnet adds a provisioned subnet and returns its resource ID. A prefix outside the address
// space extends the address space. The zero prefix selects the first free /24.
func (vn *VirtualNetwork) AddSubnet(s *arm.State, name string, prefix netip.Prefix) (subnetID string, err error) {
	if !prefix.IsValid() {
		if prefix = vn.freePrefix(); !prefix.IsValid() {
			return "", errors.New("the virtual network has no free /24 range")
		}
	}
	taken := vn.obstacles(prefix.Bits())
	if i := slices.IndexFunc(taken, prefix.Overlaps); i >= 0 {
		return "", fmt.Errorf("address prefix %s overlaps %s in virtual network %s", prefix, taken[i], vn.Name)
	}
	if !vn.contains(prefix) {
		// Peerings share the old slices.
		vn.prefixes = append(slices.Clip(vn.prefixes), prefix)
		vn.addressSpace = append(slices.Clip(vn.addressSpace), prefix.String())
	}
	sn := &subnet{
		Meta:      provisioned(s, vn.Group, subnets.Type, vn.ID+"/subnets/"+name, name, vn.Location),
		addresses: newAddresses(prefix), prefixes: []string{prefix.String()}, endpointPolicies: "Disabled", servicePolicies: "Enabled",
	}
	sn.Parent, vn.Etag = vn, s.IDs.Etag()
	s.Add(sn)
	return sn.ID, nil
}

// obstacles returns the ranges that a new subnet with this prefix length must not overlap: other
// subnets, and parts of the address space that are too small to contain it.
func (vn *VirtualNetwork) obstacles(bits int) []netip.Prefix {
	all := slices.DeleteFunc(slices.Clone(vn.prefixes), func(p netip.Prefix) bool { return p.Bits() <= bits })
	for _, sn := range arm.PartsOf[*subnet](vn) {
		for _, r := range sn.ranges {
			all = append(all, r.Prefix)
		}
	}
	return all
}

// freePrefix returns the first free /24 from the start of the address space, or the zero prefix.
func (vn *VirtualNetwork) freePrefix() netip.Prefix {
	start := [4]byte{10}
	if i := slices.IndexFunc(vn.prefixes, func(p netip.Prefix) bool { return p.Addr().Is4() }); i >= 0 {
		start = vn.prefixes[i].Addr().As4()
	}
	taken := vn.obstacles(24)
	slices.SortFunc(taken, func(a, b netip.Prefix) int { return a.Addr().Compare(b.Addr()) })
	for n := int(start[1])<<8 | int(start[2]); n < 1<<16; n++ {
		prefix := netip.PrefixFrom(netip.AddrFrom4([4]byte{start[0], byte(n >> 8), byte(n)}), 24)
		for len(taken) > 0 && taken[0].Addr().Less(prefix.Addr()) && !taken[0].Overlaps(prefix) {
			taken = taken[1:]
		}
		if len(taken) == 0 || !taken[0].Overlaps(prefix) {
			return prefix
		}
	}
	return netip.Prefix{}
}

package network

import (
	"slices"
	"strconv"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/traffic"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// mostGroups is the maximum number of application security groups of an IP configuration (documented).
const mostGroups = 20

// checkGroups returns an error if a resource in a subnet cannot be in these application security groups. All
// members of a group must be in one virtual network (documented). The errors are assumed.
//
// A state file can contain members that are older than these limits, so the groups in before are not checked again.
func checkGroups(c *arm.Call, member *arm.Meta, sn *subnet, groups, before []*traffic.ApplicationGroup) *arm.Error {
	if !c.State.Has(kernel.ApplicationGroupsLimited) {
		return nil
	}
	distinct := map[*traffic.ApplicationGroup]bool{}
	for _, g := range groups {
		distinct[g] = true
	}
	if len(distinct) > max(mostGroups, len(before)) {
		return arm.ProviderError(400, "ApplicationSecurityGroupsPerIpConfigurationLimitReached",
			"An IP configuration of "+member.ID+" cannot be in more than "+strconv.Itoa(mostGroups)+" application security groups.")
	}
	for _, g := range groups {
		if !slices.Contains(before, g) && hasMemberOutside(g, sn.network(), member.Key) {
			return arm.ProviderError(400, "ApplicationSecurityGroupInDifferentVirtualNetwork",
				member.ID+" cannot join application security group "+g.ID+", because its members are not in virtual network "+sn.network().ID+".")
		}
	}
	return nil
}

// hasMemberOutside reports whether a group has a member in another network, apart from the member with this key.
func hasMemberOutside(g *traffic.ApplicationGroup, vn *VirtualNetwork, except string) bool {
	for key, referrer := range g.Referrers {
		var held holding
		switch member := referrer.(type) {
		case *PrivateEndpoint:
			held = member.holding
		case *networkInterface:
			held = member.holding
		}
		if key != except && len(held) > 0 && held[0].subnet.network() != vn {
			return true
		}
	}
	return false
}

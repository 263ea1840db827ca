package planner

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

const (
	// reservedPerRange is the number of IP addresses that Azure reserves in each range of a subnet (documented).
	reservedPerRange = 5
	// maxNetworkEndpoints is the number of private endpoints in a virtual network without High Scale (documented).
	maxNetworkEndpoints = 1000
)

// capacity is the number of endpoints that a subnet or a virtual network can still take. The zero value means
// that the number is unknown, or that the plan adds no endpoint.
type capacity struct {
	known bool
	free  int64
}

func (c capacity) tooSmallFor(endpoints int) bool { return c.known && c.free < int64(endpoints) }

// subnetCapacity never reports fewer free addresses than the subnet has.
func subnetCapacity(subnet privatelink.Subnet) capacity {
	var usable int64
	for _, text := range slices.Compact(slices.Sorted(slices.Values(subnet.AddressPrefixes))) {
		prefix, err := netip.ParsePrefix(text)
		if err != nil || !prefix.Addr().Is4() {
			return capacity{} // some of the addresses in use may be IPv6 addresses
		}
		usable += 1<<(32-prefix.Bits()) - reservedPerRange
	}
	return capacity{known: usable > 0, free: max(0, usable-int64(subnet.AddressesInUse))}
}

// networkCapacity is unknown for High Scale, which a virtual network has only if it opts in (documented).
func networkCapacity(subnet privatelink.Subnet) capacity {
	read := subnet.ID.Name != ""
	standard := strings.EqualFold(cmp.Or(subnet.VirtualNetworkPolicies, "Disabled"), "Disabled")
	return capacity{known: read && standard, free: int64(maxNetworkEndpoints - subnet.VirtualNetworkEndpoints)}
}

// addsEndpoint reports whether a plan needs room. A repair keeps its address, and a replacement frees one first.
func (p Plan) addsEndpoint() bool {
	return slices.Contains(p.Actions, model.ActionCreateEndpoint) && p.Endpoint.NetworkInterfaceID == ""
}

// subnet returns the spec's subnet, which a run that creates has already read. It is only for hints, so it is
// empty if it cannot be read.
func (r dryRun) subnet(ctx context.Context) privatelink.Subnet {
	id := r.Spec().SubnetID
	subnet, _ := remote.Cached(r.reads, subnetKeyOf(id), func() (privatelink.Subnet, error) {
		subnet, _ := remote.Cached(r.reads, id, func() (privatelink.Subnet, error) { return r.client.Azure.GetSubnet(ctx, id, nil) })
		return subnet, nil
	})
	return subnet
}

// scopeKey is the resource ID of a subnet or a virtual network in lowercase.
type scopeKey string

func subnetKeyOf(id privatelink.SubnetID) scopeKey { return scopeKey(strings.ToLower(id.String())) }

func networkKeyOf(id privatelink.SubnetID) scopeKey {
	return scopeKey(path.Dir(path.Dir(string(subnetKeyOf(id)))))
}

// subnetWarning returns a warning if a subnet with this capacity cannot take a number of new endpoints.
func (c capacity) subnetWarning(subnet privatelink.SubnetID, endpoints int) []string {
	if !c.tooSmallFor(endpoints) {
		return nil
	}
	problem := "has no free IP address, so the creation will fail"
	if c.free > 0 {
		problem = fmt.Sprintf("has free IP addresses for only %d of %d new endpoints, so the rest will fail", c.free, endpoints)
	}
	return []string{fmt.Sprintf("subnet %s/%s %s; use another subnet, enlarge this subnet, or free addresses in an earlier run", subnet.VirtualNetworkName, subnet.Name, problem)}
}

// networkWarning returns a warning if a virtual network with this capacity cannot take a number of new endpoints.
func (c capacity) networkWarning(subnet privatelink.SubnetID, endpoints int) []string {
	if !c.tooSmallFor(endpoints) {
		return nil
	}
	return []string{fmt.Sprintf("virtual network %s would have %d private endpoints, but Azure supports only %d in a virtual network; "+
		"use another virtual network, or enable High Scale Private Endpoints, which resets its connections once",
		subnet.VirtualNetworkName, maxNetworkEndpoints-c.free+int64(endpoints), maxNetworkEndpoints)}
}

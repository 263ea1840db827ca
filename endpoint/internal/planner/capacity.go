package planner

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// reservedPerRange is the number of IP addresses that Azure reserves in each range of a subnet (documented).
const reservedPerRange = 5

// capacity is the number of free IP addresses in the subnet of a new endpoint. The zero value means that the
// number is unknown, or that the plan needs no address.
type capacity struct {
	known bool
	free  int64
}

// capacityOf never reports fewer free addresses than the subnet has.
func capacityOf(subnet privatelink.Subnet) capacity {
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

// capacityFor uses the subnet that the run has read. It is only a hint, so a failure to read it is ignored.
func (r dryRun) capacityFor(ctx context.Context, plan Plan) capacity {
	// A repair keeps its address, and a replacement frees one first.
	if !slices.Contains(plan.Actions, model.ActionCreateEndpoint) || plan.Endpoint.NetworkInterfaceID != "" {
		return capacity{}
	}
	id := r.Spec().SubnetID
	result, _ := remote.Cached(r.reads, subnetKeyOf(id), func() (capacity, error) {
		subnet, _ := remote.Cached(r.reads, id, func() (privatelink.Subnet, error) { return r.client.Azure.GetSubnet(ctx, id, nil) })
		return capacityOf(subnet), nil
	})
	return result
}

// subnetKey is a subnet's resource ID in lowercase. It is also the cache key of the subnet's capacity.
type subnetKey string

func subnetKeyOf(id privatelink.SubnetID) subnetKey { return subnetKey(strings.ToLower(id.String())) }

func (c capacity) tooSmallFor(endpoints int) bool { return c.known && c.free < int64(endpoints) }

// warning returns a warning if the subnet cannot take a number of new endpoints.
func (c capacity) warning(subnet privatelink.SubnetID, endpoints int) []string {
	if !c.tooSmallFor(endpoints) {
		return nil
	}
	problem := "has no free IP address, so the creation will fail"
	if c.free > 0 {
		problem = fmt.Sprintf("has free IP addresses for only %d of %d new endpoints, so the rest will fail", c.free, endpoints)
	}
	return []string{fmt.Sprintf("subnet %s/%s %s; use another subnet, enlarge this subnet, or free addresses in an earlier run", subnet.VirtualNetworkName, subnet.Name, problem)}
}

// subnetDemand counts the new endpoints of one PlanAll by subnet. It holds back the plans for a subnet that may
// be too small until the count is complete, so that the warnings do not depend on which plan finishes first.
type subnetDemand struct {
	specs, created map[subnetKey]int
	held           []planned
}

// planned is a result that lacks the warning about its subnet's capacity.
type planned struct {
	PlanAllResult
	capacity capacity
}

func newSubnetDemand(specs []model.Spec) *subnetDemand {
	d := &subnetDemand{specs: map[subnetKey]int{}, created: map[subnetKey]int{}}
	for _, spec := range specs {
		d.specs[subnetKeyOf(spec.SubnetID)]++
	}
	return d
}

// hold keeps a plan if its subnet may be too small, and reports whether it did.
func (d *subnetDemand) hold(p planned) bool {
	key := subnetKeyOf(p.Spec.SubnetID)
	if !p.capacity.tooSmallFor(d.specs[key]) {
		return false
	}
	d.created[key]++
	d.held = append(d.held, p)
	return true
}

// release yields the held plans with their warnings.
func (d *subnetDemand) release(yield func(PlanAllResult) bool) {
	for _, p := range d.held {
		subnet := p.Spec.SubnetID
		p.Plan.Warnings = append(p.Plan.Warnings, p.capacity.warning(subnet, d.created[subnetKeyOf(subnet)])...)
		if !yield(p.PlanAllResult) {
			return
		}
	}
}

package planner

import (
	"context"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// planned is a result that lacks the warnings about the limits that its endpoint shares with other endpoints.
type planned struct {
	PlanAllResult
	subnet, network capacity
	groups          []string      // all application security groups of the endpoint after the plan
	named           []string      // those of groups that the spec names
	neighbors       *neighborhood // nil if named is empty
}

// planWithLimits returns the run's plan, and what Azure shows about the limits that apply to it.
func (r dryRun) planWithLimits(ctx context.Context) (p planned, err error) {
	p.Spec = r.Spec()
	if p.Plan, err = r.plan(ctx); err != nil {
		return p, err
	}
	hints, cancel := hintContext(ctx)
	defer cancel()
	if p.Plan.addsEndpoint() {
		subnet := r.subnet(hints)
		p.subnet, p.network = subnetCapacity(subnet), networkCapacity(subnet)
	}
	p.groups = r.groupsAfter(p.Plan)
	wanted := p.Spec.ApplicationSecurityGroupIDs
	if p.named = model.Missing(wanted, model.Missing(wanted, p.groups)); len(p.named) > 0 {
		p.Plan.Warnings = append(p.Plan.Warnings, policyWarning(r.subnet(hints))...)
		p.neighbors = r.neighbors(hints)
	}
	p.Plan, err = r.inTime(ctx, p.Plan)
	return p, err
}

// demand adds up what the plans of one call need. It holds back each plan that may exceed a limit until the
// count is complete, so that the warnings do not depend on which plan finishes first.
type demand struct {
	specs, created map[scopeKey]int  // by subnet and by virtual network
	members        map[string]member // by inventory.Key
	held           []planned
}

func newDemand(specs ...model.Spec) *demand {
	d := &demand{specs: map[scopeKey]int{}, created: map[scopeKey]int{}, members: map[string]member{}}
	for _, spec := range specs {
		d.specs[subnetKeyOf(spec.SubnetID)]++
		d.specs[networkKeyOf(spec.SubnetID)]++
	}
	return d
}

// hold counts a plan. It keeps the plan if a limit may be exceeded, and reports whether it did.
func (d *demand) hold(p planned) bool {
	if p.Err != nil {
		return false
	}
	subnet, network := subnetKeyOf(p.Spec.SubnetID), networkKeyOf(p.Spec.SubnetID)
	d.members[inventory.Key(p.Spec.EndpointID)] = member{network, p.groups}
	if p.Plan.addsEndpoint() {
		d.created[subnet]++
		d.created[network]++
	}
	mayExceed := p.subnet.tooSmallFor(d.specs[subnet]) || p.network.tooSmallFor(d.specs[network]) || len(p.named) > 0
	if mayExceed {
		d.held = append(d.held, p)
	}
	return mayExceed
}

// release returns the held plans with their warnings.
func (d *demand) release() []PlanAllResult {
	d.addNeighbors()
	uses := groupUses(d.members)
	var results []PlanAllResult
	for _, p := range d.held {
		subnet := p.Spec.SubnetID
		p.Plan.Warnings = slices.Concat(p.Plan.Warnings,
			p.subnet.subnetWarning(subnet, d.created[subnetKeyOf(subnet)]), p.network.networkWarning(subnet, d.created[networkKeyOf(subnet)]))
		for _, id := range p.named {
			p.Plan.Warnings = append(p.Plan.Warnings, uses[strings.ToLower(id)].warnings(id)...)
		}
		results = append(results, p.PlanAllResult)
	}
	return results
}

// addNeighbors counts the listed endpoints that have no plan as members of their groups.
func (d *demand) addNeighbors() {
	added := map[*neighborhood]bool{nil: true}
	for _, p := range d.held {
		if added[p.neighbors] {
			continue
		}
		added[p.neighbors] = true
		for _, e := range p.neighbors.endpoints {
			if _, known := d.members[inventory.Key(e.ID)]; !known && e.SubnetID != (privatelink.SubnetID{}) {
				d.members[inventory.Key(e.ID)] = member{networkKeyOf(e.SubnetID), e.ApplicationSecurityGroupIDs}
			}
		}
	}
}

package fleetrun

import (
	"cmp"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
)

// withoutJoinedGroups removes the application security groups that an endpoint is already in from its spec. They
// need no step, but a plan's warnings about them would keep the entry from being skipped.
func (r *Run) withoutJoinedGroups(specs []endpoint.Spec) []endpoint.Spec {
	joined := map[string][]string{}
	for _, m := range r.members {
		joined[inventory.Key(m.Spec.EndpointID)] = m.Existing.ApplicationSecurityGroupIDs
	}
	for i, spec := range specs {
		specs[i].ApplicationSecurityGroupIDs = locate.MissingGroups(spec.ApplicationSecurityGroupIDs, joined[inventory.Key(spec.EndpointID)])
	}
	return specs
}

// warnOfMissingGroups warns once for each application security group, however the entries spell it. unjoined has
// the groups that each existing endpoint lacks, by [inventory.Key].
func (r *Run) warnOfMissingGroups(entries []Item, unjoined map[string][]string) {
	missing, spelling := groups{}, map[string]string{}
	for _, item := range entries {
		for _, id := range unjoined[inventory.Key(item.Spec.EndpointID)] {
			key := strings.ToLower(id)
			spelling[key] = cmp.Or(spelling[key], id)
			missing.add(spelling[key], item.Spec)
		}
	}
	r.warnOfEach(missing, "not in application security group %s; groups apply only to a new endpoint, so attach it in Azure")
}

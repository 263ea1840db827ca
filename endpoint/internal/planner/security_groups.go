package planner

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// maxGroupMembers is the size of an application security group above which connections can fail (documented).
const maxGroupMembers = 50

// groupsAfter returns the application security groups that the endpoint is in after a plan.
func (r dryRun) groupsAfter(plan Plan) (groups []string) {
	if !slices.Contains(plan.Actions, model.ActionDeleteEndpoint) {
		groups = r.Endpoint().Settings().ApplicationSecurityGroupIDs
	}
	if slices.Contains(plan.Actions, model.ActionCreateEndpoint) {
		groups = append(groups, model.Missing(r.Spec().ApplicationSecurityGroupIDs, groups)...)
	}
	return groups
}

// policyWarning returns a warning if no security rule applies to the private endpoints of a subnet (documented).
func policyWarning(subnet privatelink.Subnet) []string {
	if policies := subnet.NetworkPolicies; !strings.EqualFold(policies, "Disabled") && !strings.EqualFold(policies, "RouteTableEnabled") {
		return nil
	}
	return []string{fmt.Sprintf("the application security groups filter no traffic, because the network policies of subnet %s/%s do not apply security groups; "+
		"set its privateEndpointNetworkPolicies to Enabled, which applies its security rules and routes to every private endpoint in the subnet", subnet.ID.VirtualNetworkName, subnet.ID.Name)}
}

// neighborhood is the first page of a list of private endpoints. Azure has no list of a group's members.
type neighborhood struct {
	endpoints []privatelink.PrivateEndpoint
	complete  bool
}

// neighbors returns endpoints that may be in the same groups as the spec's endpoint. It reads one page, so that
// the cost does not follow the size of the subscription. It is only for hints, so a failure is ignored.
func (r dryRun) neighbors(ctx context.Context) *neighborhood {
	firstPage := func(scope inventory.Scope) *neighborhood {
		found, _ := remote.Cached(r.reads, scope, func() (*neighborhood, error) {
			pager := r.client.Azure.NewListPrivateEndpointsPager(scope.SubscriptionID, &privatelink.ListPrivateEndpointsOptions{ResourceGroupName: scope.ResourceGroup})
			page, err := pager.NextPage(ctx)
			return &neighborhood{page.PrivateEndpoints, err == nil && !pager.More()}, nil
		})
		return found
	}
	group := inventory.ScopeOf(r.Spec().EndpointID)
	if all := firstPage(inventory.Scope{SubscriptionID: group.SubscriptionID}); all.complete {
		return all
	}
	return firstPage(group)
}

// member is a private endpoint with its application security groups.
type member struct {
	network scopeKey
	groups  []string
}

// groupUse is a lower bound for the members of an application security group.
type groupUse struct {
	members  int
	networks map[scopeKey]bool
}

// groupUses returns the use of each group by its ID in lowercase.
func groupUses(members map[string]member) map[string]groupUse {
	uses := map[string]groupUse{}
	for _, m := range members {
		for _, id := range m.groups {
			use := uses[strings.ToLower(id)]
			if use.members++; use.networks == nil {
				use.networks = map[scopeKey]bool{}
			}
			use.networks[m.network] = true
			uses[strings.ToLower(id)] = use
		}
	}
	return uses
}

func (u groupUse) warnings(id string) (warnings []string) {
	subject := "application security group " + failure.LastSegment(id)
	if u.members > maxGroupMembers {
		warnings = append(warnings, fmt.Sprintf("%s would have at least %d members, and connections can fail if a security rule uses a group with more than %d; "+
			"spread the endpoints over several groups", subject, u.members, maxGroupMembers))
	}
	if len(u.networks) > 1 {
		var names []string
		for _, network := range slices.Sorted(maps.Keys(u.networks)) {
			names = append(names, failure.LastSegment(string(network)))
		}
		warnings = append(warnings, fmt.Sprintf("%s would have members in %d virtual networks (%s), but Azure allows only one; "+
			"use a separate group for each virtual network", subject, len(names), strings.Join(names, ", ")))
	}
	return warnings
}

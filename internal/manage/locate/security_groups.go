package locate

import (
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// securityGroupIDs returns the resource IDs of application security groups. A name refers to a group in the
// endpoint's resource group.
func securityGroupIDs(groups []string, endpoint privatelink.PrivateEndpointID) (ids []string) {
	for _, group := range groups {
		id := typedID(group)
		if id != "" && NameAlone(id) {
			id = "/subscriptions/" + endpoint.SubscriptionID + "/resourceGroups/" + endpoint.ResourceGroupName +
				"/providers/Microsoft.Network/applicationSecurityGroups/" + id
		}
		ids = append(ids, id)
	}
	return ids
}

// MissingGroups returns the wanted application security groups that are not among joined. It ignores letter case.
func MissingGroups(wanted, joined []string) []string {
	return slices.DeleteFunc(slices.Clone(wanted), func(id string) bool {
		return slices.ContainsFunc(joined, func(other string) bool { return strings.EqualFold(id, other) })
	})
}

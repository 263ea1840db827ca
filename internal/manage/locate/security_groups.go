package locate

import (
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

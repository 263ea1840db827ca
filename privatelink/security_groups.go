package privatelink

import (
	"encoding/json"
	"errors"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/to"
	"github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

const securityGroupType = "Microsoft.Network/applicationSecurityGroups"

// checkSecurityGroupID validates the resource ID of an application security group.
func checkSecurityGroupID(id string) error {
	const field = "application security group"
	id = failure.Pasted(id)
	parsed, err := parseResourceID(field+" ID", id, securityGroupType)
	if err != nil {
		return err
	}
	if err := checkGUID(field+" subscription ID", parsed.SubscriptionID); err != nil {
		return err
	}
	if err := checkName(field+" name", parsed.Name); err != nil {
		return err
	}
	canonical := resourceIDPrefix(parsed.SubscriptionID, parsed.ResourceGroupName) + "applicationSecurityGroups/" + parsed.Name
	return sameText(field+" ID", id, canonical, securityGroupType)
}

// addSecurityGroups appends a reference for each ID that groups does not contain yet.
func addSecurityGroups(groups []*armnetwork.ApplicationSecurityGroup, ids []string) []*armnetwork.ApplicationSecurityGroup {
	present := map[string]bool{}
	for _, group := range groups {
		present[strings.ToLower(deref(deref(group).ID))] = true
	}
	for _, id := range ids {
		id = failure.Pasted(id)
		if key := strings.ToLower(id); !present[key] {
			present[key] = true
			groups = append(groups, &armnetwork.ApplicationSecurityGroup{ID: to.Ptr(id)})
		}
	}
	return groups
}

// layOverSecurityGroups adds groups to the properties of a stored endpoint, and keeps its other groups.
func layOverSecurityGroups(properties object, ids []string) error {
	const field = "applicationSecurityGroups"
	if len(ids) == 0 {
		return nil
	}
	var stored []*armnetwork.ApplicationSecurityGroup
	if len(properties[field]) > 0 && json.Unmarshal(properties[field], &stored) != nil {
		return errors.New("the " + field + " field of the private endpoint is not a list of groups")
	}
	return properties.set(field, addSecurityGroups(stored, ids))
}

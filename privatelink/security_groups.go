package privatelink

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"
	"github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

const securityGroupType = "Microsoft.Network/applicationSecurityGroups"

// parseSecurityGroupID validates the resource ID of an application security group.
func parseSecurityGroupID(id string) (*arm.ResourceID, error) {
	const field = "application security group"
	id = failure.Pasted(id)
	parsed, err := parseResourceID(field+" ID", id, securityGroupType)
	if err != nil {
		return nil, err
	}
	if err := checkGUID(field+" subscription ID", parsed.SubscriptionID); err != nil {
		return nil, err
	}
	if err := checkName(field+" name", parsed.Name); err != nil {
		return nil, err
	}
	canonical := resourceIDPrefix(parsed.SubscriptionID, parsed.ResourceGroupName) + "applicationSecurityGroups/" + parsed.Name
	return parsed, sameText(field+" ID", id, canonical, securityGroupType)
}

// GetApplicationSecurityGroupLocationOptions are the optional settings of [Client.GetApplicationSecurityGroupLocation].
type GetApplicationSecurityGroupLocationOptions struct {
	// placeholder for future options
}

// GetApplicationSecurityGroupLocation returns the Azure region of the application security group with a resource
// ID, in the form of [NormalizeLocation]. A group that does not exist gives an error that matches [ErrNotFound].
// It requires the Microsoft.Network/applicationSecurityGroups/read permission.
func (c *Client) GetApplicationSecurityGroupLocation(ctx context.Context, id string, _ *GetApplicationSecurityGroupLocationOptions) (string, error) {
	const op = "get application security group"
	parsed, err := parseSecurityGroupID(id)
	if err != nil {
		return "", err
	}
	id = parsed.String()
	clients, err := clientsOf(c, parsed.SubscriptionID)
	if err != nil {
		return "", newError(op, id, err)
	}
	resp, err := clients.securityGroups.Get(wantObject(ctx), parsed.ResourceGroupName, parsed.Name, nil)
	if err == nil {
		err = compare(id, resp.ID)
	}
	if err != nil {
		return "", newError(op, id, err)
	}
	location, err := NormalizeLocation(deref(resp.Location))
	if err != nil {
		return "", newError(op, id, &senselessReplyError{found: "the response does not contain the group's region", err: failure.ErrNotShown})
	}
	return location, nil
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
			groups = append(groups, &armnetwork.ApplicationSecurityGroup{ID: new(id)})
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

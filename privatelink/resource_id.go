package privatelink

import (
	"fmt"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// parseResourceID reads the ID of a resource of resourceType. azcore's parser skips empty
// segments and blanks, so the caller compares the result with id (sameText).
func parseResourceID(field, id, resourceType string) (*arm.ResourceID, error) {
	if id == "" {
		return nil, failure.InvalidArgument(field, id, "the ID is empty", idRemedy(resourceType))
	}
	parsed, err := arm.ParseResourceID(id)
	if err != nil {
		return nil, failure.InvalidArgument(field, id, "not a valid Azure resource ID", idRemedy(resourceType))
	}
	if got := parsed.ResourceType.String(); !strings.EqualFold(got, resourceType) {
		return nil, failure.InvalidArgument(field, id, "the resource type is "+got+", but it must be "+resourceType, idRemedy(resourceType))
	}
	return parsed, nil
}

// sameText returns an error if an ID that azcore's lenient parser accepted is not in Azure's
// form. Letter case does not count.
func sameText(field, id, canonical, resourceType string) error {
	if strings.EqualFold(id, canonical) {
		return nil
	}
	return failure.InvalidArgument(field, id, "the ID has empty or extra path segments", idRemedy(resourceType))
}

func idRemedy(resourceType string) string {
	if resourceType == subnetType { // a subnet has no Properties page
		return "use an ID of the form " + SubnetID{"SUBSCRIPTION", "GROUP", "NETWORK", "SUBNET"}.String()
	}
	return "copy the resource ID from the Properties page of the " + resourceType + " resource in the Azure portal"
}

// resourceIDPrefix returns the beginning of the ID of a network resource.
func resourceIDPrefix(subscriptionID, resourceGroupName string) string {
	return fmt.Sprintf("/subscriptions/%s/resourceGroups/%s/providers/Microsoft.Network/", subscriptionID, resourceGroupName)
}

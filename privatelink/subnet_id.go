package privatelink

import (
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

const subnetType = "Microsoft.Network/virtualNetworks/subnets"

// SubnetID identifies a subnet of a virtual network.
type SubnetID struct {
	// SubscriptionID is the GUID of the subscription that owns the network.
	SubscriptionID string
	// ResourceGroupName is the resource group that holds the network.
	ResourceGroupName string
	// VirtualNetworkName is the network's name.
	VirtualNetworkName string
	// Name is the subnet's own name.
	Name string
}

// ParseSubnetID reads the resource ID of a subnet in any letter case. It drops white
// space and quotes around it. Anything else gives an error that matches
// [ErrInvalidArgument].
func ParseSubnetID(id string) (SubnetID, error) {
	const field = "subnet ID"
	id = failure.Pasted(id)
	parsed, err := parseResourceID(field, id, subnetType)
	if err != nil {
		return SubnetID{}, err
	}
	result := SubnetID{
		SubscriptionID:     parsed.SubscriptionID,
		ResourceGroupName:  parsed.ResourceGroupName,
		VirtualNetworkName: parsed.Parent.Name,
		Name:               parsed.Name,
	}
	if err := result.Validate(); err != nil {
		return SubnetID{}, err
	}
	if err := sameText(field, id, result.String(), subnetType); err != nil {
		return SubnetID{}, err
	}
	return result, nil
}

// Validate checks an ID whose fields were set directly. Its errors are those of
// [ParseSubnetID].
func (id SubnetID) Validate() error {
	if id == (SubnetID{}) {
		return failure.InvalidArgument("subnet ID", "", "no subnet is specified", "specify the resource ID of the endpoint's subnet")
	}
	if err := checkGUID("subnet subscription ID", id.SubscriptionID); err != nil {
		return err
	}
	if err := checkResourceGroupName("subnet resource group", id.ResourceGroupName); err != nil {
		return err
	}
	if err := checkName("virtual network name", id.VirtualNetworkName); err != nil {
		return err
	}
	return checkName("subnet name", id.Name)
}

// String returns the ID as Azure writes it, and "" for the zero value.
func (id SubnetID) String() string {
	if id == (SubnetID{}) {
		return ""
	}
	return id.network() + "/subnets/" + id.Name
}

// network returns the ID of the subnet's virtual network.
func (id SubnetID) network() string {
	return resourceIDPrefix(id.SubscriptionID, id.ResourceGroupName) + "virtualNetworks/" + id.VirtualNetworkName
}

// Equal reports whether both identify the same subnet; letter case does not count.
func (id SubnetID) Equal(other SubnetID) bool {
	return strings.EqualFold(id.String(), other.String())
}

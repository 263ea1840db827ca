package privatelink

import (
	"context"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/resourcemanager/network/armnetwork/v12"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// Subnet is a snapshot of the properties of a subnet that decide whether a private endpoint
// can be created in it. Two snapshots compare with cmp.Diff without options.
type Subnet struct {
	// ID is the subnet's resource ID.
	ID SubnetID
	// Location is the Azure region of the subnet's virtual network, in the form of
	// [NormalizeLocation]. A private endpoint must be in the same region.
	Location string
	// AddressPrefixes are the subnet's address ranges, such as "10.0.0.0/24".
	AddressPrefixes []string
	// AddressesInUse is the number of IP addresses that Azure lists as assigned in the subnet, without
	// those that it reserves. It can be too low, because a managed service may not list its addresses.
	AddressesInUse int
	// NetworkPolicies is the subnet's privateEndpointNetworkPolicies, or "" if Azure omits it. Security rules
	// apply to private endpoints only if it is "Enabled" or "NetworkSecurityGroupEnabled" (documented).
	NetworkPolicies string `json:",omitempty"`
	// VirtualNetworkPolicies is the virtual network's privateEndpointVNetPolicies, or "" if Azure omits it. It
	// is "Basic" for High Scale Private Endpoints, and "Disabled" by default (documented).
	VirtualNetworkPolicies string `json:",omitempty"`
	// VirtualNetworkEndpoints is the number of private endpoints in all subnets of the virtual network.
	VirtualNetworkEndpoints int `json:",omitempty"`
}

// GetSubnetOptions are the optional settings of [Client.GetSubnet].
type GetSubnetOptions struct {
	// placeholder for future options
}

// GetSubnet reads a subnet and its region, from the virtual network, which holds both. A
// network, a subnet or a resource group that does not exist gives an error that matches
// [ErrNotFound]. It requires the Microsoft.Network/virtualNetworks/read permission.
func (c *Client) GetSubnet(ctx context.Context, id SubnetID, options *GetSubnetOptions) (Subnet, error) {
	const op = "get subnet"
	if err := id.Validate(); err != nil {
		return Subnet{}, err
	}
	subnets, err := c.sharedSubnets(ctx, id)
	if err != nil {
		return Subnet{}, newError(op, id.String(), err)
	}
	if subnet, ok := subnets[strings.ToLower(id.Name)]; ok {
		return subnet, nil
	}
	return Subnet{}, &Error{
		Op: op, Origin: failure.OriginAzure, Resource: id.String(), Found: "the subnet does not exist in the virtual network",
		Remedy: "check the subnet name, or create the subnet" + failure.MayBeNew, Err: ErrNotFound,
	}
}

// networkKey is the cache key of a virtual network's subnets: its resource ID in lower case.
type networkKey string

// sharedSubnets is [Client.readSubnets] through the call's cache, so that a fleet with many subnets reads their
// network once. Another operation's read counts only if it shows the subnet, which may be new.
func (c *Client) sharedSubnets(ctx context.Context, id SubnetID) (map[string]Subnet, error) {
	if cache := pipeline.CallOf(ctx).Cache; cache != nil {
		var own bool
		value, err := cache(networkKey(strings.ToLower(id.network())), func() (any, error) {
			own = true
			return c.readSubnets(ctx, id)
		})
		subnets, _ := value.(map[string]Subnet)
		if _, shown := subnets[strings.ToLower(id.Name)]; shown || own {
			return subnets, err
		}
	}
	return c.readSubnets(ctx, id)
}

// readSubnets returns all subnets of a subnet's virtual network, by name in lower case.
func (c *Client) readSubnets(ctx context.Context, id SubnetID) (map[string]Subnet, error) {
	clients, err := clientsOf(c, id.SubscriptionID)
	if err != nil {
		return nil, err
	}
	resp, err := clients.networks.Get(wantObject(ctx), id.ResourceGroupName, id.VirtualNetworkName, nil)
	if err != nil {
		return nil, err
	}
	if err := compare(id.network(), resp.ID); err != nil {
		return nil, err
	}
	if resp.Properties == nil {
		return nil, &senselessReplyError{found: "the response does not contain the virtual network's properties", err: failure.ErrNotShown}
	}
	common := Subnet{ID: id, Location: deref(resp.Location), VirtualNetworkPolicies: string(deref(resp.Properties.PrivateEndpointVNetPolicies))}
	if normal, err := NormalizeLocation(common.Location); err == nil {
		common.Location = normal
	}
	for _, model := range resp.Properties.Subnets {
		common.VirtualNetworkEndpoints += len(deref(deref(model).Properties).PrivateEndpoints)
	}
	subnets := map[string]Subnet{}
	for _, model := range resp.Properties.Subnets {
		if model != nil {
			subnets[strings.ToLower(deref(model.Name))] = newSubnet(common, *model)
		}
	}
	return subnets, nil
}

// GetIPAddressAvailabilityOptions are the optional settings of [Client.GetIPAddressAvailability].
type GetIPAddressAvailabilityOptions struct {
	// placeholder for future options
}

// GetIPAddressAvailability reports whether a private IP address of a subnet's virtual network is neither in use
// nor reserved. It requires the Microsoft.Network/virtualNetworks/checkIpAddressAvailability/read permission.
func (c *Client) GetIPAddressAvailability(ctx context.Context, id SubnetID, address string, _ *GetIPAddressAvailabilityOptions) (available bool, _ error) {
	const op = "check IP address in"
	if err := id.Validate(); err != nil {
		return false, err
	}
	clients, err := clientsOf(c, id.SubscriptionID)
	if err != nil {
		return false, newError(op, id.String(), err)
	}
	resp, err := clients.networks.CheckIPAddressAvailability(ctx, id.ResourceGroupName, id.VirtualNetworkName, address, nil)
	if err == nil && resp.Available == nil {
		err = &senselessReplyError{found: "the response does not state whether the address is available", err: failure.ErrNotShown}
	}
	if err != nil {
		return false, newError(op, id.String(), err)
	}
	return *resp.Available, nil
}

// newSubnet adds a subnet's own properties to those that it has in common with the others of its network.
func newSubnet(common Subnet, model armnetwork.Subnet) Subnet {
	subnet := common
	if parsed, err := ParseSubnetID(deref(model.ID)); err == nil {
		subnet.ID = parsed
	} else if name := deref(model.Name); !strings.EqualFold(name, subnet.ID.Name) {
		subnet.ID.Name = name
	}
	properties := deref(model.Properties)
	subnet.NetworkPolicies = string(deref(properties.PrivateEndpointNetworkPolicies))
	for _, prefix := range append([]*string{properties.AddressPrefix}, properties.AddressPrefixes...) {
		if deref(prefix) != "" {
			subnet.AddressPrefixes = append(subnet.AddressPrefixes, *prefix)
		}
	}
	for _, configuration := range properties.IPConfigurations {
		// The address of a private link service is also listed for the service's network interface.
		if configuration != nil && !strings.Contains(strings.ToLower(deref(configuration.ID)), "/microsoft.network/privatelinkservices/") {
			subnet.AddressesInUse++
		}
	}
	return subnet
}

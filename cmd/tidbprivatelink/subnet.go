package main

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// shortSubnetHelp ends the description of each --subnet flag.
const shortSubnetHelp = "VNET/SUBNET in the resource group from --resource-group, then your profile, then the endpoint's resource ID"

// shortSubnet reports whether text has the form VNET/SUBNET.
func shortSubnet(text string) bool {
	text = typedID(text)
	return strings.Count(text, "/") == 1 && !strings.HasPrefix(text, "/")
}

// subnetID returns the ID of the subnet that text specifies. The flags and the defaults locate VNET/SUBNET.
func (n names) subnetID(d defaults, text string) (privatelink.SubnetID, error) {
	if text = typedID(text); !shortSubnet(text) {
		return privatelink.ParseSubnetID(text)
	}
	id := privatelink.SubnetID{SubscriptionID: cmp.Or(n.subscription, d.subscription), ResourceGroupName: cmp.Or(n.resourceGroup, d.resourceGroup)}
	id.VirtualNetworkName, id.Name, _ = strings.Cut(text, "/")
	if missing := missingFlags(id.SubscriptionID, id.ResourceGroupName); missing != "" {
		return id, misused("cannot locate subnet %q by name alone; pass its full resource ID, or add %s", text, missing)
	}
	return id, id.Validate()
}

// subnetFor is like subnetID for the subnet of the endpoint that text refers to. If text is a resource
// ID, it supplies what the flags and the defaults omit.
func (n names) subnetFor(d defaults, subnet, text string) (privatelink.SubnetID, error) {
	if id, err := privatelink.ParsePrivateEndpointID(typedID(text)); err == nil {
		if n.resourceGroup == "" && d.resourceGroup == "" {
			// The endpoint's resource group belongs to the endpoint's subscription.
			d.subscription, d.resourceGroup = id.SubscriptionID, id.ResourceGroupName
		}
		d.subscription = cmp.Or(d.subscription, id.SubscriptionID)
	}
	return n.subnetID(d, subnet)
}

// distantSubnet describes how a default has located VNET/SUBNET in another subscription or resource
// group than the resource ID in text has. Otherwise it returns "".
func (n names) distantSubnet(d defaults, subnet, text string) string {
	id, badID := privatelink.ParsePrivateEndpointID(typedID(text))
	selected, badSubnet := n.subnetFor(d, subnet, text)
	if badID != nil || badSubnet != nil || !shortSubnet(subnet) {
		return ""
	}
	var used, instead []string
	if n.subscription == "" && !strings.EqualFold(selected.SubscriptionID, id.SubscriptionID) {
		used, instead = append(used, "your default subscription"), append(instead, "subscription "+id.SubscriptionID)
	}
	if n.resourceGroup == "" && !strings.EqualFold(selected.ResourceGroupName, id.ResourceGroupName) {
		used, instead = append(used, "your profile's resource group"), append(instead, "resource group "+id.ResourceGroupName)
	}
	if used == nil {
		return ""
	}
	return fmt.Sprintf("subnet %s refers to %s in %s, but the endpoint's resource ID specifies %s",
		typedID(subnet), selected, strings.Join(used, " and "), strings.Join(instead, " and "))
}

// warnOfDistantSubnet warns at once, so that the user can stop the command.
func (n names) warnOfDistantSubnet(s *session, subnet, text string) {
	if problem := n.distantSubnet(s.defaults, subnet, text); problem != "" {
		s.warn(problem + "; to select a subnet, pass its resource ID with --subnet")
	}
}

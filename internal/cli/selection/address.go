package selection

import (
	"cmp"
	"errors"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// address is an ENDPOINT argument, completed as far as the flags and the defaults allow.
type address struct {
	// spec has the node group, the subnet from --subnet, and the known parts of the endpoint's ID.
	spec   endpoint.Spec
	flags  locate.Names
	byName bool
	// overridden is where the defaults would locate the name if a subnet had not overridden them, and
	// whyOverridden explains that. Both are zero if the defaults and the subnet agree.
	overridden    locate.Names
	whyOverridden string
	// otherProject means that a cluster name has selected a cluster outside the default project.
	otherProject bool
}

// needsSearch reports whether the endpoint's subscription or resource group is unknown.
func (a address) needsSearch() bool {
	return a.spec.EndpointID.SubscriptionID == "" || a.spec.EndpointID.ResourceGroupName == ""
}

// searchScope is where a search may select an endpoint. A default subscription only determines which
// subscription is listed, because a cluster can serve several.
func (a address) searchScope() locate.Names {
	return locate.Names{Subscription: a.flags.Subscription, ResourceGroup: a.spec.EndpointID.ResourceGroupName}
}

func newAddress(d locate.Defaults, n locate.Names, p locate.Properties, text string) (a address, err error) {
	a = address{flags: n, byName: locate.NameAlone(text)}
	if a.byName && p.Subnet == "" && n.Subscription == "" && d.SubscriptionErr != nil {
		return a, d.SubscriptionErr // the search for namesakes would cover the default subscription
	}
	knowsGroup := n.Subscription != "" && cmp.Or(n.ResourceGroup, d.ResourceGroup) != ""
	usesProfileSubnet := a.byName && p.Subnet == "" && !knowsGroup
	profileHasSubnetID := d.Subnet != "" && !locate.ShortSubnet(d.Subnet)
	if _, err := n.SubnetID(d, d.Subnet); err != nil && usesProfileSubnet && profileHasSubnetID {
		// Ignoring the subnet could select an endpoint in another subscription or resource group.
		return a, problem.Usagef("cannot locate %q, because your profile's subnet %q is not a valid subnet ID; correct it with 'config set subnet', or pass --subnet or the endpoint's resource ID", text, d.Subnet)
	}

	id, err := n.Locate(d, p, text)
	outsideDefault := d.Subscription != "" && !strings.EqualFold(d.Subscription, id.SubscriptionID)
	switch unnamed := new(locate.UnnamedError); {
	case errors.As(err, &unnamed):
		a.spec.EndpointID = id
		a.spec.NodeGroup, err = n.NodeGroupID(d)
		return a, cmp.Or(err, problem.InArgument("ENDPOINT", validatePartial(id)))
	case err != nil:
		return a, err
	case d.Subscription == "" && n.IgnoresProfileGroup(d, text, id):
		a.overridden = locate.Names{Subscription: id.SubscriptionID, ResourceGroup: d.ResourceGroup}
		a.whyOverridden = "your profile selects resource group " + d.ResourceGroup
	case usesProfileSubnet && n.Subscription == "" && outsideDefault:
		a.overridden = locate.Names{Subscription: d.Subscription, ResourceGroup: n.ResourceGroup}
		a.whyOverridden = "your profile's subnet is not in the default subscription " + d.Subscription
	}
	a.spec, err = n.Spec(d, p, id.String())
	return a, err
}

// validatePartial validates the parts of an ID that are known.
func validatePartial(id privatelink.PrivateEndpointID) error {
	id.SubscriptionID = cmp.Or(id.SubscriptionID, "00000000-0000-0000-0000-000000000000")
	id.ResourceGroupName = cmp.Or(id.ResourceGroupName, "unknown")
	return id.Validate()
}

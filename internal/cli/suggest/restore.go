package suggest

import (
	"cmp"
	"context"
	"net/netip"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// restore returns the command for an endpoint that was deleted in Azure. Only its registered IP address is
// still known, but not whether that address was static.
func (s Suggester) restore(ctx context.Context, spec endpoint.Spec, e endpoint.EndpointSnapshot) base.Suggestion {
	spec.MaxReplacements = 1
	registered := e.Connection.PrivateIPAddress
	address := cmp.Or(spec.PrivateIPAddress, registered)
	subnet, contains := s.likelySubnet(ctx, spec)
	if contains(address) {
		spec.SubnetID = subnet
		if free, err := s.session.Azure.GetIPAddressAvailability(ctx, subnet, address, nil); err == nil && !free {
			spec.PrivateIPAddress, address = "", ""
		}
	} else if spec.SubnetID.Name != "" {
		spec.PrivateIPAddress, address = "", ""
	}
	steps := "any --nic, --tag, --asg and --owner flags that it needs. "
	if address != "" && spec.PrivateIPAddress == "" {
		steps += "If its IP address was static, add --ip " + address + ". "
	}
	switch name := spec.SubnetID.VirtualNetworkName + "/" + spec.SubnetID.Name; {
	case spec.SubnetID.Name == "":
		steps += "Replace " + subnetPlaceholder + " with the resource ID of its subnet. "
	case registered != "" && !contains(registered):
		caution := "old IP address " + registered + " is outside the subnet " + name + ", so change --subnet unless you want to move the endpoint"
		steps += "Its " + caution + ". If that address was static, specify it with --ip. "
		if s.app.Output == output.FormatJSON { // it has the command without its introduction
			s.session.Warn("check the suggested command: the endpoint's " + caution)
		}
	case !s.subnetNamed: // overlapping networks contain the same addresses
		steps += "The subnet " + name + " is a guess from your defaults, so check that the endpoint belongs in that virtual network. "
	}
	steps += "To re-create the endpoint"
	return base.Suggestion{
		Purpose: "Azure no longer has the endpoint's settings, so add " + steps + losses(e),
		Short:   "Add " + steps,
		Command: s.connect(spec),
	}
}

// likelySubnet returns the spec's subnet, or else the default subnet, and a test of whether it contains an
// IP address. If the subnet cannot be read, only the spec's subnet is trusted.
func (s Suggester) likelySubnet(ctx context.Context, spec endpoint.Spec) (_ privatelink.SubnetID, contains func(string) bool) {
	fallback, _ := locate.Names{}.SubnetID(s.session.Defaults, s.session.Defaults.Subnet) // GetSubnet validates it
	subnet, err := s.session.Azure.GetSubnet(ctx, cmp.Or(spec.SubnetID, fallback), nil)
	if err != nil {
		return spec.SubnetID, func(string) bool { return spec.SubnetID.Name != "" }
	}
	return subnet.ID, func(text string) bool {
		address, _ := netip.ParseAddr(text) // no prefix contains the zero value
		return slices.ContainsFunc(subnet.AddressPrefixes, func(text string) bool {
			prefix, err := netip.ParsePrefix(text)
			return err == nil && prefix.Contains(address)
		})
	}
}

package fleetrun

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetdoc"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// checkEntry rejects an entry that does not state where its endpoint is.
func (o Options) checkEntry(name string, s settings) error {
	d := o.Simulator
	byName := locate.NameAlone(name) // a resource ID has a subscription and a group, which also locate VNET/SUBNET
	needsSubscription := byName && locate.ShortSubnet(s.Subnet)
	needsGroup := needsSubscription || byName && o.RequireGroup

	var missing omissions
	if cmp.Or(s.Cluster, d.Cluster) == "" {
		missing.add("cluster", "{File.Defaults.Cluster}")
	}
	if needsSubscription && cmp.Or(s.Subscription, d.Subscription) == "" {
		missing.add("subscription", "{File.Defaults.Subscription}")
	}
	if needsGroup && cmp.Or(s.ResourceGroup, d.SubnetGroup) == "" {
		missing.add("resourceGroup", "{File.Defaults.ResourceGroup}")
	}
	if cmp.Or(s.Subnet, d.Subnet) == "" {
		missing.add("subnet", "{File.Defaults.Subnet}")
	}
	return missing.rejection("the entry", `the entry or to "defaults"`)
}

// checkTeardown rejects a file without entries that does not state where to search for the fleet's endpoints.
func (o Options) checkTeardown(f *fleetdoc.File) error {
	var missing omissions
	selectsClusters := o.AllClusters || len(f.Clusters) > 0
	if !selectsClusters && o.sharedCluster(f) == "" {
		missing.add("cluster", "{File.Defaults.Cluster}")
	}
	if o.sharedGroup(f).SubscriptionID == "" {
		if s := o.shared(f); s.Subnet != "" && !locate.ShortSubnet(s.Subnet) {
			_, malformed := s.SubnetID(o.Simulator, s.Subnet) // a valid resource ID would state the subscription
			return problem.InArgument("subnet", malformed)
		}
		missing.add("subscription", "{File.Defaults.Subscription}")
	}
	return missing.rejection("the fleet file has no entries, and", `"defaults"`)
}

// omissions are the required fields that neither the file nor a flag sets.
type omissions struct{ fields, terms []string }

func (m *omissions) add(field, term string) {
	m.fields, m.terms = append(m.fields, strconv.Quote(field)), append(m.terms, term)
}

// rejection returns nil if nothing is omitted. The remedy must suggest no value, because a stated value is taken
// literally. It offers flags first, because a field would point every environment of a shared file to one place.
// Go has no flags that limit a deletion, so its remedy also asks for a separate fleet name.
func (m *omissions) rejection(subject string, place failure.Advice) error {
	if len(m.fields) == 0 {
		return nil
	}
	found := subject + " lacks " + strings.Join(m.fields, ", ") + "; profiles and environment variables do not apply to a fleet"
	return problem.Invalid("check settings", found,
		"if the file serves several environments, give each run its own [{File.Name}, ]"+failure.Advice(strings.Join(m.terms, ", "))+
			". Otherwise, add the fields to "+place+". For existing endpoints, copy the values from {Export}, "+
			"because other values create or delete other endpoints. Then check that {NewPlan} shows no unexpected change")
}

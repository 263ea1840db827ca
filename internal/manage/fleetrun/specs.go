package fleetrun

import (
	"cmp"
	"errors"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetdoc"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/prune"
)

// settings are what the flags and the file specify for an entry, without the environment and the profile.
type settings struct {
	locate.Names
	locate.Properties
}

// with returns the settings of an entry, with s as their defaults.
func (s settings) with(e fleetdoc.Entry) settings {
	if e.Cluster != "" {
		s.Cluster, s.NodeGroup = e.Cluster, "" // a node group belongs to one cluster
	}
	s.NodeGroup, s.Subscription = cmp.Or(e.NodeGroup, s.NodeGroup), cmp.Or(e.Subscription, s.Subscription)
	s.ResourceGroup, s.Subnet = cmp.Or(e.ResourceGroup, s.ResourceGroup), cmp.Or(e.Subnet, s.Subnet)
	s.Message, s.IP, s.NIC, s.MaxReplacements = cmp.Or(e.Message, s.Message), e.IP, e.NIC, e.MaxReplacements
	s.SecurityGroups = slices.Concat(s.SecurityGroups, e.ApplicationSecurityGroups)
	if len(s.Tags) == 0 {
		s.Tags = e.Tags
	} else {
		s.Tags = locate.MergedTags(s.Tags, e.Tags)
	}
	return s
}

// shared returns the settings of the flags and the file's defaults.
func (o Options) shared(f *fleetdoc.File) settings {
	defaults := f.Defaults
	defaults.NodeGroup = cmp.Or(defaults.NodeGroup, o.Flags.NodeGroup)
	return settings{o.Flags, locate.Properties{Subnet: o.Subnet, UpdateTags: f.UpdatesTags()}}.with(defaults)
}

// stated returns the settings of entry i.
func (r *Run) stated(i int) settings { return r.options.shared(r.file).with(r.file.Endpoints[i]) }

// Specs returns the spec of each entry, without a request. It reports the mistakes of all entries at once.
func (o Options) Specs(f *fleetdoc.File) ([]endpoint.Spec, error) {
	var problems fleetdoc.Problems
	specs, first := make([]endpoint.Spec, len(f.Endpoints)), map[string]int{}
	for i, entry := range f.Endpoints {
		spec, err := o.spec(entry.Endpoint, o.shared(f).with(entry))
		if key := inventory.Key(spec.EndpointID); err == nil && first[key] > 0 {
			err = problem.Usagef("duplicate of entry %d", first[key])
		} else if err == nil {
			first[key] = i + 1
		}
		problems.Add(f.Where(i), err)
		specs[i] = spec
	}
	return specs, problems.Rejection()
}

// spec reports missing settings itself, because package locate would ask for flags instead of fields.
func (o Options) spec(name string, s settings) (endpoint.Spec, error) {
	const op = "check settings"
	if name == "" {
		return endpoint.Spec{}, problem.Usagef(`the required field "endpoint" is missing`)
	}
	var noCluster error
	if cmp.Or(s.Cluster, o.Defaults.Cluster) == "" {
		noCluster = problem.Invalid(op, "no cluster specified", `set "cluster" in the entry or in "defaults"[, or use {File.Defaults.Cluster}]`)
	}
	subnet := cmp.Or(s.Subnet, o.Defaults.Subnet)
	id, badSubnet := s.SubnetFor(o.Defaults, subnet, name)
	switch {
	case subnet == "":
		badSubnet = problem.Invalid(op, "no subnet specified", `set "subnet" in the entry or in "defaults"[, or use {File.Defaults.Subnet}; VNET/SUBNET also requires {File.Defaults.Subscription} and {File.Defaults.ResourceGroup}]`)
	case locate.ShortSubnet(subnet) && (id.SubscriptionID == "" || id.ResourceGroupName == ""):
		badSubnet = problem.Invalid(op, "cannot locate a subnet by name alone",
			`use its resource ID, or set "subscription" and "resourceGroup" in the file[ or with {File.Defaults.Subscription} and {File.Defaults.ResourceGroup}]`)
	default:
		badSubnet = problem.InArgument("subnet", badSubnet)
	}
	if err := errors.Join(noCluster, badSubnet); err != nil {
		return endpoint.Spec{}, err
	}
	if _, err := s.ParseEndpoint(o.Defaults, id, name); err != nil {
		return endpoint.Spec{}, problem.InArgument("endpoint", err)
	}
	return s.NewSpec(o.Defaults, s.Properties, name)
}

// scope returns where the run searches for endpoints to delete.
func (r *Run) scope(listed []endpoint.Spec) prune.Scope {
	o, d, s := r.options, r.options.Defaults, r.options.shared(r.file)
	scope := prune.Scope{Listed: listed, DeleteListed: o.Delete, AllClusters: o.AllClusters, Cluster: r.sharedCluster(), Clusters: r.file.Clusters}
	subnet, _ := s.SubnetID(d, cmp.Or(s.Subnet, d.Subnet)) // it only helps to find the subscription and resource group
	scope.ResourceGroup.SubscriptionID, scope.ResourceGroup.ResourceGroup = s.Placement(d, subnet)
	if s.Subscription != "" {
		return scope // the user's defaults may belong to another environment with the same fleet name
	}
	// The fleet may have been applied with the default subscription or with the profile's subnet.
	scope.Candidates = []inventory.Scope{{SubscriptionID: d.Subscription, ResourceGroup: cmp.Or(s.ResourceGroup, d.ResourceGroup)}}
	if subnet, err := s.SubnetID(d, d.Subnet); err == nil {
		scope.Candidates = append(scope.Candidates, inventory.Scope{SubscriptionID: subnet.SubscriptionID, ResourceGroup: cmp.Or(s.ResourceGroup, subnet.ResourceGroupName)})
	}
	return scope
}

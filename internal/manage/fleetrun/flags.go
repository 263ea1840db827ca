package fleetrun

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetdoc"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// defaultFlag is a CLI flag that looks like a filter, but only sets a default for the entries.
type defaultFlag struct {
	name, field, given string
	of                 func(settings) string
}

// defaultFlags returns the flags of this kind that are set.
func (o Options) defaultFlags() []defaultFlag {
	return slices.DeleteFunc([]defaultFlag{
		{"cluster", "cluster", o.Flags.Cluster, func(s settings) string { return s.Cluster }},
		{"node-group", "nodeGroup", o.Flags.NodeGroup, func(s settings) string { return s.NodeGroup }},
		{"subscription", "subscription", o.Flags.Subscription, func(s settings) string { return s.Subscription }},
		{"resource-group", "resourceGroup", o.Flags.ResourceGroup, func(s settings) string { return s.ResourceGroup }},
		{"subnet", "subnet", o.Subnet, func(s settings) string { return s.Subnet }},
	}, func(flag defaultFlag) bool { return flag.given == "" })
}

// contradicts reports whether the settings have another value than the flag.
func (f defaultFlag) contradicts(s settings) bool {
	return f.of(s) != "" && !strings.EqualFold(f.of(s), f.given)
}

// checkFlags rejects flags that contradict the file's defaults. Letting either one override the other
// could send the whole fleet to a cluster or network that the user did not intend.
func (r *Run) checkFlags() error {
	var problems fleetdoc.Problems
	defaults := settings{}.with(r.file.Defaults)
	for _, flag := range r.options.defaultFlags() {
		if flag.contradicts(defaults) {
			problems.Add(r.file.WhereDefaults(), problem.Usagef("%s is %q, but --%s is %q; remove one of them", flag.field, flag.of(defaults), flag.name, flag.given))
		}
	}
	return problems.Rejection()
}

// unused reports whether every entry overrides a flag.
func (r *Run) unused(flag defaultFlag) bool {
	shared := r.options.shared(r.file)
	uses := func(e fleetdoc.Entry) bool { return strings.EqualFold(flag.of(shared.with(e)), flag.given) }
	return len(r.file.Endpoints) > 0 && !slices.ContainsFunc(r.file.Endpoints, uses)
}

// unusedFlags returns a warning for each flag that every entry overrides.
func (r *Run) unusedFlags() (warnings []Warning) {
	for _, flag := range r.options.defaultFlags() {
		if r.unused(flag) {
			warnings = append(warnings, Warning{Text: failure.Advicef(
				"every entry overrides --%s; the flag only sets a default, and does not limit which endpoints are connected", flag.name)})
		}
	}
	return warnings
}

// checkWithinFlags rejects a run that would delete an endpoint which a flag excludes.
func (r *Run) checkWithinFlags() error {
	var flags []string
	names := map[string]string{} // by resource ID
	for _, flag := range r.options.defaultFlags() {
		for _, target := range r.deletions.Targets {
			if id := target.Spec.EndpointID; target.Err == nil && flag.contradicts(r.placeOf(target.Spec)) {
				flags, names[id.String()] = append(flags, "--"+flag.name), id.ResourceGroupName+"/"+id.Name
			}
		}
	}
	if len(names) == 0 {
		return nil
	}
	found := "the deletions include endpoints outside " + strings.Join(slices.Compact(flags), " or ") + ", so nothing was changed: "
	return problem.Invalid(opPlanDeletions, found+listOf(slices.Collect(maps.Values(names))).String(),
		`a flag only sets a default. These endpoints may be in use by another environment with the same fleet name, `+
			`so give each environment its own name. To keep them in this fleet, list them in the file and use {PlanOptions.Prune}. `+
			`If nobody needs them, move the flag's value to "defaults" in the file`)
}

// placeOf returns where an endpoint to delete is, for comparison with the flags.
func (r *Run) placeOf(spec endpoint.Spec) (s settings) {
	if !r.options.AllClusters {
		s.Cluster = spec.NodeGroup.Cluster
	}
	if !r.options.AllClusters || !r.otherCluster(spec.NodeGroup.Cluster) {
		s.NodeGroup = cmp.Or(spec.NodeGroup.ID, "the default node group")
	}
	s.Subscription, s.ResourceGroup = spec.EndpointID.SubscriptionID, spec.EndpointID.ResourceGroupName
	if r.options.Prune {
		return s // a move to another subnet ends by pruning the endpoints in the old subnet
	}
	// VNET/SUBNET can be in another resource group for each entry, so only its two names are compared.
	actual := spec.SubnetID
	group := locate.Names{Subscription: actual.SubscriptionID, ResourceGroup: actual.ResourceGroupName}
	if given, err := group.SubnetID(locate.Defaults{}, r.options.Subnet); err == nil && !given.Equal(actual) {
		s.Subnet = actual.String()
	}
	return s
}

// otherCluster reports whether a cluster is known to differ from the cluster that --node-group refers to.
func (r *Run) otherCluster(id string) bool {
	cluster := r.options.sharedCluster(r.file)
	return cluster != "" && cluster != id
}

// nameDefaultNodeGroups adds the node group's ID to each deletion that omits it, for comparison with --node-group.
func (r *Run) nameDefaultNodeGroups(ctx context.Context) {
	if r.options.Flags.NodeGroup == "" {
		return
	}
	for i, target := range r.deletions.Targets {
		if target.Err == nil && !r.otherCluster(target.Spec.NodeGroup.Cluster) {
			r.deletions.Targets[i].Spec = r.withNodeGroup(ctx, target.Spec)
		}
	}
}

package fleetrun

import (
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// NeedsCleanup reports whether the run may have left registrations that another run would not delete.
func (r *Run) NeedsCleanup() bool { return len(r.leftovers) > 0 }

// cleanupWarnings returns at most one warning about the registrations without a private endpoint.
func (r *Run) cleanupWarnings() []Warning {
	switch {
	case len(r.deletions.Orphans) > 0:
		return []Warning{r.orphanWarning()}
	case len(r.leftovers) == 0:
		return nil
	}
	var names []string
	for _, spec := range r.leftovers {
		names = append(names, spec.EndpointID.Name)
	}
	return []Warning{{Text: listOf(names) + stillRegistered + awaitAzure, Leftovers: r.leftovers}}
}

const (
	stillRegistered = ": still registered in TiDB Cloud, but the private endpoint may be gone, and without its tags the fleet cannot delete the registration"
	awaitAzure      = "; wait a minute for Azure to finish deleting" // until then, an audit has no finding
)

// orphanWarning returns the warning about the registrations that the plan has found. They may be anybody's, so
// its audit does not override the check of their host names. That audit also finds the run's own leftovers.
func (r *Run) orphanWarning() Warning {
	var names, clusters, subscriptions []string
	add := func(id privatelink.PrivateEndpointID, group endpoint.NodeGroupID) {
		names = append(names, id.Name)
		clusters = append(clusters, group.Cluster)
		subscriptions = append(subscriptions, strings.ToLower(id.SubscriptionID))
	}
	for _, o := range r.deletions.Orphans {
		add(o.PrivateEndpointID, o.NodeGroup)
	}
	for _, spec := range r.leftovers {
		add(spec.EndpointID, spec.NodeGroup)
	}
	text := listOf(names) + stillRegistered
	if len(r.leftovers) > 0 {
		text += awaitAzure + "[. A host name that may still work needs a second step with {DeleteFindingsOptions.HostNamesUnused}]"
	}
	slices.Sort(clusters)
	slices.Sort(subscriptions)
	return Warning{
		Text:    text + "; to check and delete such registrations, ",
		Cleanup: &endpoint.AuditScope{ClusterIDs: slices.Compact(clusters), SubscriptionIDs: slices.Compact(subscriptions)},
	}
}

// warnOfUnchecked warns of the registrations that the plan could not check.
func (r *Run) warnOfUnchecked() {
	unchecked := groups{}
	for _, o := range r.deletions.Unchecked {
		unchecked.add(o.NodeGroup.Cluster, endpoint.Spec{EndpointID: o.PrivateEndpointID})
	}
	r.warnOfEach(unchecked, "may have a leftover registration at cluster %s, whose endpoint service could not be read; unless that cluster is being deleted, check it with {Client.Audit}")
}

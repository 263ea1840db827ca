package fleetrun

import (
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// NeedsCleanup reports whether the run may have left registrations that another run would not delete.
func (r *Run) NeedsCleanup() bool { return len(r.leftovers) > 0 }

// cleanupWarnings returns the warnings about the registrations without a private endpoint. The run's own
// leftovers come first, because the audit for the others would find them too.
func (r *Run) cleanupWarnings() (warnings []Warning) {
	if len(r.leftovers) > 0 {
		var names []string
		for _, spec := range r.leftovers {
			names = append(names, spec.EndpointID.Name)
		}
		warnings = append(warnings, Warning{Text: listOf(names) + stillRegistered, Leftovers: r.leftovers})
	}
	if len(r.deletions.Orphans) > 0 {
		warnings = append(warnings, r.orphanWarning())
	}
	return warnings
}

const stillRegistered = ": still registered in TiDB Cloud, but the private endpoint may be gone, and without its tags the fleet cannot delete the registration"

// orphanWarning returns the warning about the registrations that the plan has found. They may be anybody's, so
// it does not offer to override the check of their host names.
func (r *Run) orphanWarning() Warning {
	var names, clusters, subscriptions []string
	for _, o := range r.deletions.Orphans {
		names = append(names, o.Name)
		clusters = append(clusters, o.NodeGroup.Cluster)
		subscriptions = append(subscriptions, strings.ToLower(o.SubscriptionID))
	}
	slices.Sort(clusters)
	slices.Sort(subscriptions)
	return Warning{
		Text:    listOf(names) + stillRegistered + "; to check and delete such registrations, ",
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

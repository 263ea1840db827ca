package fleetrun

import (
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// NeedsCleanup reports whether the run may have left registrations that another run would not delete.
func (r *Run) NeedsCleanup() bool { return len(r.leftovers) > 0 }

// cleanupWarning returns one warning about all registrations without a private endpoint, whether the plan
// has found them or this run has left them. It returns nil if there are none.
func (r *Run) cleanupWarning() []Warning {
	orphans := slices.Clone(r.leftovers)
	for _, o := range r.deletions.Orphans {
		orphans = append(orphans, endpoint.Spec{EndpointID: o.PrivateEndpointID, NodeGroup: o.NodeGroup})
	}
	if len(orphans) == 0 {
		return nil
	}
	var names, clusters, subscriptions []string
	for _, spec := range orphans {
		names = append(names, spec.EndpointID.Name)
		clusters = append(clusters, spec.NodeGroup.Cluster)
		subscriptions = append(subscriptions, strings.ToLower(spec.EndpointID.SubscriptionID))
	}
	slices.Sort(clusters)
	slices.Sort(subscriptions)
	return []Warning{{
		Text:    listOf(names) + ": still registered in TiDB Cloud, but the private endpoint may be gone, and without its tags the fleet cannot delete the registration; to check and delete such registrations, ",
		Cleanup: &endpoint.AuditScope{ClusterIDs: slices.Compact(clusters), SubscriptionIDs: slices.Compact(subscriptions)},
	}}
}

// warnOfUnchecked warns of the registrations that the plan could not check.
func (r *Run) warnOfUnchecked() {
	unchecked := groups{}
	for _, o := range r.deletions.Unchecked {
		unchecked.add(o.NodeGroup.Cluster, endpoint.Spec{EndpointID: o.PrivateEndpointID})
	}
	r.warnOfEach(unchecked, "may have a leftover registration at cluster %s, whose endpoint service could not be read; unless that cluster is being deleted, check it with {Client.Audit}")
}

package fleetrun

import (
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// NeedsCleanup reports whether the run may have left registrations that another run would not delete.
func (r *Run) NeedsCleanup() bool { return len(r.leftovers) > 0 }

// cleanupWarnings returns at most one warning that advises deleting registrations without a private endpoint.
func (r *Run) cleanupWarnings() []Warning {
	var orphans []endpoint.Spec
	for _, o := range r.deletions.Orphans {
		if !o.Outside {
			orphans = append(orphans, endpoint.Spec{EndpointID: o.PrivateEndpointID, NodeGroup: o.NodeGroup})
		}
	}
	switch {
	case len(orphans) > 0:
		return []Warning{r.orphanWarning(orphans)}
	case len(r.leftovers) == 0:
		return nil
	}
	return []Warning{{Text: nameList(r.leftovers) + stillRegistered + awaitAzure, Leftovers: r.leftovers}}
}

func nameList(specs []endpoint.Spec) failure.Advice {
	var names []string
	for _, spec := range specs {
		names = append(names, spec.EndpointID.Name)
	}
	return listOf(names)
}

const (
	stillRegistered = ": still registered in TiDB Cloud, but the private endpoint may be gone, and without its tags the fleet cannot delete the registration"
	awaitAzure      = "; wait until Azure has finished deleting" // until then, an audit has no finding
)

// orphanWarning returns the warning about the registrations that the plan has found. They may be anybody's, so
// its audit does not override the check of their host names. That audit also selects the run's own leftovers.
func (r *Run) orphanWarning(found []endpoint.Spec) Warning {
	orphans := slices.Concat(found, r.leftovers)
	text := nameList(orphans) + stillRegistered
	if len(r.leftovers) > 0 {
		text += awaitAzure + "[. A host name that may still work needs a second step with {DeleteFindingsOptions.HostNamesUnused}]"
	}
	return Warning{Text: text + "; make sure that none is another team's. Then, to check and delete them, ", Orphans: orphans}
}

// warnOfOutsideOrphans warns of the registrations that may be another team's. It advises no deletion.
func (r *Run) warnOfOutsideOrphans() {
	outside := groups{}
	for _, o := range r.deletions.Orphans {
		if o.Outside {
			outside[o.NodeGroup.Cluster] = append(outside[o.NodeGroup.Cluster], o.String()) // an entry can have the same name
		}
	}
	r.warnOfEach(outside, "still registered at cluster %s, but the private endpoint may be gone. A registration outside the fleet's resource groups may be another team's; check your own with {Client.Audit}")
}

// warnOfUnchecked warns of the registrations that the plan could not check.
func (r *Run) warnOfUnchecked() {
	unchecked := groups{}
	for _, o := range r.deletions.Unchecked {
		unchecked.add(o.NodeGroup.Cluster, endpoint.Spec{EndpointID: o.PrivateEndpointID})
	}
	r.warnOfEach(unchecked, "may have a leftover registration at cluster %s, whose endpoint service could not be read; unless that cluster is being deleted, check it with {Client.Audit}")
}

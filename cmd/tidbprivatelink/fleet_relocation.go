package main

import (
	"context"
	"errors"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// checkRelocation rejects entries that the profile's resource group would move out of their subnet's
// group. Applying them would create each endpoint again, and pruning would delete the original.
func (r *fleetRun) checkRelocation(ctx context.Context, specs []endpoint.Spec) error {
	n, w := r.file.withDefaults(r.options.names, r.options.wish)
	var problems entryProblems
	groups := map[string]groupListing{}
	for i, spec := range specs {
		entry, group := r.file.Endpoints[i], spec.SubnetID.ResourceGroupName
		if stated, _ := entry.over(n, w); stated.resourceGroup != "" || !nameAlone(entry.Endpoint) || strings.EqualFold(spec.EndpointID.ResourceGroupName, group) {
			continue
		}
		id := privatelink.PrivateEndpointID{SubscriptionID: spec.SubnetID.SubscriptionID, ResourceGroupName: group, Name: spec.EndpointID.Name}
		key := strings.ToLower(id.SubscriptionID + "/" + group)
		if _, read := groups[key]; !read {
			groups[key] = r.session.listGroup(ctx, id)
		}
		existing, err := groups[key].endpoints[strings.ToLower(id.Name)], groups[key].err
		if groups[key].denied {
			existing, err = r.session.completed(ctx, id, existing, false)
		}
		if err != nil && !errors.Is(err, endpoint.ErrPermission) { // the role need not cover endpoints in the subnet's group
			return err
		}
		if ownertag.Owns(r.file.Name, existing.Tags) {
			problems.add(r.file.where(i), misused(`the fleet owns this endpoint in resource group %s, but your profile selects resource group %s, so nothing was changed; to keep the endpoint, set "resourceGroup: %[1]s" in the entry or in "defaults"`,
				group, spec.EndpointID.ResourceGroupName))
		}
	}
	return problems.usageError()
}

// checkEmptyFields rejects an entry with an empty field if pruning would delete an endpoint with the
// entry's name. An unset template variable has then moved the entry to a default location.
func (r *fleetRun) checkEmptyFields(specs []endpoint.Spec) error {
	if !r.options.prune {
		return nil
	}
	pruned := map[string]bool{}
	for _, target := range r.deletions.Targets {
		pruned[strings.ToLower(target.Spec.EndpointID.Name)] = true
	}
	var problems entryProblems
	for i, spec := range specs {
		if pruned[strings.ToLower(spec.EndpointID.Name)] {
			problems.add(r.file.where(i), r.file.emptyFields[i])
		}
	}
	return usage("--file "+r.options.file, problems.usageError())
}

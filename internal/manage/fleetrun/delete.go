package fleetrun

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/effects"
	"github.com/tidb-azure/tidbprivatelink/internal/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetdoc"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/prune"
	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// findDeletions finds what Prune or Delete would delete.
func (r *Run) findDeletions(ctx context.Context, listed []endpoint.Spec) (err error) {
	r.listed = map[string]bool{}
	for _, spec := range listed {
		r.listed[inventory.Key(spec.EndpointID)] = true
	}
	scope := r.scope(listed)
	if len(listed) == 0 && scope.ResourceGroup.SubscriptionID == "" {
		return r.options.Wording.reject(`cannot search for the fleet's endpoints because no subscription is specified; [use {subscription}, or ]set "subscription" under "defaults" in the file`)
	}
	if r.deletions, err = r.fleet.Plan(ctx, scope); err != nil {
		return err
	}
	otherCluster := r.options.Wording.format("%w (%s); to delete the endpoint, check that no other fleet has the same name, then add the cluster to a top-level \"clusters\" list in the file, or pass {all-clusters}")
	for i, target := range r.deletions.Targets {
		if errors.Is(target.Err, prune.ErrOtherCluster) {
			r.deletions.Targets[i].Err = fmt.Errorf(otherCluster, target.Err, target.Spec.NodeGroup.Cluster)
		}
	}
	r.warnOfLeftovers()
	return nil
}

// ignoreOtherClusters drops the endpoints at other clusters from the plan, if the file lists its clusters.
func (r *Run) ignoreOtherClusters() {
	if len(r.file.Clusters) == 0 {
		return
	}
	ignored := groups{}
	r.deletions.Targets = slices.DeleteFunc(r.deletions.Targets, func(t prune.Target) bool {
		outside := errors.Is(t.Err, prune.ErrOtherCluster)
		if outside {
			ignored.add(t.Spec.NodeGroup.Cluster, t.Spec)
		}
		return outside
	})
	r.warnOfEach(ignored, `tagged with this fleet's name but ignored, because the file does not use cluster %s; to delete such an endpoint, add the cluster to "clusters"`)
}

// warnOfLeftovers warns of what the deletions would leave, or could miss.
func (r *Run) warnOfLeftovers() {
	namesOf := func(ids []privatelink.PrivateEndpointID) (names []string) {
		for _, id := range ids {
			names = append(names, id.Name)
		}
		return names
	}
	plan := r.deletions
	r.warnOf(namesOf(plan.Unowned), "listed in the file but not owned by this fleet, and therefore not deleted; to delete such an endpoint, use {disconnect}")
	r.warnOf(namesOf(plan.Missing), "listed in the file but not found in Azure; if such an endpoint was created recently, wait and {again}")
	for _, o := range plan.Unchecked {
		r.warnf("%s may have a leftover registration at cluster %s, whose endpoint service could not be read; unless that cluster is being deleted, check it with {audit}",
			o.PrivateEndpointID, o.NodeGroup.Cluster)
	}
	const orphaned = "%s is registered in TiDB Cloud, but the registered endpoint was not found in Azure or could not be read, so its owner is unknown; "
	for _, o := range plan.Orphans {
		if o.Reused { // Disconnect rejects an endpoint of another service
			r.warnf(orphaned+"the name is now used for another cluster or node group, so delete the registration at node group %s of cluster %s on the Networking page of the TiDB Cloud console",
				o.PrivateEndpointID, o.NodeGroup.ID, o.NodeGroup.Cluster)
		} else {
			r.warnf(orphaned+"if {audit} confirms that the endpoint is missing, %s",
				o.PrivateEndpointID, r.options.Wording.howToDisconnect(endpoint.Spec{EndpointID: o.PrivateEndpointID, NodeGroup: o.NodeGroup}))
		}
	}
	if len(plan.Denied) > 0 {
		cause, _ := r.options.Wording.describe(plan.Denied[0])
		r.warnf("the search skipped the projects that the API key is not allowed to list or read, so the fleet's endpoints there may be missed: %s", cause)
	}
	if n := len(plan.Unsearched); n > 0 {
		r.warnf("your Azure credential cannot list the endpoints in %s (%s); if the fleet has endpoints there, they are found only if you can read them",
			problem.Counted(n, "subscription"), strings.Join(plan.Unsearched, ", "))
	}
}

// Deletions returns the number of endpoints that the run would delete, and the number that the fleet owns.
func (r *Run) Deletions() (deleted, owned int) {
	deleted = r.deletions.Deletions()
	return deleted, deleted + r.deletions.Kept
}

// CheckLimit rejects a run that deletes too many endpoints. A truncated file is often valid YAML, so
// only its effect can show the mistake.
func (r *Run) CheckLimit() error {
	deleted, owned := r.Deletions()
	for _, target := range r.deletions.Targets {
		if target.OnlyRegistered {
			deleted-- // it has no connections to lose
		}
	}
	switch o := r.options; {
	case o.MaxDeletions != nil && deleted > *o.MaxDeletions:
		return o.Wording.reject("the number of endpoints to delete is %d, but {max-deletions} is %d; nothing was changed", deleted, *o.MaxDeletions)
	case o.MaxDeletions == nil && o.Prune && 2*deleted > owned:
		return o.Wording.reject("pruning would delete %d of the %d endpoints that fleet %q owns, so nothing was changed; check that the file is complete, then pass {max-deletions} %d",
			deleted, owned, r.file.Name, deleted)
	}
	return nil
}

// FindObstacles adds warnings about locks and missing permissions to the planned deletions. It takes
// requests for each endpoint, so call it only if somebody will review the plan.
func (r *Run) FindObstacles(ctx context.Context) {
	if r.CheckLimit() == nil {
		r.fleet.AddWarnings(ctx, r.deletions.Targets)
	}
}

// PlanDeletions returns the plan of each deletion. An item with an error is not deleted.
func (r *Run) PlanDeletions() []Item {
	var items []Item
	for _, t := range r.deletions.Targets {
		item := Item{Spec: t.Spec, Location: fleetdoc.Unlisted(t.Spec.EndpointID.Name), Owner: ownertag.Value(t.Tags, ownertag.Fleet), Tags: t.Tags, Err: t.Err, deletion: true}
		item.Endpoint = endpoint.EndpointSnapshot{ID: t.Spec.EndpointID, SubnetID: t.Spec.SubnetID, PrivateIPAddress: t.Address}
		if t.Err == nil {
			item.Actions, item.Warnings = t.Actions(), t.Warnings
		}
		items = append(items, item)
	}
	return items
}

// delete deletes the planned endpoints if allowed, which runs after all other preparations, returns true.
func (r *Run) delete(ctx context.Context, progress Progress, allowed func(checkTargets func()) bool) []Item {
	items := r.PlanDeletions()
	if len(items) == 0 {
		return nil
	}
	nodeGroups := map[endpoint.NodeGroupID]endpoint.NodeGroupID{} // nothing can be read after an interruption
	for _, item := range pending(items) {
		if _, known := nodeGroups[item.Spec.NodeGroup]; !known {
			nodeGroups[item.Spec.NodeGroup] = r.withNodeGroup(ctx, item.Spec).NodeGroup
		}
	}
	guard := func(checkTargets func()) error {
		defer progress.begin(len(items), "deleted")
		if !allowed(checkTargets) { // an old endpoint must keep working if the entry that replaces it has failed
			return errors.New(r.options.Wording.format("not deleted, because a listed endpoint could not be connected; fix that endpoint and {again}"))
		}
		return nil
	}
	defer progress.end()
	ctx, record := effects.NewContext(ctx)
	for i, err := range r.fleet.Delete(ctx, r.deletions.Targets, guard) {
		items[i].Err = err
		progress.done(ctx, items[i])
	}
	var unfinished []string
	for _, item := range items {
		if did := record.Of(item.Spec.EndpointID); item.Err != nil {
			if did.PrivateEndpoint == effects.Deleted || did.Registration == effects.Deleted {
				unfinished = append(unfinished, item.Spec.EndpointID.Name)
			}
			item.Spec.NodeGroup = nodeGroups[item.Spec.NodeGroup]
			r.warnOfFailedDeletion(ctx, item, did, r.listed[inventory.Key(item.Spec.EndpointID)])
		}
	}
	r.warnOf(unfinished, "reported as not deleted, but a cloud has accepted the deletion, so database connections may already be lost")
	return items
}

// warnOfFailedDeletion warns of a deletion that another run may not finish, because the file does not list it.
func (r *Run) warnOfFailedDeletion(ctx context.Context, item Item, did effects.Endpoint, listed bool) {
	err := item.Err
	interrupted := ctx.Err() != nil && (errors.Is(err, ctx.Err()) || errors.Is(err, context.Cause(ctx)) || errors.Is(err, endpoint.ErrTemporary))
	if ctx.Err() != nil && !interrupted && errors.As(err, new(*endpoint.Error)) { // the interruption would hide it
		cause, remedy := r.options.Wording.describe(err)
		r.warnf("%s", strings.TrimSuffix(strings.TrimSuffix(cause, ".")+"; "+remedy, "; "))
	}
	if halfway := did.MayHaveDeleted() && (did.PrivateEndpoint != effects.Deleted || did.Registration != effects.Deleted); halfway && !listed && !errors.Is(err, endpoint.ErrMismatch) {
		r.warnf("the deletion of %s did not finish, so the private endpoint or its registration may remain, and another run may not find it; to finish the deletion, %s",
			item.Spec.EndpointID.Name, r.options.Wording.howToDisconnect(item.Spec))
	}
}

// Package prune decides which private endpoints a named fleet owns, and deletes the ones that it no
// longer lists.
//
// A fleet owns only the endpoints that it created or adopted. It records that in two Azure tags, so it needs
// no state file. All deletions go through package endpoint.
package prune

import (
	"context"
	"errors"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/bulk"
	"github.com/tidb-azure/tidbprivatelink/internal/clientext"
	"github.com/tidb-azure/tidbprivatelink/internal/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Fleet is a named fleet and the client that manages it. A fleet without a
// name owns nothing, and only keeps replaced endpoints in their fleets.
type Fleet struct {
	Name   string
	Client *endpoint.Client
	// Concurrency limits the concurrent requests to each cloud, excluding bulk reads; 0 is the default.
	Concurrency int
	// Abort, unless it is nil, makes [Fleet.Delete] treat a cancellation like a deadline. Closing it then ends
	// the grace period.
	Abort <-chan struct{}
	// Finishing, unless it is nil, is called when [Fleet.Delete] uses its grace period for some deletions.
	Finishing func(deletions, maxMinutes int)
}

// asOwner returns a client that checks the ownership tags in its last read before each change.
func (f Fleet) asOwner() *endpoint.Client {
	return clientext.ForFleet(f.Client, ownertag.Policy{Fleet: f.Name})
}

// Member is an endpoint that a fleet lists.
type Member struct {
	// Spec is the spec to connect. It has this fleet's ownership tags unless the endpoint has another owner, or none.
	Spec endpoint.Spec
	// Existing is the private endpoint as Azure lists it, or the zero value.
	Existing privatelink.PrivateEndpoint
	// Err is set if Azure could not be read. Spec must not be connected then.
	Err error
}

// Exists reports whether Azure has shown the member's endpoint.
func (m Member) Exists() bool { return m.Existing.ID.Name != "" }

// Owner returns the name of the fleet that owns the existing endpoint, or "".
func (m Member) Owner() string { return ownertag.Value(m.Existing.Tags, ownertag.Fleet) }

// Members returns one Member for each spec. It adds the ownership tags to the specs of endpoints that
// do not exist yet or already belong to the fleet, so that an endpoint that somebody else created
// never gets them.
func (f Fleet) Members(ctx context.Context, specs []endpoint.Spec) []Member {
	known, members := services{}, make([]Member, len(specs))
	for i, read := range f.existing(ctx, specs) {
		spec, existing, exists := specs[i], read.Instance, read.ID.Name != ""
		if read.Err != nil && !errors.Is(read.Err, privatelink.ErrNotFound) {
			members[i] = Member{Spec: spec, Err: read.Err}
			continue
		}
		if exists && existing.SubnetID != (privatelink.SubnetID{}) && !existing.SubnetID.Equal(spec.SubnetID) {
			// The spec can neither use nor replace this endpoint, so it must not inherit its owner.
			existing, exists = inventory.Instance{}, false
		}
		members[i] = f.member(ctx, spec, existing.PrivateEndpoint, exists, known)
	}
	return members
}

// addFor adds the endpoints of a scope in which n endpoints are wanted. See [inventory.ListFor].
func (found endpoints) addFor(ctx context.Context, azure inventory.Azure, scope inventory.Scope, n int) error {
	all, err := inventory.ListFor(ctx, azure, scope, n)
	for _, e := range all {
		found[inventory.Key(e.ID)] = e
	}
	return err
}

// existing returns the endpoint of each spec. Unlike [inventory.Read], it trusts a list that omits an endpoint,
// because package endpoint reads by ID before it creates one.
func (f Fleet) existing(ctx context.Context, specs []endpoint.Spec) []inventory.Result {
	azure, results := f.Client.Azure(), make([]inventory.Result, len(specs))
	indexes, groupCount := map[inventory.Scope][]int{}, map[string]int{}
	subscriptions := map[string]endpoints{}
	for i, spec := range specs {
		group := inventory.ScopeOf(spec.ID())
		if indexes[group] = append(indexes[group], i); len(indexes[group]) == 1 {
			groupCount[group.SubscriptionID]++
		}
	}
	for id, n := range groupCount {
		if found := (endpoints{}); n >= bulk.MinGroupsToListSubscription && found.addFor(ctx, azure, inventory.Scope{SubscriptionID: id}, len(specs)) == nil {
			subscriptions[id] = found
		}
	}
	groups := slices.Collect(maps.Keys(indexes))
	bulk.Each(len(groups), f.Concurrency, func(k int) {
		var err error
		found, listed := subscriptions[groups[k].SubscriptionID]
		if !listed {
			found = endpoints{}
			_, err = rereadIfNotFound(func() (endpoints, error) { return found, found.addFor(ctx, azure, groups[k], len(indexes[groups[k]])) })
		}
		for _, i := range indexes[groups[k]] {
			results[i] = inventory.Result{Instance: found[inventory.Key(specs[i].ID())], Err: err}
		}
	})
	bulk.Each(len(specs), f.Concurrency, func(i int) {
		denied := errors.Is(results[i].Err, privatelink.ErrPermission) // the role may cover only single endpoints
		if denied || errors.Is(results[i].Err, inventory.ErrCrowded) {
			results[i].Instance, results[i].Err = inventory.Get(ctx, azure, specs[i].ID())
		}
	})
	return results
}

// ConnectAll connects the specs of members. Unlike a direct call of [endpoint.Client.ConnectAll], it
// never writes the ownership tags to an endpoint that exists, and keeps those of an endpoint that it replaces.
func (f Fleet) ConnectAll(ctx context.Context, specs []endpoint.Spec, options *endpoint.ConnectAllOptions) iter.Seq[endpoint.ConnectAllResult] {
	return f.asOwner().ConnectAll(ctx, specs, options)
}

// PlanAll returns the plans of [Fleet.ConnectAll].
func (f Fleet) PlanAll(ctx context.Context, specs []endpoint.Spec, options *endpoint.PlanAllOptions) iter.Seq[endpoint.PlanAllResult] {
	return f.asOwner().PlanAll(ctx, specs, options)
}

func (f Fleet) member(ctx context.Context, spec endpoint.Spec, existing privatelink.PrivateEndpoint, exists bool, known services) Member {
	if f.Name == "" || exists && !f.owns(existing) {
		return Member{Spec: spec, Existing: existing}
	}
	tags := map[string]string{ownertag.Fleet: f.Name, ownertag.Cluster: ClusterTag(spec.NodeGroup)}
	if !exists {
		// If the list was stale and the endpoint does exist, it may be somebody else's.
		spec.UpdateTags = false
	} else if same, _ := f.sameNodeGroup(ctx, nodeGroupOf(existing), spec.NodeGroup, known); same {
		// The file may spell the same name or node group differently by now. If that cannot be
		// checked, the file's spelling is correct too.
		tags[ownertag.Fleet], tags[ownertag.Cluster] = ownertag.Value(existing.Tags, ownertag.Fleet), ownertag.Value(existing.Tags, ownertag.Cluster)
	}
	maps.Copy(tags, spec.Tags)
	spec.Tags = tags
	return Member{Spec: spec, Existing: existing}
}

func (f Fleet) owns(e privatelink.PrivateEndpoint) bool {
	return ownertag.Owns(f.Name, e.Tags)
}

// ClusterTag returns the value of the tag [ownertag.Cluster].
func ClusterTag(group endpoint.NodeGroupID) string {
	return strings.TrimSuffix(group.Cluster+"/"+group.ID, "/")
}

func nodeGroupOf(e privatelink.PrivateEndpoint) endpoint.NodeGroupID {
	cluster, group, _ := strings.Cut(ownertag.Value(e.Tags, ownertag.Cluster), "/")
	return endpoint.NodeGroupID{Cluster: cluster, ID: group}
}

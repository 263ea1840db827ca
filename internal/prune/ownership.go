// Package prune decides which private endpoints a named fleet owns, and deletes the ones that it no
// longer lists.
//
// A fleet owns only the endpoints that it created. It records that in two Azure tags, so it needs
// no state file. All deletions go through package endpoint.
package prune

import (
	"context"
	"errors"
	"maps"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// The tags that record ownership. They are stored data, so their names and formats must not change.
const (
	// FleetTag contains the name of the fleet that created the endpoint.
	FleetTag = "tidbprivatelink-fleet"
	// ClusterTag contains CLUSTER_ID, or CLUSTER_ID/NODE_GROUP_ID if the spec had a node group. Azure
	// shows only the endpoint service, which cannot be traced to a cluster that was deleted.
	ClusterTag = "tidbprivatelink-cluster"
)

// Reserved reports whether a tag name is FleetTag or ClusterTag. Azure ignores the case of tag names.
func Reserved(name string) bool {
	return strings.EqualFold(name, FleetTag) || strings.EqualFold(name, ClusterTag)
}

// Fleet is a named fleet and the clients that manage it. All fields are required.
type Fleet struct {
	Name   string
	Client *endpoint.Client
	Azure  *privatelink.Client
	TiDB   *tidbcloud.Client
}

// Member is an endpoint that a fleet lists.
type Member struct {
	// Spec is the spec to connect. It has the ownership tags unless the endpoint is adopted.
	Spec endpoint.Spec
	// OtherFleet is the name of another fleet that owns the endpoint, or "".
	OtherFleet string
	// Err is set if Azure could not be read. Spec must not be connected then.
	Err error
}

// Members returns one Member for each spec. It adds the ownership tags to the specs of endpoints that
// do not exist yet or already belong to the fleet, so that an endpoint that somebody else created
// never gets them.
func (f Fleet) Members(ctx context.Context, specs []endpoint.Spec) []Member {
	type listing struct {
		endpoints inventory
		err       error
	}
	groups, members := map[ResourceGroup]listing{}, make([]Member, len(specs))
	for i, spec := range specs {
		id := spec.ID()
		group, listed := groups[groupOf(id)]
		if !listed {
			group.endpoints = inventory{}
			group.err = group.endpoints.addAll(ctx, f.Azure, groupOf(id))
			groups[groupOf(id)] = group
		}
		err := group.err
		if errors.Is(err, privatelink.ErrPermission) { // the role may cover only single endpoints
			err = group.endpoints.add(ctx, f.Azure, id)
		}
		if err != nil && !errors.Is(err, privatelink.ErrNotFound) {
			members[i] = Member{Spec: spec, Err: err}
			continue
		}
		existing, exists := group.endpoints[key(id)]
		members[i] = f.member(spec, existing, exists)
	}
	return members
}

func (f Fleet) member(spec endpoint.Spec, existing privatelink.PrivateEndpoint, exists bool) Member {
	if exists && !f.owns(existing) {
		return Member{Spec: spec, OtherFleet: tag(existing, FleetTag)}
	}
	tags := map[string]string{FleetTag: f.Name, ClusterTag: strings.TrimSuffix(spec.NodeGroup.Cluster+"/"+spec.NodeGroup.ID, "/")}
	if !exists {
		// If the list was stale and the endpoint does exist, an update would take it over.
		spec.UpdateTags = false
	} else if group := nodeGroupOf(existing); group.Cluster != "" {
		// The file may spell the same name or node group differently by now.
		tags[FleetTag], tags[ClusterTag] = tag(existing, FleetTag), tag(existing, ClusterTag)
	}
	maps.Copy(tags, spec.Tags)
	spec.Tags = tags
	return Member{Spec: spec}
}

func (f Fleet) owns(e privatelink.PrivateEndpoint) bool {
	return f.Name != "" && strings.EqualFold(tag(e, FleetTag), f.Name)
}

func nodeGroupOf(e privatelink.PrivateEndpoint) endpoint.NodeGroupID {
	cluster, group, _ := strings.Cut(tag(e, ClusterTag), "/")
	return endpoint.NodeGroupID{Cluster: cluster, ID: group}
}

func tag(e privatelink.PrivateEndpoint, name string) string {
	for have, value := range e.Tags {
		if strings.EqualFold(have, name) {
			return value
		}
	}
	return ""
}

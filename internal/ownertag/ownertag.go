// Package ownertag defines the Azure tags that record which named fleet owns a private endpoint.
package ownertag

import (
	"maps"
	"strings"
)

// The tags are stored data, so their names and formats must not change.
const (
	// Fleet contains the name of the fleet that created the endpoint.
	Fleet = "tidbprivatelink-fleet"
	// Cluster contains CLUSTER_ID, or CLUSTER_ID/NODE_GROUP_ID if the spec had a node group. Azure
	// shows only the endpoint service, which cannot be traced to a cluster that was deleted.
	Cluster = "tidbprivatelink-cluster"
)

// Reserved reports whether a tag name is Fleet or Cluster. Azure ignores the case of tag names.
func Reserved(name string) bool {
	return strings.EqualFold(name, Fleet) || strings.EqualFold(name, Cluster)
}

// Value returns the value of a tag, or "" if there is no such tag.
func Value(tags map[string]string, name string) string {
	for have, value := range tags {
		if strings.EqualFold(have, name) {
			return value
		}
	}
	return ""
}

// Owns reports whether the tags show that a fleet owns their endpoint. A fleet without a name owns nothing.
func Owns(fleet string, tags map[string]string) bool {
	return fleet != "" && strings.EqualFold(Value(tags, Fleet), fleet)
}

// Without returns a copy of tags that has no reserved tags.
func Without(tags map[string]string) map[string]string {
	tags = maps.Clone(tags)
	maps.DeleteFunc(tags, func(name, _ string) bool { return Reserved(name) })
	return tags
}

// Owner contains the values of an endpoint's Fleet and Cluster tags.
type Owner struct{ Fleet, Cluster string }

// OwnerOf returns the owner that tags record.
func OwnerOf(tags map[string]string) Owner { return Owner{Value(tags, Fleet), Value(tags, Cluster)} }

// AddTo returns a copy of tags with the owner's tags. It does not override a reserved tag that is already set.
func (o Owner) AddTo(tags map[string]string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, tags)
	for name, value := range map[string]string{Fleet: o.Fleet, Cluster: o.Cluster} {
		if value != "" && Value(tags, name) == "" {
			all[name] = value
		}
	}
	return all
}

// Policy makes a client act for a fleet file; see clientext.ForFleet. Its calls then write the reserved tags of a
// spec only to a new endpoint that replaces none. Other clients write them like any other tag.
type Policy struct {
	// Fleet is the name of the fleet. The call removes only endpoints that this fleet owns.
	Fleet string
	// Adopt and AdoptFrom let the call also write the reserved tags to an endpoint that has no owner, or that
	// the named fleet owns.
	Adopt     bool
	AdoptFrom string
	// Stop, once it is closed, fails every removal that has not deleted anything yet. The other removals
	// continue, because their tags may be gone. It may be nil.
	Stop <-chan struct{}
}

// Adopts reports whether the fleet may take the endpoint that has these tags.
func (p Policy) Adopts(tags map[string]string) bool {
	return p.Adopt && Value(tags, Fleet) == "" || Owns(p.AdoptFrom, tags)
}

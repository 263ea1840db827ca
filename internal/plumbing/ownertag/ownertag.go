// Package ownertag defines the Azure tags that record who owns a private endpoint.
package ownertag

import (
	"maps"
	"strconv"
	"strings"
)

// The tags are stored data, so their names and formats must not change.
const (
	// Fleet contains the name of a fleet file, or the Spec.Owner of a program. Only the latter has a slash.
	Fleet = "tidbprivatelink-fleet"
	// Cluster contains CLUSTER_ID, or CLUSTER_ID/NODE_GROUP_ID if the spec had a node group. Azure
	// shows only the endpoint service, which cannot be traced to a cluster that was deleted.
	Cluster = "tidbprivatelink-cluster"
)

// filePrefix begins the Spec.Owner of a fleet file.
const filePrefix = "fleetfile/"

// Named returns the Spec.Owner for a value of the Fleet tag, such as the name of a fleet file.
func Named(value string) string {
	if value == "" || strings.Contains(value, "/") {
		return value
	}
	return filePrefix + value
}

// Stored returns the value of the Fleet tag for a Spec.Owner.
func Stored(owner string) string {
	if n := len(filePrefix); len(owner) >= n && strings.EqualFold(owner[:n], filePrefix) {
		return owner[n:]
	}
	return owner
}

// IsFile reports whether a Spec.Owner is a fleet file.
func IsFile(owner string) bool { return Stored(owner) != owner }

// In returns the Spec.Owner that tags record, or "".
func In(tags map[string]string) string { return Named(Value(tags, Fleet)) }

// NodeGroupIn returns the IDs that the Cluster tag records. The node group's ID is "" for the default node group.
func NodeGroupIn(tags map[string]string) (cluster, nodeGroup string) {
	cluster, nodeGroup, _ = strings.Cut(Value(tags, Cluster), "/")
	return cluster, nodeGroup
}

// Nobody is the word for no owner in messages and flags. It has no slash, so it is not an owner.
const Nobody = "nobody"

// Text returns an owner for a message.
func Text(owner string) string {
	if owner == "" {
		return Nobody
	}
	return strconv.Quote(owner)
}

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

// Owns reports whether the tags record an owner, which may be given as the name of a fleet file. "" owns nothing.
func Owns(owner string, tags map[string]string) bool {
	return owner != "" && strings.EqualFold(In(tags), Named(owner))
}

// Without returns a copy of tags that has no reserved tags.
func Without(tags map[string]string) map[string]string {
	tags = maps.Clone(tags)
	maps.DeleteFunc(tags, func(name, _ string) bool { return Reserved(name) })
	return tags
}

// Tags contains the values of an endpoint's Fleet and Cluster tags.
type Tags struct{ Fleet, Cluster string }

// For returns the tags of an owner's endpoint at a node group, whose ID may be "".
func For(owner, cluster, nodeGroup string) Tags {
	if owner == "" {
		return Tags{}
	}
	return Tags{Fleet: Stored(owner), Cluster: strings.TrimSuffix(cluster+"/"+nodeGroup, "/")}
}

// AddTo returns a copy of tags with the owner's tags. It does not override a reserved tag that is already set.
func (t Tags) AddTo(tags map[string]string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, tags)
	for name, value := range map[string]string{Fleet: t.Fleet, Cluster: t.Cluster} {
		if value != "" && Value(tags, name) == "" {
			all[name] = value
		}
	}
	return all
}

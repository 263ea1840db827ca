// Package ownertag defines the Azure tags with which the CLI records the named fleet that created a
// private endpoint. A context tells package endpoint which fleet a call acts for, so that the read
// before each change can check the tags.
package ownertag

import (
	"context"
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

type fleetKey struct{}

// NewContext returns a context in which package endpoint acts for a named fleet. It then writes the
// reserved tags only when it creates an endpoint, keeps those of an endpoint that it replaces, and
// removes only endpoints that the fleet owns.
func NewContext(ctx context.Context, fleet string) context.Context {
	return context.WithValue(ctx, fleetKey{}, fleet)
}

// FromContext returns the fleet that was passed to [NewContext], or "".
func FromContext(ctx context.Context) string {
	fleet, _ := ctx.Value(fleetKey{}).(string)
	return fleet
}

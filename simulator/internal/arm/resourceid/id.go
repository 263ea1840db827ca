// Package resourceid parses the IDs of Azure's resources.
package resourceid

import "strings"

// ID holds the parts of a resource ID in the case in which they were sent. ARM ignores
// case.
type ID struct {
	Subscription, Group string
	Namespace           string
	Types, Names        []string

	// words backs Types and Names without an allocation for every request.
	words [2 * maxDepth]string
}

// maxDepth is the maximum number of types in an ID. No simulated type needs more than three.
const maxDepth = 4

// Parse parses a resource ID or the path of a request. It accepts subscriptions,
// resource groups, resources of either and their children; the ID of a collection has
// one more type than names. Calls on the subscription itself, such as
// operationresults, have no namespace.
func Parse(path string) (*ID, bool) {
	id := new(ID)
	return id, id.Read(path)
}

// Read is Parse without an allocation. Do not copy the ID afterwards.
func (id *ID) Read(path string) bool {
	id.Types, id.Names = id.words[:0:maxDepth], id.words[maxDepth:maxDepth]
	next := func() string {
		var s string
		s, path, _ = strings.Cut(path, "/")
		return s
	}
	if !strings.HasPrefix(path, "/") {
		return false
	}
	path = strings.TrimSuffix(path[1:], "/")
	if strings.Contains(path, "//") {
		return false
	}
	if !strings.EqualFold(next(), "subscriptions") {
		return false
	}
	if id.Subscription = next(); id.Subscription == "" {
		return false
	}
	if path == "" {
		return true
	}
	segment := next()
	if strings.EqualFold(segment, "resourceGroups") {
		if path == "" {
			id.Types = append(id.Types, segment)
			return true
		}
		if id.Group = next(); path == "" {
			return id.Group != ""
		}
		segment = next()
	}
	if strings.EqualFold(segment, "resources") && path == "" {
		id.Types = append(id.Types, segment)
		return true
	}
	switch {
	case strings.EqualFold(segment, "providers"):
		if id.Namespace = next(); id.Namespace == "" {
			return false
		}
	case strings.EqualFold(segment, "deployments") && id.Group != "":
		// Clients omit the provider when they request the operations of a deployment (recorded).
		id.Namespace, path = "Microsoft.Resources", segment+"/"+path
	default:
		id.Types, id.Names = append(id.Types, segment), append(id.Names, path)
		return id.Group == "" && path != ""
	}
	for path != "" {
		if len(id.Types) == maxDepth {
			return false
		}
		id.Types = append(id.Types, next())
		if path != "" {
			id.Names = append(id.Names, next())
		}
	}
	return len(id.Types) > 0
}

// IsType reports whether the ID names a resource of this type.
func (id *ID) IsType(namespace string, types ...string) bool {
	if !strings.EqualFold(id.Namespace, namespace) || len(id.Types) != len(types) || len(id.Names) != len(types) || id.Group == "" {
		return false
	}
	for i, t := range types {
		if !strings.EqualFold(id.Types[i], t) {
			return false
		}
	}
	return true
}

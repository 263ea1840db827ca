package arm

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// finder returns the JSON of the resource with an ID, in any letter case, or nil.
type finder func(id string) []byte

// expandReferences implements $expand for a list of paths below the properties, such as
// "networkInterfaces,subnets/ipConfigurations". It replaces each reference on a path with the
// resource that it refers to (recorded), and ignores unknown paths (assumed).
func expandReferences(resource []byte, paths string, find finder) []byte {
	value := decoded(resource)
	for path := range strings.SplitSeq(paths, ",") {
		value = find.below(value, strings.Split(strings.Trim(strings.TrimSpace(path), "/"), "/"))
	}
	return kernel.Encode(value)
}

// below expands the references along a path. The starting value can itself be a reference.
func (find finder) below(value any, path []string) any {
	switch node := value.(type) {
	case []any:
		for i := range node {
			node[i] = find.below(node[i], path)
		}
	case map[string]any:
		node = find.referred(node)
		properties, _ := node["properties"].(map[string]any)
		for name, child := range properties {
			if len(path) > 0 && strings.EqualFold(name, path[0]) {
				properties[name] = find.below(child, path[1:])
			}
		}
		return node
	}
	return value
}

// referred resolves a reference to a resource or to an element of a resource's list. It returns
// other objects unchanged.
func (find finder) referred(node map[string]any) map[string]any {
	id, _ := node["id"].(string)
	words := strings.Split(id, "/")
	if len(node) != 1 || len(words) < 3 {
		return node
	}
	if whole, ok := decoded(find(id)).(map[string]any); ok {
		return whole
	}
	list := len(words) - 2
	parent, _ := decoded(find(strings.Join(words[:list], "/"))).(map[string]any)
	properties, _ := parent["properties"].(map[string]any)
	elements, _ := properties[words[list]].([]any)
	for _, element := range elements {
		part, _ := element.(map[string]any)
		if name, _ := part["id"].(string); strings.EqualFold(name, id) {
			return part
		}
	}
	return node
}

// decoded decodes JSON that the simulator produced. It returns nil if there is none.
func decoded(text []byte) (value any) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	_ = decoder.Decode(&value)
	return value
}

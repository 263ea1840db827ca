package deployments

import (
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// netEffect combines the changes that concern the same resource, so that what-if compares the
// current state with the state after the whole deployment. changes must be in deployment order.
func netEffect(changes []change) []change {
	last := map[string]int{}
	for i, c := range changes {
		last[kernel.Lower(c.ID)] = i
	}
	separate := func(id string) bool {
		_, found := last[id]
		return found
	}
	var list []change
	for i, c := range changes {
		if last[kernel.Lower(c.ID)] != i {
			continue // a later module deploys the resource again
		}
		if c.Type == "Modify" && c.After != nil {
			c.keepChildren(separate)
			c.setDelta()
		}
		list = append(list, c)
	}
	return list
}

// keepChildren leaves a child unchanged in its parent if the child has a separate change. An
// example is a subnet that the template declares next to its virtual network.
func (c *change) keepChildren(separate func(id string) bool) {
	before, _ := c.Before["properties"].(map[string]any)
	after, _ := c.After["properties"].(map[string]any)
	if after == nil {
		after = map[string]any{}
	}
	for name, v := range before {
		current, _ := v.([]any)
		isSeparate := func(element any) bool {
			id := idOf(element)
			return separate(id) && strings.HasPrefix(id, kernel.Lower(c.ID)+"/")
		}
		if !slices.ContainsFunc(current, isSeparate) {
			continue
		}
		sent, _ := after[name].([]any)
		next := slices.DeleteFunc(slices.Clone(sent), isSeparate)
		for i, element := range current {
			if isSeparate(element) {
				next = slices.Insert(next, min(i, len(next)), element)
			}
		}
		after[name], c.After["properties"] = next, after
	}
}

// idOf returns the lowercase ID in a JSON object, or "".
func idOf(v any) string {
	object, _ := v.(map[string]any)
	id, _ := object["id"].(string)
	return kernel.Lower(id)
}

package shape

import (
	"encoding/json"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// identity lists the top-level fields that Writable keeps even if the specification has no type for
// them.
var identity = map[string]bool{"apiVersion": true, "id": true, "name": true, "type": true, "location": true, "tags": true, "kind": true, "zones": true, "sku": true}

// Writable reduces the JSON of a resource to the fields that a request can set. It omits empty
// objects and lists, and fields without a type in the specification, which are read-only. A
// nil Body returns the resource unchanged.
func (b *Body) Writable(resource []byte) map[string]any {
	var all map[string]any
	if json.Unmarshal(resource, &all) != nil || b == nil {
		return all
	}
	kept, _ := b.writable(all, true).(map[string]any)
	return kept
}

func (s *shape) writable(v any, whole bool) any {
	if s.kind == anything {
		return v
	}
	switch v := v.(type) {
	case map[string]any:
		out := map[string]any{}
		for name, member := range v {
			of := s.of
			if s.kind == object {
				of = s.fields[s.names[kernel.Lower(name)]]
			}
			switch {
			case whole && identity[name] && (of == nil || of.kind == anything), name == "name" || name == "id":
				of = unknownShape
			case of == nil || of.kind == anything:
				continue
			}
			if member = of.writable(member, false); member != nil {
				out[name] = member
			}
		}
		if len(out) == 0 {
			return nil
		}
		return out
	case []any:
		out := make([]any, 0, len(v))
		for _, element := range v {
			of := s.of
			if of == nil {
				of = unknownShape
			}
			out = append(out, of.writable(element, false))
		}
		if len(out) == 0 {
			return nil
		}
		return out
	}
	return v
}

package expression

import "slices"

// Unknown is a placeholder for a field whose value is not known yet. A host function can return
// it inside an object while Evaluator.Keep is set. Expressions can read the other fields of the
// object, but any other use of the object returns [ErrLater].
type Unknown struct{}

func containsUnknown(v any) bool {
	switch v := v.(type) {
	case Unknown:
		return true
	case *Object:
		return slices.ContainsFunc(v.names, func(name string) bool { return containsUnknown(v.members[name]) })
	}
	return false
}

package expression

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// merge returns a deep merge of two objects. Names are compared without regard to case, and the
// spelling in b is kept. A null in b does not replace a value in a.
func (e *Evaluator) merge(a, b *Object) (*Object, error) {
	if e.Legacy {
		return e.legacyMerge(a, b)
	}
	if err := e.charge(8 * cost * len(a.names)); err != nil {
		return nil, err
	}
	out, spelling := a.Without(), spellings{}
	for _, name := range a.names {
		spelling.first(name)
	}
	var respelled []string
	for _, name := range b.names {
		previous := name
		if _, exact := a.members[name]; !exact {
			previous = spelling.first(name)
		}
		v, err := e.mergeValues(out.members[previous], b.members[name])
		if err != nil {
			return nil, err
		}
		if out.Set(name, v); previous != name {
			respelled = append(respelled, previous)
		}
	}
	if respelled != nil {
		out = out.Without(respelled...)
	}
	return out, nil
}

// mergeValues returns the value of a property that both objects may have.
func (e *Evaluator) mergeValues(old, next any) (any, error) {
	_, oldIsScalar := text(old)
	_, nextIsScalar := text(next)
	switch {
	case next == nil:
		return old, nil
	case old == nil, oldIsScalar && nextIsScalar:
		return next, nil
	case IsUnknown(old), IsUnknown(next):
		_, oldIsObject := old.(*Object)
		if _, nextIsObject := next.(*Object); oldIsObject || nextIsObject {
			return Unknown{}, nil // the two would be merged
		}
		return next, nil
	case TypeName(old) != TypeName(next):
		return nil, expects("properties with the same name to have the same type, not '" + TypeName(old) + "' and '" + TypeName(next) + "'")
	}
	if object, ok := old.(*Object); ok {
		return e.merge(object, next.(*Object))
	}
	return next, nil
}

// spellings maps lowercase property names to the spelling that was seen first.
type spellings map[string]string

// first records a name and returns its first spelling. A nil map treats letter case as significant.
func (s spellings) first(name string) string {
	if s == nil {
		return name
	}
	key := strings.ToLower(name)
	if _, seen := s[key]; !seen {
		s[key] = name
	}
	return s[key]
}

func (e *Evaluator) newSpellings() spellings {
	if e.Legacy {
		return nil
	}
	return spellings{}
}

// Identity returns a string that is the same for equal values, whatever their property order.
func Identity(v any) string { return string(appendIdentity(nil, v)) }

// identity is like [Identity], but the order of properties counts in older state files.
func (e *Evaluator) identity(v any) string {
	if e.Legacy {
		return encode(v)
	}
	return Identity(v)
}

func appendIdentity(out []byte, v any) []byte {
	switch v := v.(type) {
	case *Object:
		out = append(out, '{')
		for _, name := range slices.Sorted(maps.Keys(v.members)) {
			out = append(appendIdentity(strconv.AppendQuote(out, name), v.members[name]), ',')
		}
		return append(out, '}')
	case []any:
		out = append(out, '[')
		for _, element := range v {
			out = append(appendIdentity(out, element), ',')
		}
		return append(out, ']')
	}
	return append(out, scalar(v)...)
}

// distinct removes the duplicates from an array and keeps the order (documented).
func distinct(e *Evaluator, args []any) (any, error) {
	list, ok := args[0].([]any)
	if !ok {
		return nil, expects("an array, not '" + TypeName(args[0]) + "'")
	}
	return e.appendNew([]any{}, list, map[string]bool{}), nil
}

package expression

import (
	"slices"
	"strings"
)

// tryGet returns a property or an element, or null if it is missing (documented). Further
// arguments select from the result like ordinary accessors, unless the result is null.
func tryGet(e *Evaluator, args []any) (any, error) {
	if e.Legacy {
		return legacyTryGet(args)
	}
	switch args[1].(type) {
	case string, int64:
	default:
		return nil, expects("names and indexes")
	}
	v, _ := e.access(args[0], args[1]) // null if it is missing
	return e.accessChain(v, args[2:])
}

// accessChain applies the accessors that follow a safe dereference. Bicep writes an index that
// counts from the end as an object with the properties value and fromEnd.
func (e *Evaluator) accessChain(v any, keys []any) (_ any, err error) {
	if v == nil {
		return nil, nil
	}
	for _, key := range keys {
		accessor, isObject := key.(*Object)
		if isObject {
			key, _ = accessor.Find("value")
		}
		if fromEnd, _ := accessor.Find("fromEnd"); fromEnd == true {
			v, err = indexFromEnd(e, []any{v, key})
		} else {
			v, err = e.access(v, key)
		}
		if err != nil {
			return nil, err
		}
	}
	return v, nil
}

// sortedNames returns the property names of an object in the order of items and objectKeys.
func (e *Evaluator) sortedNames(o *Object) []string {
	if e.Legacy {
		return slices.Sorted(slices.Values(o.names))
	}
	return slices.SortedStableFunc(slices.Values(o.names), compareNames)
}

func objectOf(v any) (*Object, error) {
	if o, ok := v.(*Object); ok {
		return o, nil
	}
	return nil, expects("an object, not '" + TypeName(v) + "'")
}

// items returns the properties as objects with a key and a value, sorted by key (documented).
func items(e *Evaluator, args []any) (any, error) {
	o, err := objectOf(args[0])
	if err != nil {
		return nil, err
	}
	out := []any{}
	for _, name := range e.sortedNames(o) {
		out = append(out, NewObject("key", name, "value", o.members[name]))
	}
	return out, nil
}

func objectKeys(e *Evaluator, args []any) (any, error) {
	o, err := objectOf(args[0])
	if err != nil {
		return nil, err
	}
	out := []any{}
	for _, name := range e.sortedNames(o) {
		out = append(out, name)
	}
	return out, nil
}

// shallowMerge merges an array of objects. A later property replaces an earlier one whose name
// is the same, ignoring case. Nested objects are not merged (documented).
func shallowMerge(e *Evaluator, args []any) (any, error) {
	list, ok := args[0].([]any)
	if !ok && !e.Legacy {
		return nil, expects("an array of objects, not '" + TypeName(args[0]) + "'")
	}
	out, spelling := NewObject(), e.newSpellings()
	for _, v := range list {
		o, err := objectOf(v)
		if err != nil {
			return nil, err
		}
		if err := e.charge(4 * cost * len(o.names)); err != nil {
			return nil, err
		}
		for _, name := range o.names {
			out.Set(spelling.first(name), o.members[name])
		}
	}
	return out, nil
}

// flatten concatenates an array of arrays.
func flatten(_ *Evaluator, args []any) (any, error) {
	lists, ok := args[0].([]any)
	out := []any{}
	for _, v := range lists {
		list, isList := v.([]any)
		out, ok = append(out, list...), ok && isList
	}
	if !ok {
		return nil, expects("an array of arrays")
	}
	return out, nil
}

// indexOf returns the first index of an element in an array or of a substring, or -1. Substrings
// match in any letter case (documented).
func indexOf(e *Evaluator, args []any) (any, error) {
	switch v := args[0].(type) {
	case []any:
		return int64(slices.IndexFunc(v, func(member any) bool { return equal(member, args[1]) })), nil
	case string:
		if part, ok := args[1].(string); ok {
			return e.position(v, part, strings.Index), nil
		}
	}
	return nil, expects("an array or a string, and what is in it")
}

// lastIndexOf is like indexOf, but returns the last index.
func lastIndexOf(e *Evaluator, args []any) (any, error) {
	switch v := args[0].(type) {
	case []any:
		i := len(v) - 1
		for i >= 0 && !equal(v[i], args[1]) {
			i--
		}
		return int64(i), nil
	case string:
		if part, ok := args[1].(string); ok {
			return e.position(v, part, strings.LastIndex), nil
		}
	}
	return nil, expects("an array or a string, and what is in it")
}

// position converts the byte offset that index returns to a character offset.
func (e *Evaluator) position(s, part string, index func(s, part string) int) int64 {
	s = strings.ToLower(s)
	i := index(s, strings.ToLower(part))
	if i < 0 {
		return -1
	}
	return e.textLength(s[:i])
}

// indexFromEnd returns an element of an array. Index 1 is the last element (documented).
func indexFromEnd(_ *Evaluator, args []any) (any, error) {
	list, _ := args[0].([]any)
	back, _ := args[1].(int64)
	if back < 1 || back > int64(len(list)) {
		return nil, expects("an array, and an index from 1 to its length")
	}
	return list[len(list)-int(back)], nil
}

// tryIndexFromEnd is tryGet with a first index that counts from the end (documented).
func tryIndexFromEnd(e *Evaluator, args []any) (any, error) {
	v, _ := indexFromEnd(e, args) // null if it is missing
	if e.Legacy {
		return legacyTryGet(append([]any{v}, args[2:]...))
	}
	return e.accessChain(v, args[2:])
}

// fail ends the evaluation with a message (documented).
func fail(_ *Evaluator, args []any) (any, error) {
	message, _ := text(args[0])
	return nil, Errorf("%s", message)
}

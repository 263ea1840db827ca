package expression

import (
	"slices"
	"strings"
)

func array(_ *Evaluator, args []any) (any, error) {
	if list, ok := args[0].([]any); ok {
		return list, nil
	}
	return args, nil
}

func createArray(_ *Evaluator, args []any) (any, error) { return args, nil }

func createObject(e *Evaluator, args []any) (any, error) {
	if len(args)%2 != 0 {
		return nil, expects("names and values in pairs")
	}
	for i := 0; i < len(args); i += 2 {
		if _, ok := args[i].(string); !ok {
			return nil, expects("strings as names")
		}
	}
	out := NewObject(args...)
	if 2*len(out.names) != len(args) && !e.Legacy {
		return nil, expects("unique property names")
	}
	return out, nil
}

// interval returns the integers from a start on: at most 10,000 (documented).
func interval(_ *Evaluator, args []any) (any, error) {
	const most, highest = 10_000, 2_147_483_647
	list, err := integersOf(args)
	if err != nil {
		return nil, err
	}
	if list[1] < 0 || list[1] > most || list[0] > highest-list[1] {
		return nil, expects("a count of at most 10000, and no integer above 2147483647")
	}
	out := make([]any, list[1])
	for i := range out {
		out[i] = list[0] + int64(i)
	}
	return out, nil
}

// count returns how many members or characters a value has, and whether it can have any.
func (e *Evaluator) count(v any) (int64, bool) {
	switch v := v.(type) {
	case string:
		return e.textLength(v), true
	case []any:
		return int64(len(v)), true
	case *Object:
		return int64(len(v.names)), true
	}
	return 0, v == nil
}

func empty(e *Evaluator, args []any) (any, error) {
	n, ok := e.count(args[0])
	if !ok {
		return nil, expects("an array, an object or a string, not '" + TypeName(args[0]) + "'")
	}
	return n == 0, nil
}

func length(e *Evaluator, args []any) (any, error) {
	n, ok := e.count(args[0])
	if !ok || args[0] == nil {
		return nil, expects("an array, an object or a string, not '" + TypeName(args[0]) + "'")
	}
	return n, nil
}

// contains finds a value in an array, a name in an object or a text in a string (documented:
// strings with regard to case, names without).
func contains(e *Evaluator, args []any) (any, error) {
	part, isText := args[1].(string)
	if e.Legacy {
		part, isText = text(args[1])
	}
	switch v := args[0].(type) {
	case []any:
		return slices.ContainsFunc(v, func(member any) bool { return equal(member, args[1]) }), nil
	case *Object:
		if isText {
			_, found := e.find(v, part)
			return found, nil
		}
	case string:
		if isText {
			return strings.Contains(v, part), nil
		}
	}
	return nil, expects("an array, an object or a string, and what is in it")
}

// first returns null for the first element of no elements (assumed).
func first(e *Evaluator, args []any) (any, error) { return e.end(args[0], 0) }

// last is first from the other end.
func last(e *Evaluator, args []any) (any, error) {
	n, _ := e.count(args[0])
	return e.end(args[0], n-1)
}

func (e *Evaluator) end(v any, index int64) (any, error) {
	switch v := v.(type) {
	case []any:
		if len(v) == 0 {
			return nil, nil
		}
		return v[index], nil
	case string:
		return e.characters(v, index, 1), nil
	}
	return nil, expects("an array or a string, not '" + TypeName(v) + "'")
}

func take(e *Evaluator, args []any) (any, error) { return e.cut(args, true) }

func skip(e *Evaluator, args []any) (any, error) { return e.cut(args, false) }

// cut cuts an array or a string in two and returns its front or its rest. A count below 0 is 0,
// and one that is too large is all (documented).
func (e *Evaluator) cut(args []any, front bool) (any, error) {
	n, isCount := args[1].(int64)
	total, _ := e.count(args[0])
	n = min(max(n, 0), total)
	switch v := args[0].(type) {
	case []any:
		if isCount && front {
			return v[:n:n], nil
		} else if isCount {
			return v[n:], nil
		}
	case string:
		if isCount && front {
			return e.characters(v, 0, n), nil
		} else if isCount {
			return e.characters(v, n, total), nil
		}
	}
	return nil, expects("an array or a string, and a count")
}

// union joins arrays without what is there twice, or objects, of which the last one counts and
// inner ones are joined too (documented).
func union(e *Evaluator, args []any) (any, error) {
	lists, objects, err := e.alike(args)
	if err != nil {
		return nil, err
	}
	if objects != nil {
		out := objects[0]
		for _, object := range objects[1:] {
			if out, err = e.merge(out, object); err != nil {
				return nil, err
			}
		}
		return out, nil
	}
	out, seen := []any{}, map[string]bool{}
	for _, list := range lists {
		out = e.appendNew(out, list, seen)
	}
	return out, nil
}

// appendNew appends the values that have not been seen.
func (e *Evaluator) appendNew(out, list []any, seen map[string]bool) []any {
	for _, v := range list {
		if key := e.identity(v); !seen[key] {
			seen[key], out = true, append(out, v)
		}
	}
	return out
}

// intersection keeps what all arrays, or all objects, have.
func intersection(e *Evaluator, args []any) (any, error) {
	lists, objects, err := e.alike(args)
	if err != nil {
		return nil, err
	}
	if objects != nil {
		out := objects[0]
		for _, object := range objects[1:] {
			out = out.Without(slices.DeleteFunc(slices.Clone(out.names), func(name string) bool {
				other, ok := object.Get(name)
				return ok && equal(out.members[name], other)
			})...)
		}
		return out, nil
	}
	out := e.appendNew(nil, lists[0], map[string]bool{})
	for _, list := range lists[1:] {
		in := map[string]bool{}
		e.appendNew(nil, list, in)
		out = slices.DeleteFunc(out, func(v any) bool { return !in[e.identity(v)] })
	}
	return append([]any{}, out...), nil
}

// alike returns the arguments as arrays or as objects.
func (e *Evaluator) alike(args []any) (lists [][]any, objects []*Object, err error) {
	for _, arg := range args {
		switch v := arg.(type) {
		case []any:
			lists = append(lists, v)
		case *Object:
			objects = append(objects, v)
		default:
			if v != nil || !e.Legacy {
				err = expects("arrays or objects, not '" + TypeName(v) + "'")
			}
		}
	}
	if err == nil && (lists == nil) == (objects == nil) {
		err = expects("either arrays or objects")
	}
	return lists, objects, err
}

package expression

import (
	"slices"
	"strings"
)

// lambda is the value of lambda('name', ..., body). It evaluates the body with the names bound
// to values. Surplus values are ignored.
type lambda func(values ...any) (any, error)

// binding is a lambda variable. outer links to the variables that were bound before it.
type binding struct {
	name  string
	value any
	outer *binding
}

// firstLambda is the position of the first lambda argument of each function that takes lambdas.
var firstLambda = map[string]int{"map": 1, "filter": 1, "reduce": 2, "sort": 1, "toobject": 1, "groupby": 1, "mapvalues": 1}

// argument evaluates the argument at position i of a function. Lambdas are created only here, so
// they never become part of an array, an object or an output.
func (e *Evaluator) argument(function string, i int, n *node) (any, error) {
	if first, ok := firstLambda[function]; ok && i >= first && strings.EqualFold(n.call, "lambda") {
		return e.lambda(n)
	}
	if e.SharesContainers && i == 0 && slices.Contains(mayReadPart, function) {
		return e.containerArgument(function, n)
	}
	if e.PartlyKnown && becomesPart(function, i) {
		v, err := e.evaluatePartly(n)
		if err == ErrLater {
			return Unknown{}, nil
		}
		return v, err
	}
	return e.evaluate(n)
}

// predicate calls a lambda that must return a boolean.
func (e *Evaluator) predicate(l lambda, values ...any) (bool, error) {
	v, err := l(values...)
	result, ok := v.(bool)
	if err == nil && !ok && !e.Legacy {
		err = expects("a lambda that returns a boolean, not '" + TypeName(v) + "'")
	}
	return result, err
}

func (e *Evaluator) lambda(n *node) (any, error) {
	var names []string
	for i, arg := range n.args {
		name, ok := arg.value.(string)
		switch {
		case i == len(n.args)-1:
			return lambda(func(values ...any) (any, error) {
				before := e.bound
				defer func() { e.bound = before }()
				for i, name := range names[:min(len(names), len(values))] {
					e.bound = &binding{name, values[i], e.bound}
				}
				return e.evaluate(arg)
			}), nil
		case !ok:
			return nil, Errorf("The template language function 'lambda' expects names, and then an expression.")
		}
		names = append(names, name)
	}
	return nil, Errorf("The template language function 'lambda' expects an expression.")
}

func lambdaVariables(e *Evaluator, args []any) (any, error) {
	for b := e.bound; b != nil; b = b.outer {
		if name, ok := args[0].(string); ok && strings.EqualFold(b.name, name) {
			return b.value, nil
		}
	}
	return nil, expects("the name of a variable of a lambda around it")
}

// applied returns the first argument as an array and the last argument as a lambda.
func applied(args []any) ([]any, lambda, error) {
	list, isList := args[0].([]any)
	l, isLambda := args[len(args)-1].(lambda)
	if !isList || !isLambda {
		return nil, nil, expects("an array and a lambda")
	}
	return list, l, nil
}

func mapList(_ *Evaluator, args []any) (any, error) {
	list, l, err := applied(args)
	if err != nil {
		return nil, err
	}
	out := make([]any, len(list))
	for i, v := range list {
		if out[i], err = l(v, int64(i)); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func filter(e *Evaluator, args []any) (any, error) {
	list, l, err := applied(args)
	if err != nil {
		return nil, err
	}
	out := []any{}
	for i, v := range list {
		kept, err := e.predicate(l, v, int64(i))
		if err != nil {
			return nil, err
		}
		if kept {
			out = append(out, v)
		}
	}
	return out, nil
}

func reduce(_ *Evaluator, args []any) (any, error) {
	list, l, err := applied(args)
	if err != nil {
		return nil, err
	}
	v := args[1]
	for i, next := range list {
		if v, err = l(v, next, int64(i)); err != nil {
			return nil, err
		}
	}
	return v, nil
}

// sortList sorts an array. The lambda reports whether its first argument sorts before its second.
func sortList(e *Evaluator, args []any) (any, error) {
	list, l, err := applied(args)
	if err != nil {
		return nil, err
	}
	before := func(a, b any) bool {
		v, failed := e.predicate(l, a, b)
		if err == nil {
			err = failed
		}
		return v
	}
	out := slices.Clone(list)
	slices.SortStableFunc(out, func(a, b any) int {
		switch {
		case err != nil:
			return 0
		case before(a, b):
			return -1
		case before(b, a):
			return 1
		}
		return 0
	})
	return out, err
}

// toObject converts an array to an object. One lambda returns the names, and an optional second
// lambda returns the values. Names must be unique, ignoring case.
func toObject(e *Evaluator, args []any) (any, error) {
	list, isList := args[0].([]any)
	named, ok := args[1].(lambda)
	if !isList || !ok {
		return nil, expects("an array and a lambda")
	}
	out, spelling := NewObject(), spellings{}
	for _, v := range list {
		key, err := named(v)
		if err != nil {
			return nil, err
		}
		name, ok := key.(string)
		if !ok {
			return nil, expects("a lambda whose value is a string")
		}
		if _, duplicate := out.members[spelling.first(name)]; duplicate && !e.Legacy {
			return nil, expects("unique property names, but '" + shorten(name) + "' is repeated")
		}
		if len(args) == 3 {
			valued, ok := args[2].(lambda)
			if !ok {
				return nil, expects("a lambda for the values")
			}
			if v, err = valued(v); err != nil {
				return nil, err
			}
		}
		out.Set(name, v)
	}
	return out, nil
}

// groupBy groups the elements of an array by the name that a lambda returns, ignoring case. An
// optional second lambda returns the values.
func groupBy(e *Evaluator, args []any) (any, error) {
	list, l, err := applied(args[:2])
	if err != nil {
		return nil, err
	}
	valued, ok := args[len(args)-1].(lambda)
	if !ok || len(args) == 3 && e.Legacy {
		return nil, expects("a lambda for the values")
	}
	out, spelling := NewObject(), e.newSpellings()
	for _, v := range list {
		key, err := l(v)
		if err != nil {
			return nil, err
		}
		name, ok := key.(string)
		if !ok {
			return nil, expects("a lambda whose value is a string")
		}
		if len(args) == 3 {
			if v, err = valued(v); err != nil {
				return nil, err
			}
		}
		name = spelling.first(name)
		group, _ := out.members[name].([]any)
		out.Set(name, append(group, v))
	}
	return out, nil
}

func mapValues(_ *Evaluator, args []any) (any, error) {
	of, isObject := args[0].(*Object)
	l, ok := args[1].(lambda)
	if !isObject || !ok {
		return nil, expects("an object and a lambda")
	}
	out := NewObject()
	for _, name := range of.names {
		v, err := l(of.members[name])
		if err != nil {
			return nil, err
		}
		out.Set(name, v)
	}
	return out, nil
}

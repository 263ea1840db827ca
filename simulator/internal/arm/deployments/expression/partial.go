package expression

import (
	"maps"
	"slices"
)

// This file decides which built-in functions can work with values that have unknown parts.

// becomesPart reports whether a function only puts its argument i into a new array or object, so that the
// argument can be unknown. Bicep compiles each literal within an expression to these functions.
func becomesPart(function string, i int) bool {
	return function == "createarray" || function == "createobject" && i%2 == 1
}

// needsUnknownPart reports whether the result of a built-in function depends on an unknown part of its arguments.
func (e *Evaluator) needsUnknownPart(function string, args []any) bool {
	return len(args) > 0 && !readsPart(function, args[0]) && ContainsUnknown(args) && !e.knownPartsSuffice(function, args)
}

// knownPartsSuffice reports whether the result of a built-in function is right, whatever the unknown parts of its
// arguments turn out to be.
func (e *Evaluator) knownPartsSuffice(function string, args []any) bool {
	_, isObject := args[0].(*Object)
	switch function {
	case "array", "coalesce", "concat", "createarray", "createobject", "flatten", "items", "objectkeys", "shallowmerge", "skip", "take":
		return true // they only select or move the parts
	case "union":
		return isObject || e.unknownsAreDistinct(args)
	case "equals":
		return mustDiffer(args[0], args[1])
	}
	_, takesLambda := firstLambda[function] // only the lambda reads the parts
	return takesLambda
}

// unknownsAreDistinct reports whether each element with an unknown part must differ from all other elements of
// some arrays. It gives up if comparing each pair would take more work than one value of the maximum size.
func (e *Evaluator) unknownsAreDistinct(arrays []any) bool {
	var all []any
	for _, array := range arrays {
		elements, _ := array.([]any)
		all = append(all, elements...)
	}
	if total := size(all, mostValue); len(all) > mostValue/total || e.charge(len(all)*total) != nil {
		return false
	}
	for i, element := range all {
		mayBeEqual := func(other any) bool { return !mustDiffer(element, other) }
		if ContainsUnknown(element) && (slices.ContainsFunc(all[:i], mayBeEqual) || slices.ContainsFunc(all[i+1:], mayBeEqual)) {
			return false
		}
	}
	return true
}

// mustDiffer reports whether the known parts of two values show that the values are not equal.
func mustDiffer(a, b any) bool {
	if IsUnknown(a) || IsUnknown(b) {
		return false
	}
	switch a := a.(type) {
	case []any:
		other, ok := b.([]any)
		return !ok || !slices.EqualFunc(a, other, func(x, y any) bool { return !mustDiffer(x, y) })
	case *Object:
		other, ok := b.(*Object)
		return !ok || !maps.EqualFunc(a.members, other.members, func(x, y any) bool { return !mustDiffer(x, y) })
	}
	return !equal(a, b)
}

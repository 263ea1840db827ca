package expression

import (
	"cmp"
	"slices"
	"strings"
)

// This file keeps the cost of a loop linear. Bicep repeats a loop's whole array expression in each use
// of an element, as in items(parameters('endpoints'))[copyIndex()].key.

// inputs is the set of things besides its text and the template that a value depends on.
type inputs uint8

const (
	changing       inputs = 1 << iota // a loop index, a resource, or a generated value
	lambdaVariable                    // of a lambda inside or around the expression
)

// inputsOf returns the inputs of a node from those of its parts.
func inputsOf(n *node) (all inputs) {
	if n.of != nil {
		return n.of.inputs | n.member.inputs
	}
	for _, arg := range n.args {
		all |= arg.inputs
	}
	switch name := strings.ToLower(n.call); name {
	case "copyindex", "newguid", "utcnow", "reference", "references", "target":
		return all | changing
	case "lambdavariables":
		return all | lambdaVariable
	default:
		if strings.HasPrefix(name, "list") {
			return all | changing
		}
	}
	return all
}

// mayReadPart lists the functions that can do without the whole of their first argument.
var mayReadPart = []string{"contains", "empty", "first", "indexfromend", "last", "length", "tryget", "tryindexfromend"}

// readsPart reports whether a function reads only a part of its first argument. The function contains
// compares the elements of an array, but only the names in an object.
func readsPart(function string, first any) bool {
	_, isObject := first.(*Object)
	return slices.Contains(mayReadPart, function) && (isObject || function != "contains")
}

// selects reports whether a node returns an existing value or a part of one, instead of building a value.
func (n *node) selects() bool {
	switch strings.ToLower(n.call) {
	case "parameters", "variables", "lambdavariables", "reference", "tryget":
		return true
	}
	return n.of != nil
}

// result is the outcome of evaluating a node.
type result struct {
	value any
	err   error
}

// container is like evaluatePartly, for a value of which the caller reads only a part. An existing
// array or object is not charged. One that is equal in every iteration is built and charged once.
func (e *Evaluator) container(n *node) (any, error) {
	switch {
	case !e.SharesContainers:
	case n.selects():
		v, err := e.compute(n)
		text, _ := v.(string) // reading a part of a string takes a pass over it
		return v, cmp.Or(err, e.charge(cost+len(text)))
	case e.repeats(n):
		return e.buildOnce(n)
	}
	return e.evaluatePartly(n)
}

// repeats reports whether later iterations can evaluate a node again, with the same result.
func (e *Evaluator) repeats(n *node) bool {
	switch {
	case e.InFunction:
		return false
	case e.bound != nil:
		return n.inputs == 0
	}
	return e.loop != nil && n.inputs&changing == 0
}

func (e *Evaluator) buildOnce(n *node) (any, error) {
	if earlier, ok := e.built[n.source]; ok {
		return earlier.value, earlier.err
	}
	v, err := e.evaluatePartly(n)
	if _, isText := v.(string); !isText && (err == nil || err == ErrLater) {
		if e.built == nil {
			e.built = map[string]result{}
		}
		e.built[n.source] = result{v, err}
	}
	return v, err
}

// containerArgument evaluates the first argument of a function that may read only a part of it.
func (e *Evaluator) containerArgument(function string, n *node) (any, error) {
	v, err := e.container(n)
	switch {
	case err != nil:
		return nil, err
	case IsUnknown(v):
		return nil, ErrLater
	case !readsPart(function, v):
		return v, e.chargeValue(v)
	}
	return v, nil
}

// find is [Object.Find], and charges for the search that a missing or differently spelled name needs.
func (e *Evaluator) find(o *Object, name string) (any, bool) {
	if _, exact := o.Get(name); !exact && e.SharesContainers {
		_ = e.charge(len(o.names)) // the next charge reports an exceeded budget
	}
	return o.Find(name)
}

package expression

import "slices"

// An outline is a value without the parts that are expensive to keep current. Most expressions do not
// need those parts. An expression that does is evaluated again with more detail, and finally with the whole
// value, so an outline never changes a result.

// pass is the state of the evaluation of one whole expression.
type pass struct {
	detail   int  // the lowest level of detail that an outline may have
	outlined bool // whether the pass has used an outline
}

// Omitting returns an outline of an object without the named properties, whether or not they exist.
func (o *Object) Omitting(names ...string) *Object {
	outline := o.Without(names...)
	outline.omits = true
	for _, name := range names {
		outline.Set(name, Unknown{})
	}
	return outline
}

// UseOutline reports whether a host function may return an outline with this level of detail instead of the
// whole value. Level 0 omits the most.
func (e *Evaluator) UseOutline(detail int) bool {
	if detail < e.pass.detail {
		return false
	}
	e.pass.outlined = true
	return true
}

// allowsUnknownParts reports whether a function may receive a value that has [Unknown] parts.
func (e *Evaluator) allowsUnknownParts() bool { return e.PartlyKnown || e.pass.outlined }

// evaluateWhole evaluates a whole expression with more and more detail, until that suffices.
func (e *Evaluator) evaluateWhole(n *node) (any, error) {
	defer func(outer pass) { e.pass = outer }(e.pass)
	for detail := 0; ; detail++ {
		e.pass = pass{detail: detail}
		v, err := e.evaluatePartly(n)
		if !e.pass.outlined || err == nil && !ContainsUnknown(v) {
			return v, err
		}
	}
}

// needsOmittedPart reports whether the result of a function could depend on what an outline omits. Even the
// names of an outline's properties can be wrong, so functions may only select from it.
func (e *Evaluator) needsOmittedPart(function string, args []any) bool {
	if !e.pass.outlined || len(args) == 0 || function == "tryget" {
		return false
	}
	object, _ := args[0].(*Object)
	_, ofArray := args[0].([]any)
	_, takesLambda := firstLambda[function]
	switch {
	case readsPart(function, args[0]):
		return object != nil && object.omits
	case ofArray && takesLambda: // only the lambda reads the elements
		return false
	}
	return omitsPart(args)
}

func omitsPart(v any) bool {
	switch v := v.(type) {
	case []any:
		return slices.ContainsFunc(v, omitsPart)
	case *Object:
		return v != nil && (v.omits || slices.ContainsFunc(v.names, func(name string) bool { return omitsPart(v.members[name]) }))
	}
	return false
}

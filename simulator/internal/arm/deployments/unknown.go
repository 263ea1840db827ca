package deployments

import (
	"errors"
	"maps"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/schema"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// This file passes on values that are not known before a deployment runs. [expression.Mode] explains
// how validation and what-if treat them.

// marksUnknowns reports whether values can be partly known, which is the case only in what-if.
func (sc *scope) marksUnknowns() bool { return sc.asking && sc.has(kernel.UnknownsMarked) }

// resourceMode returns the mode for the bodies of resources before a deployment runs.
func (sc *scope) resourceMode() expression.Mode {
	if sc.asking {
		return expression.AsText
	}
	return expression.AsNull
}

// valueMode returns the mode for a parameter, a variable or the output of a function.
func (sc *scope) valueMode() expression.Mode {
	switch {
	case sc.marksUnknowns():
		return expression.AsUnknown
	case sc.Mode == expression.AsText: // before kernel.UnknownsMarked
		return expression.AsText
	}
	return expression.Fail
}

// isLater reports whether any part of a value is unknown until resources exist.
func (sc *scope) isLater(v any) bool {
	defer sc.Use(expression.Fail)()
	_, err := sc.Expand(v)
	return errors.Is(err, expression.ErrLater)
}

// predictParameters evaluates the parameters of a module for what-if. JSON cannot represent an
// unknown value, so a parameter that contains one is passed beside the JSON text.
func (sc *scope) predictParameters(sent any, parts *nestedParts) error {
	defer sc.Use(expression.AsUnknown)()
	v, err := sc.Expand(sent)
	if err != nil {
		return err
	}
	if expression.IsUnknown(v) {
		return expression.ErrLater
	}
	parameters, _ := v.(*expression.Object)
	values := expression.NewObject()
	for _, name := range parameters.Names() {
		given, _ := parameters.Get(name)
		if expression.ContainsUnknown(given) {
			parts.later[kernel.Lower(name)] = true
			parameter, _ := given.(*expression.Object)
			if value, _ := parameter.Find("value"); isPartlyKnown(value) {
				parts.partly[kernel.Lower(name)] = value
			}
			given = nil
		}
		values.Set(name, given)
	}
	parts.parameters = kernel.Encode(values)
	return nil
}

// isPartlyKnown reports whether a value is an array or an object with an unknown part.
func isPartlyKnown(v any) bool { return !expression.IsUnknown(v) && expression.ContainsUnknown(v) }

// withUnknownSecrets returns a copy of a value in which the secure parts are unknown, so that what-if does not show them.
func withUnknownSecrets(types schema.Types, v any) any {
	if types = variantsOf(types, v); types.Secure() {
		return expression.Unknown{}
	}
	switch v := v.(type) {
	case *expression.Object:
		object := expression.NewObject()
		for _, name := range v.Names() {
			member, _ := v.Get(name)
			object.Set(name, withUnknownSecrets(types.Property(name), member))
		}
		return object
	case []any:
		list := make([]any, len(v))
		for i, element := range v {
			list[i] = withUnknownSecrets(types.Element(i), element)
		}
		return list
	}
	return v
}

// foreseen returns what is known of a nested deployment before it is carried out: its outputs.
func (t *template) foreseen() (any, error) {
	if t.prediction != nil {
		return t.prediction, nil
	}
	sc := t.scope
	switch {
	case sc.marksUnknowns():
		defer sc.Use(expression.AsUnknown)()
	case !sc.legacy:
		defer sc.Use(expression.Fail)()
	}
	outputs, failure := t.evaluateOutputs()
	if failure != nil {
		return nil, expression.ErrLater
	}
	v, err := expression.Decode(kernel.Encode(outputs))
	if known, ok := v.(*expression.Object); ok && !sc.legacy {
		for _, name := range slices.Sorted(maps.Keys(outputs)) {
			switch o := outputs[name]; {
			case isPartlyKnown(o.unknown) && !schema.IsSecure(o.Type):
				known.Set(name, expression.NewObject("type", o.Type, "value", o.unknown))
			case o.unknown != nil:
				known.Set(name, expression.Unknown{})
			}
		}
		t.prediction = expression.NewObject("outputs", known)
	}
	return expression.NewObject("outputs", v), err
}

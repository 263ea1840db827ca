package deployments

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/schema"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

type templateOutput struct {
	Type      string          `json:"type"`
	Ref       string          `json:"$ref"` // to one of the template's definitions
	Value     json.RawMessage `json:"value"`
	Condition json.RawMessage `json:"condition"`
	Copy      json.RawMessage `json:"copy"`
}

// evaluateOutputs returns the outputs as a deployment shows them: without those whose condition
// is false, and without the values of secrets (documented).
func (t *template) evaluateOutputs() (map[string]outputWire, *arm.Error) {
	shown := map[string]outputWire{}
	for _, name := range slices.Sorted(maps.Keys(t.outputs)) {
		o := t.outputs[name]
		wanted, w, err := o.evaluate(t.scope)
		w.Type = t.scope.constraints(t.scope.types.Output(name), o.Ref).Name
		if err == nil {
			err = t.scope.checkOutputType(w.Type, w.whole)
		}
		if failure := t.scope.outputFailure(name, err); failure != nil {
			return nil, failure
		}
		switch {
		case errors.Is(err, expression.ErrLater) && !t.scope.legacy:
			shown[camel(name)] = outputWire{unknown: expression.Unknown{}}
			continue
		case err != nil:
			return nil, errExpression("The template output '"+name+"' is not valid: ", err)
		case !wanted:
			continue
		}
		if o.Ref != "" && t.scope.ignoresOwnOutputType() {
			w.Type = t.scope.constraints(&schema.Type{}, o.Ref).Name
		}
		if w.Type != "" {
			w.Type = strings.ToUpper(w.Type[:1]) + w.Type[1:] // recorded
		}
		if !schema.IsSecure(w.Type) && string(w.whole) != "null" { // recorded
			w.Value = w.whole
		}
		shown[camel(name)] = w
	}
	return shown, nil
}

// outputFailure returns the error with which an output ends the deployment. It returns nil during
// validation. err is the result of evaluating the output.
func (sc *scope) outputFailure(name string, err error) *arm.Error {
	if !sc.deployed {
		return nil
	}
	var cause arm.ErrorDetail
	switch saved := sc.savedRejection(outputSubject(name)); {
	case saved != nil:
		cause = arm.ErrorDetail{Code: saved.Code, Message: saved.Message}
	case err != nil:
		cause = failureOf("the output '"+name+"'", err)
	default:
		return nil
	}
	failure := errDeploymentOutput(name)
	failure.Details = []arm.ErrorDetail{cause}
	sc.traceRejection(outputSubject(name), rejection{failure.Status, cause.Code})
	return failure
}

// ignoresOwnOutputType reports whether the deployment was saved by a release in which an output with a $ref showed
// only the type of that $ref.
func (t *tree) ignoresOwnOutputType() bool {
	return t.has(kernel.OutputTypesFromRef) && !t.has(kernel.TypesInherited)
}

// evaluate reports whether an output's condition is met. It returns the value in w.whole, or in w.unknown if a part
// of it is not known yet.
func (o templateOutput) evaluate(sc *scope) (wanted bool, w outputWire, err error) {
	if wanted = true; len(o.Condition) > 0 {
		v, err := expression.Decode(o.Condition)
		if err == nil {
			wanted, err = sc.outputCondition(v)
		}
		if err != nil || !wanted {
			return false, w, err
		}
	}
	var v any
	if len(o.Copy) > 0 {
		loop, _ := expression.Decode(o.Copy)
		sent, _ := loop.(*expression.Object)
		v, err = sc.Repeat("", sent)
	} else {
		if !bytes.Contains(o.Value, []byte(`"[`)) {
			return true, outputWire{whole: o.Value}, nil
		}
		if v, err = expression.Decode(o.Value); err == nil {
			v, err = sc.Expand(v)
		}
	}
	switch {
	case err != nil:
		return true, w, err
	case expression.ContainsUnknown(v):
		return true, outputWire{unknown: v}, nil
	}
	return true, outputWire{whole: kernel.Encode(v)}, nil
}

// outputCondition evaluates the condition of an output. It cannot refer to a resource, but it can
// use a module parameter that is not known yet.
func (sc *scope) outputCondition(v any) (bool, error) {
	if !sc.legacy {
		defer sc.Use(expression.Fail)()
		defer func(static bool) { sc.static = static }(sc.static)
		sc.static = true
	}
	return sc.condition(v)
}

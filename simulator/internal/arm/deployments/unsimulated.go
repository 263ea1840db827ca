package deployments

import (
	"encoding/json"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// This file detects valid features that the simulator lacks. A feature gets status 501 only if
// ignoring it could give a wrong result.

// checkParameterSource returns an error if a parameter without a value may get one from elsewhere.
func (sc *scope) checkParameterSource(given sentParameter) *arm.Error {
	switch {
	case given.Reference != nil:
		return errTemplate("a parameter with a reference to a secret")
	case !sc.has(kernel.UnsimulatedFeaturesNamed): // saved deployments ignored the other sources
	case !isAbsent(given.Expression):
		return errTemplate("a parameter with an expression instead of a value")
	case sc.linksParameters:
		return errTemplate("a template with a linked parameter file (parametersLink)")
	}
	return nil
}

// checkMethod returns an error for a resource that is not written with PUT.
func (sc *scope) checkMethod(sent sentResource) *arm.Error {
	if _, found := sent.body.Find("method"); found && sc.has(kernel.UnsimulatedFeaturesNamed) {
		return errTemplate("a resource with the keyword 'method', which Bicep calls '@patch',")
	}
	return nil
}

// target is the function that Bicep compiles this.exists() and this.existingResource() to.
func target(*expression.Evaluator, []any) (any, error) {
	return nil, &expression.NotSimulatedError{What: "The template function 'target', which Bicep calls 'this.exists' and 'this.existingResource',"}
}

// checkAsserts returns an error for an assertion that is false. Assertions are experimental, and how
// Azure reports a false one is not known. An assertion that cannot be evaluated yet may be true.
func (sc *scope) checkAsserts(section json.RawMessage) *arm.Error {
	if isAbsent(section) || !sc.has(kernel.UnsimulatedFeaturesNamed) {
		return nil
	}
	v, _ := expression.Decode(section)
	asserts, _ := v.(*expression.Object)
	for _, name := range asserts.Names() {
		condition, _ := asserts.Get(name)
		if met, err := sc.condition(condition); !met && err == nil {
			return errTemplate("a template whose assertion '" + name + "' is false")
		}
	}
	return sc.overLimit()
}

package schema

import (
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// AllowedValues is the list of the keyword allowedValues. The time of a lookup does not depend on
// the length of the list, because many parameters can share one list.
type AllowedValues struct {
	// Texts has the [Text] of each value.
	Texts []string

	texts, identities map[string]bool
}

// newAllowedValues returns the values of a list. Any other value has none.
func newAllowedValues(list any) *AllowedValues {
	values, _ := list.([]any)
	a := &AllowedValues{texts: map[string]bool{}, identities: map[string]bool{}}
	for _, v := range values {
		text := Text(v)
		a.Texts = append(a.Texts, text)
		a.texts[text], a.identities[expression.Identity(v)] = true, true
	}
	return a
}

// HasText reports whether a value in the list has the same [Text] as v.
func (a *AllowedValues) HasText(v any) bool { return a.texts[Text(v)] }

// Allows is like HasText, but ignores the order of properties. An empty list allows every value.
// The template engine of the Bicep compiler does the same.
func (a *AllowedValues) Allows(v any) bool {
	return len(a.Texts) == 0 || a.HasText(v) || a.identities[expression.Identity(v)]
}

// Text returns a value as messages show it: a string without quotes, and any other value as JSON.
func Text(v any) string {
	if s, ok := v.(string); ok {
		return s
	}
	return string(kernel.Encode(v))
}

package expression_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
)

func TestCountGivenAsString(t *testing.T) {
	t.Parallel()
	for text, valid := range map[string]bool{"2": true, " 2 ": true, "[string(2)]": true, "": false, "2.5": false, "-1": false, "801": false} {
		if count, err := (&expression.Evaluator{}).Count(text); (err == nil) != valid || valid && count != 2 {
			t.Errorf("%q: got %d, %v, want valid: %t", text, count, err, valid)
		}
		if _, err := (&expression.Evaluator{Legacy: true}).Count(text); err == nil {
			t.Errorf("%q is accepted during the replay of an older state file", text)
		}
	}
}

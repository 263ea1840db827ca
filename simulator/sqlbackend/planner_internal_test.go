package sqlbackend

import (
	"testing"

	"github.com/dolthub/go-mysql-server/memory"
	"github.com/dolthub/go-mysql-server/sql/analyzer"
)

func TestEngineHasTheRulesThatAreSelectedByName(t *testing.T) {
	names := map[string]bool{}
	for _, batch := range analyzer.NewDefault(memory.NewDBProvider()).Batches {
		for _, rule := range batch.Rules {
			names[rule.Id.String()] = true
		}
	}
	for _, name := range []string{ruleUnnestIn, ruleUnnestExists, ruleChooseIndexes} {
		if !names[name] {
			t.Errorf("the engine has no planner rule %s; update its name in planner.go", name)
		}
	}
}

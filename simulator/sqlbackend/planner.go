package sqlbackend

import (
	"slices"

	"github.com/dolthub/go-mysql-server/sql"
	"github.com/dolthub/go-mysql-server/sql/analyzer"
)

// The engine does not export the IDs of its planner rules, so they are selected by name.
const (
	ruleUnnestIn      = "unnestInSubqueries"
	ruleUnnestExists  = "unnestExistsSubqueries"
	ruleChooseIndexes = "optimizeJoins"
)

// newPlanner returns the engine's planner without the optimizations that change results.
func newPlanner(provider sql.DatabaseProvider) *analyzer.Analyzer {
	planner := analyzer.NewBuilder(provider).AddOverrides(sql.EngineOverrides{CostedIndexScanExpressionFilter: safeLookups{}}).Build()
	for _, batch := range planner.Batches {
		batch.Rules = slices.Clone(batch.Rules) // the engines of a process share them
		for i, rule := range batch.Rules {
			switch rule.Id.String() {
			case ruleUnnestIn, ruleUnnestExists:
				batch.Rules[i].Apply = keepSubqueries
			case ruleChooseIndexes:
				batch.Rules[i].Apply = hideOuterColumns(rule.Apply)
			}
		}
	}
	return planner
}

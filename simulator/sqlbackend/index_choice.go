package sqlbackend

import (
	"strings"

	"github.com/dolthub/go-mysql-server/sql"
	"github.com/dolthub/go-mysql-server/sql/analyzer"
	"github.com/dolthub/go-mysql-server/sql/expression"
	"github.com/dolthub/go-mysql-server/sql/plan"
	"github.com/dolthub/go-mysql-server/sql/transform"
	"github.com/dolthub/go-mysql-server/sql/types"
)

// hideOuterColumns keeps a planner rule from seeing the columns of an outer query in a table's filter.
// The engine matches columns to indexes by name, so it would look up users.id = 1 in the index on orders.id.
//
// After an upgrade of the engine, delete this function if TestStatements passes without it.
func hideOuterColumns(rule analyzer.RuleFunc) analyzer.RuleFunc {
	return func(
		ctx *sql.Context, a *analyzer.Analyzer, node sql.Node, scope *plan.Scope, selected analyzer.RuleSelector, flags *sql.QueryFlags,
	) (sql.Node, transform.TreeIdentity, error) {
		node, wasSame, err := transform.Node(ctx, node, wrapOuterColumns)
		if err != nil {
			return nil, transform.SameTree, err
		}
		node, same, err := rule(ctx, a, node, scope, selected, flags)
		return node, wasSame && same, err
	}
}

// wrapOuterColumns wraps each column in a table's filter that does not belong to the table.
func wrapOuterColumns(ctx *sql.Context, node sql.Node) (sql.Node, transform.TreeIdentity, error) {
	filter, ok := node.(*plan.Filter)
	if !ok {
		return node, transform.SameTree, nil
	}
	table, ok := filter.Child.(plan.TableIdNode)
	if !ok {
		return node, transform.SameTree, nil
	}
	return transform.OneNodeExpressions(ctx, filter, func(_ *sql.Context, e sql.Expression) (sql.Expression, transform.TreeIdentity, error) {
		if column, ok := e.(*expression.GetField); ok && !table.Columns().Contains(column.Id()) {
			return expression.WrapExpression(column), transform.NewTree, nil
		}
		return e, transform.SameTree, nil
	})
}

// safeLookups keeps a condition out of index lookups if the engine would look up the wrong rows. That costs
// little, because a lookup reads the whole table too. Unlike a planner rule, it also applies to simple statements.
//
// After an upgrade of the engine, delete this type if TestStatements passes without it.
type safeLookups struct{}

// Next returns the condition, or an equivalent for which the engine has no lookup.
func (safeLookups) Next(condition sql.Expression) sql.Expression {
	if _, left, right, _ := analyzer.IndexLeafChildren(condition); misleadsLookup(left) || misleadsLookup(right) {
		return expression.NewIsTrue(condition)
	}
	return condition
}

func misleadsLookup(operand sql.Expression) bool {
	column, ok := operand.(*expression.GetField)
	if !ok {
		return false
	}
	if table := strings.ToLower(column.Table()); table == "new" || table == "old" {
		return true // a trigger's row, which is matched by name like an outer query's row
	}
	// The engine drops the time of day from a value that it looks up in a DATE column, and ignores <> with a fraction.
	columnType := column.Type(nil) // a column does not need the context
	return types.IsDateType(columnType) || types.IsDecimal(columnType)
}

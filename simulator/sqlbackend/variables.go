package sqlbackend

import (
	"context"
	"slices"
	"strings"

	"github.com/dolthub/vitess/go/vt/sqlparser"
)

// usesTiDBVariable reports whether the first statement of query reads or sets a tidb_* system variable.
// The engine has none, so it would blame the name or show no rows.
func usesTiDBVariable(ctx context.Context, query string) bool {
	if !strings.Contains(strings.ToLower(query), "tidb") {
		return false
	}
	statement, _, err := sqlparser.ParseOne(ctx, query)
	if err != nil {
		return false // the engine reports it
	}
	switch statement := statement.(type) {
	case *sqlparser.Prepare:
		return usesTiDBVariable(ctx, statement.Expr)
	case *sqlparser.Set:
		if slices.ContainsFunc(statement.Exprs, setsTiDBVariable) {
			return true
		}
	case *sqlparser.Show:
		if strings.EqualFold(statement.Type, "variables") && hasToken(query, selectsTiDBVariables) {
			return true
		}
	}
	return hasToken(query, readsTiDBVariable)
}

func isTiDBName(name string) bool { return strings.HasPrefix(strings.ToLower(name), "tidb_") }

func setsTiDBVariable(assignment *sqlparser.SetVarExpr) bool {
	return assignment.Scope != sqlparser.SetScope_User && isTiDBName(assignment.Name.Name.String())
}

// readsTiDBVariable reports whether a token is a name such as @@tidb_txn_mode or @@session.tidb_txn_mode.
func readsTiDBVariable(kind int, text string) bool {
	name, _, _, err := sqlparser.VarScope(text)
	return kind == sqlparser.ID && strings.HasPrefix(text, "@@") && err == nil && isTiDBName(name)
}

// selectsTiDBVariables reports whether a token is a name or a pattern such as 'tidb%'.
func selectsTiDBVariables(kind int, text string) bool {
	return kind == sqlparser.STRING && strings.HasPrefix(strings.ToLower(strings.TrimLeft(text, "%")), "tidb")
}

// hasToken searches the first statement of query. The parser's Walk would skip some clauses.
func hasToken(query string, matches func(kind int, text string) bool) bool {
	for tokens := sqlparser.NewStringTokenizer(query); ; {
		kind, text := tokens.Scan()
		if kind == 0 || kind == ';' || kind == sqlparser.LEX_ERROR {
			return false
		}
		if matches(kind, string(text)) {
			return true
		}
	}
}
